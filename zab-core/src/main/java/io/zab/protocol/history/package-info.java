/**
 * Tracks one peer's log: which records it has, which are durable, and which are committed. The files belong to
 * {@code io.zab.storage}; this package only requests writes and reads, and learns when they have completed.
 *
 * <p>Start reading at {@link io.zab.protocol.history.History}. It appends, truncates and moves the commit point when a role
 * says so, and refuses to remove a committed record.
 *
 * <ul>
 *   <li>{@code Membership} derives the voting members from the configurations in the log, and decides every quorum.
 *       A quorum is all voters during the bootstrap, and then a majority. While a configuration is uncommitted, it needs a
 *       majority of both the old and the new voters.
 *   <li>{@code DurableGate} holds an acknowledgement back until the writes before it are durable.
 *   <li>{@code PendingLogReads} tracks the disk reads in flight.
 * </ul>
 */
@NullMarked
package io.zab.protocol.history;

import org.jspecify.annotations.NullMarked;
