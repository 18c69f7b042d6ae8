/**
 * Decides what a peer accepts from its leader, and when it leaves that leader. Start reading at {@code Following.on}.
 *
 * <ol>
 *   <li>Discovery: the follower accepts a higher epoch, stores it, and reports its history ({@code onNewEpoch}).
 *   <li>Synchronisation: {@code sync.HistoryReceiver} makes its log equal to the leader's. Only that step truncates the log.
 *   <li>Broadcast: it appends records, and acknowledges them once they are durable. It forwards its own writes and reads.
 * </ol>
 *
 * <p>A follower takes the commit point from the leader's messages, but only once its log holds the epoch record
 * ({@code updateCommitAndCredit}). If it forms a quorum with the leader, it also commits by itself what both of their disks hold
 * ({@code earlyCommit}).
 *
 * <p>It returns to the election when the leader is silent, disconnects, rejects it or breaks the protocol.
 */
@NullMarked
package io.zab.protocol.follower;

import org.jspecify.annotations.NullMarked;
