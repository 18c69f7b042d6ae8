package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.sync.HistorySender;
import java.util.List;

/**
 * Keeps a new leader within its first lead until the connected nodes have synchronised (rule L14). A slow node that arrived later
 * could never catch up with an import.
 *
 * <p>Invariant: a leader waits here at most once, and only while it is younger than one step of a leadership transfer or twice
 * the timeout of {@link SlowNodes}.
 */
final class Arrivals {
    private final PeerContext context;
    private final Followers followers;
    private final long timeoutNanos;
    private final long establishedAt;

    /** Whether this leader has gone beyond its first lead. */
    private boolean hasRunAhead;

    Arrivals(PeerContext context, Followers followers, long timeoutNanos) {
        this.context = context;
        this.followers = followers;
        this.timeoutNanos = timeoutNanos;
        establishedAt = context.protocolNanos();
    }

    /**
     * Returns whether a waiting request must go on waiting.
     *
     * @param required the end of the last batch before the lead, or {@link Zxid#NONE} while the leader is within its first lead
     */
    boolean holdsBack(Zxid required) {
        if (hasRunAhead || required.equals(Zxid.NONE)) {
            return false;
        }
        hasRunAhead = context.links.all().stream().noneMatch(link -> isArriving(link.peer, required.epoch()));
        return !hasRunAhead;
    }

    /** Stops waiting for good, and returns the nodes that were still arriving. */
    List<PeerId> giveUp() {
        long epoch = context.history.last().epoch();
        List<PeerId> arriving = hasRunAhead
                ? List.of()
                : context.links.all().stream()
                        .map(link -> link.peer)
                        .filter(peer -> isArriving(peer, epoch))
                        .toList();
        hasRunAhead = true;
        return arriving;
    }

    /** The more a node has shown that it lacks little, the longer the leader waits for it. */
    private boolean isArriving(PeerId peer, long epoch) {
        FollowerProgress follower = followers.of(peer);
        HistorySender sender = follower == null ? null : follower.sender;
        if (!context.links.isConnectedBothWays(peer, context.protocolNanos())
                || (follower != null && follower.upToDate)
                || (sender != null && sender.isSendingSnapshot())) {
            return false;
        }
        if (follower == null) {
            return leaderAgeNanos() < context.settings.timings().handOver().toNanos();
        }
        boolean hasSentOldLog = sender != null && sender.cursor().epoch() == epoch;
        return leaderAgeNanos()
                < (hasSentOldLog && follower.diskWaitNanos < timeoutNanos / 2 ? 2 * timeoutNanos : timeoutNanos);
    }

    /** Whether a node that becomes up to date now has arrived before the leader ran ahead or stopped waiting. */
    boolean isInTime() {
        return !hasRunAhead && leaderAgeNanos() < 2 * timeoutNanos;
    }

    long leaderAgeNanos() {
        return context.protocolNanos() - establishedAt;
    }
}
