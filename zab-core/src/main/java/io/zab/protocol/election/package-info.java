/**
 * Decides which peer tries to lead. Start reading at {@code Looking.revote}, and then read {@code Looking.tally}.
 *
 * <p><b>Votes are ordered by {@link io.zab.message.Credentials}:</b> the last durable zxid, then the priority, then the peer id.
 * The greater wins, so a priority never beats a newer log. Each looking peer votes for the best candidate that it is connected
 * to both ways, and changes its vote when a better one appears. A candidate leads once a quorum votes for it. Unless every
 * connected voter does, the candidate first waits briefly for a better vote.
 *
 * <p>A candidate must be a voting member that is connected both ways to a quorum. {@code Looking.isCandidate} has the other
 * conditions, such as the back-off. The successor in a leadership transfer leads without a vote.
 *
 * <p>Unlike in Raft, a vote is not stored, belongs to no term and promises nothing. The election affects only liveness, and two
 * peers may both win. Safety comes afterwards, in {@code leader.Discovery}: a quorum durably accepts one leader's epoch, and that
 * leader takes the newest history of the quorum.
 *
 * <p>A peer that finds an established leader follows it without a vote. {@code ElectionDiagnostics} explains to operators why
 * there is no leader. The back-off and the leaders to skip outlast an election, and are in {@code state.ElectionState}.
 */
@NullMarked
package io.zab.protocol.election;

import org.jspecify.annotations.NullMarked;
