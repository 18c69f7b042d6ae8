/**
 * Decides what a peer accepts from its leader, and when it leaves that leader. Start reading at {@code Following.on}.
 *
 * <ol>
 *   <li>Discovery: the follower accepts a higher epoch, or the same epoch from the same leader. Once that epoch is durable,
 *       it reports its history ({@code onNewEpoch}).
 *   <li>Synchronisation: {@code sync.HistoryReceiver} makes its log equal to the leader's. Only that step truncates the log.
 *   <li>Broadcast: it appends records, and acknowledges them once they are durable. It forwards its own writes and reads.
 * </ol>
 *
 * <p>A follower takes the commit point from the leader's messages, but only once its log holds the epoch record
 * ({@code updateCommitAndCredit}). If the two are a quorum, as among three voters, the leader may report what its own disk
 * holds. The follower then commits what both disks hold ({@code earlyCommit}).
 *
 * <p>It returns to the election when the leader is silent, disconnects, steps down, offers an old epoch, rejects it or
 * breaks the protocol. If the leader rejects its directory as rolled back, the peer stops.
 */
@NullMarked
package io.zab.protocol.follower;

import org.jspecify.annotations.NullMarked;
