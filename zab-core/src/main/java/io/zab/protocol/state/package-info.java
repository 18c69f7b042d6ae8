/**
 * Holds what all roles share, and decides what happens to the application's requests when the role changes. Start reading at
 * {@link io.zab.protocol.state.PeerContext}, which has the accepted epoch and the clocks, and refers to the other parts.
 * A role extends {@code PeerRole}, and answers each input with a {@code Transition}.
 *
 * <ul>
 *   <li>{@code Submissions}, {@code ReadBarriers} and {@code TransferWaiters} keep the unfinished writes, reads and transfers.
 *       A write that has not taken effect goes to the next leader until its deadline. It takes effect at most once.
 *   <li>{@code ApplyFeed} hands committed records to the application. {@code ApplyHealth} and {@code CatchUp} lower the election
 *       priority while the application is stalled or behind.
 *   <li>{@code Links} has the live links, {@code Notifier} sends this peer's state over them, and {@code LinkMonitor} pings them.
 *   <li>{@code ElectionState} and {@code ElectionSuspension} keep a peer from repeating an attempt that has failed.
 *   <li>{@code RollbackTracker} remembers each peer's highest accepted epoch and acknowledged zxid, to detect a data
 *       directory that has lost durable data or was replaced by an older copy.
 *   <li>{@code BootstrapGuard} and {@code SoleVoterGuard} keep a peer from creating or leading a second cluster.
 *   <li>{@code PayloadAgreement} chooses the payload limit, and {@code MembersView} lists the members for operators.
 * </ul>
 */
@NullMarked
package io.zab.protocol.state;

import org.jspecify.annotations.NullMarked;
