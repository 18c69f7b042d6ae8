package io.zab.protocol.leader;

import io.zab.protocol.state.Links;
import io.zab.protocol.state.PeerContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lends the memory of absent voters to the windows of the others, and takes it back when a node needs it (rule O4). A
 * window shrinks only as its follower acknowledges. Until then, new observers wait in their sessions and no window grows.
 */
final class VoterWindows {
    private final PeerContext context;
    private final Followers followers;
    private final ArrayDeque<FollowerProgress> waiting = new ArrayDeque<>();
    private long waitingSince;

    /** The links that are to be closed, as of the last {@link #resize}. */
    private final List<Links.Link> overdue = new ArrayList<>();

    /** Whether a follower has more in flight than its present window allows. */
    private boolean exceeded;

    VoterWindows(PeerContext context, Followers followers) {
        this.context = context;
        this.followers = followers;
    }

    /** Returns whether the session must wait for memory. {@link #next} then returns it later. */
    boolean delays(FollowerProgress follower) {
        if (!followers.isObserver(follower)) {
            return false;
        }
        resize();
        if (exceeded) {
            waitingSince = waiting.isEmpty() ? context.protocolNanos() : waitingSince;
            waiting.addLast(follower);
        }
        return exceeded;
    }

    /** Returns a waiting session whose memory has become free, or null. */
    @Nullable
    FollowerProgress next() {
        if (waiting.isEmpty()) {
            return null;
        }
        waiting.removeIf(follower -> !followers.has(follower));
        resize();
        return exceeded ? null : waiting.pollFirst();
    }

    /** Sets the windows for the voters and observers that exist. Called once per full round, before records are sent. */
    void resize() {
        long lent = followers.voterWindowBytes();
        exceeded = false;
        // A link is closed only at the next ping. By then the memory may have returned, or the quorum may need the
        // link.
        overdue.forEach(link -> link.setCloseReason(null));
        overdue.clear();
        for (FollowerProgress follower : followers.active()) {
            if (follower.sender != null && follower.sender.exceeds(windowOf(follower, lent))) {
                exceeded = true;
                disconnectIfOverdue(follower);
            }
        }
        for (FollowerProgress follower : followers.active()) {
            if (follower.sender != null) {
                follower.sender.setVoterWindow(windowOf(follower, lent), !exceeded);
            }
        }
    }

    private long windowOf(FollowerProgress follower, long lent) {
        return followers.isObserver(follower) ? context.settings.limits().followerWindowBytes() : lent;
    }

    /**
     * One slow follower must not keep observers out (rule L10), unless the quorum depends on it. Only closing its link frees
     * what the transport has queued.
     */
    private void disconnectIfOverdue(FollowerProgress follower) {
        Links.Link link = context.links.to(follower.peer);
        if (link != null
                && !waiting.isEmpty()
                && context.protocolNanos() - waitingSince
                        > context.settings.timings().linkTimeout().toNanos()
                && follower.match.isBefore(context.history.committed())
                && !followers.heldByQuorum().isBefore(context.history.committed())) {
            overdue.add(link);
            link.setCloseReason(
                    "it lags, and an observer needs the memory of the records that it has not acknowledged");
        }
    }
}
