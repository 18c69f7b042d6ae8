/**
 * Makes one peer's log equal to another's, and then keeps it so. Start reading at {@code HistoryReceiver.onSync}.
 *
 * <p>{@link io.zab.protocol.sync.HistorySender} compares the two histories once per session, and sends a
 * {@link io.zab.message.SyncPlan}. Raft's leader instead probes backwards until the logs match.
 *
 * <ul>
 *   <li>{@code Diff}: the receiver's log is a prefix of the sender's, and stays.
 *   <li>{@code Trunc}: the logs diverge, and the receiver truncates its own to the last common zxid.
 *   <li>{@code Snap}: the sender's log does not reach back far enough, so a snapshot replaces the receiver's state and log.
 *       An empty receiver also gets a snapshot if the sender has one and is in service.
 *   <li>{@code Impossible}: the histories conflict, for example about a committed record. The sender rejects the session.
 * </ul>
 *
 * <p><b>A follower's log is truncated in {@code HistoryReceiver.onSync}</b>, before any record of the session arrives.
 * As a last guard, {@code History.truncate} stops the node instead of removing a record that it knows to be committed.
 * After the plan, each batch must continue exactly at the end of the receiver's log.
 *
 * <p>Usually the leader sends and a follower receives. When a new leader adopts a follower's newer history, the same two classes
 * work in the opposite direction.
 */
@NullMarked
package io.zab.protocol.sync;

import org.jspecify.annotations.NullMarked;
