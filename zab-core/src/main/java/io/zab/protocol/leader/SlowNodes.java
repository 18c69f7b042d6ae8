package io.zab.protocol.leader;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.state.PeerContext;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a leader that waits for slow nodes may propose (rule L14). It affects only liveness.
 *
 * <p>A node is <em>slow</em> while it is a whole {@linkplain #exceedsLead lead} behind the end of the log, or has not acknowledged a
 * batch for almost a leader timeout. It is <em>tracked</em> from the moment at which it has caught up until it stops answering or its disk
 * hangs. Invariant: the leader proposes no request while a tracked node is slow, and no node stays tracked for a leader timeout
 * after it has failed.
 */
final class SlowNodes {
    /** This rule's state for one session. */
    static final class Tracking {
        private boolean tracked;
        private long acknowledgedAt;

        /** A commit point that an untracked node must acknowledge in time to be tracked again. */
        private Zxid target = Zxid.NONE;

        private long targetExpiresAt = Long.MIN_VALUE;
    }

    private record Proposed(Zxid last, int bytes) {}

    private final PeerContext context;
    private final Followers followers;
    private final PaceSetter paceSetter;

    /** A heartbeat interval less than the leader timeout, which leaves time to commit the next write. */
    private final long timeoutNanos;

    /** Whether the timeout leaves a node time to report a dead link or a hanging disk. With the default timeouts it does. */
    private final boolean awaitsReports;

    private final Arrivals arrivals;

    /** The newest batches, which together are less than the lead. */
    private final ArrayDeque<Proposed> newest = new ArrayDeque<>();

    private long newestBytes;

    /** The end of the batch before them. */
    private Zxid required = Zxid.NONE;

    /** About the bytes proposed within the timeout before {@link #proposedAt}, as a decaying sum. */
    private long recentBytes;

    private long proposedAt;

    SlowNodes(PeerContext context, Followers followers) {
        this.context = context;
        this.followers = followers;
        PeerSettings.Timings timings = context.settings.timings();
        paceSetter = new PaceSetter(timings.heartbeat().toNanos());
        timeoutNanos = timings.leaderTimeout().minus(timings.heartbeat()).toNanos();
        awaitsReports = timings.linkTimeout().plus(timings.heartbeat()).toNanos() <= timeoutNanos;
        arrivals = new Arrivals(context, followers, timeoutNanos);
    }

    void onProposed(Batch batch) {
        int bytes = context.settings.limits().weigh(batch);
        double decayed = Math.min(1, (double) (context.protocolNanos() - proposedAt) / timeoutNanos);
        recentBytes += bytes - Math.round(recentBytes * decayed);
        proposedAt = context.protocolNanos();
        newest.addLast(new Proposed(batch.last(), bytes));
        newestBytes += bytes;
        while (!newest.isEmpty() && exceedsLead()) {
            required = newest.getFirst().last;
            newestBytes -= newest.removeFirst().bytes;
        }
    }

    /**
     * The lead is a little more than the largest batch. A leader that is new or has just waited may have a slow link, so it shortens
     * the lead to what it proposes in half of the timeout. It still allows a second large batch, which keeps that link busy.
     */
    private boolean exceedsLead() {
        PeerSettings.Limits limits = context.settings.limits();
        if (newestBytes >= (long) limits.batchBytesMax() + limits.packedBytesMax()) {
            return true;
        }
        return (isPacing() || arrivals.leaderAgeNanos() < timeoutNanos)
                && newestBytes >= recentBytes / 2
                && newestBytes - newest.getFirst().bytes >= limits.packedBytesMax() / 2;
    }

    void onAcknowledged(FollowerProgress follower) {
        follower.tracking.acknowledgedAt = context.protocolNanos();
    }

    /** A node that holds the epoch record this early has kept up with the previous leader. */
    void onUpToDate(FollowerProgress follower) {
        onAcknowledged(follower);
        follower.tracking.tracked = arrivals.isInTime();
    }

    /** Returns whether a waiting request must go on waiting. */
    boolean holdsBack() {
        FollowerProgress slowest = null;
        for (FollowerProgress follower : followers.all()) {
            if (updateTracked(follower)
                    && isSlow(follower)
                    && (slowest == null || follower.match.isBefore(slowest.match))) {
                slowest = follower;
            }
        }
        paceSetter.record(slowest == null ? null : slowest.peer, context.protocolNanos());
        return slowest != null || arrivals.holdsBack(required);
    }

    /** Returns whether the leader waits for this node whenever it is slow. */
    private boolean updateTracked(FollowerProgress follower) {
        Tracking tracking = follower.tracking;
        if (!follower.upToDate || hasFailed(follower)) {
            tracking.tracked = false;
        } else if (!tracking.tracked) {
            if (context.protocolNanos() >= tracking.targetExpiresAt) {
                tracking.target = context.history.committed();
                tracking.targetExpiresAt = context.protocolNanos() + timeoutNanos;
            }
            tracking.tracked = !follower.match.isBefore(tracking.target) && !isSlow(follower);
        }
        return tracking.tracked;
    }

    /** Forwarded requests are no sign of life here, because a node that hears nothing still sends them. */
    private boolean hasFailed(FollowerProgress follower) {
        long now = context.protocolNanos();
        if (now - follower.tracking.acknowledgedAt < timeoutNanos) {
            return false;
        }
        // Heartbeats wait behind a large batch. The node's pings then show that it receives.
        long silenceMax = awaitsReports && context.links.isConnectedBothWays(follower.peer, now)
                ? context.settings.timings().followerTimeout().toNanos()
                : timeoutNanos;
        // The disk gets a batch only some time after it was sent, and its report takes time too.
        boolean diskHangs = isAckOverdue(follower) && (!awaitsReports || follower.diskWaitNanos >= timeoutNanos / 2);
        long answeredAt = Math.max(follower.tracking.acknowledgedAt, follower.heartbeatAnsweredAt);
        return now - answeredAt >= silenceMax || diskHangs;
    }

    private boolean isSlow(FollowerProgress follower) {
        return follower.match.isBefore(required) || isAckOverdue(follower);
    }

    private boolean isAckOverdue(FollowerProgress follower) {
        return follower.sender != null && follower.sender.unacknowledgedNanos() >= timeoutNanos;
    }

    /** Whether this node works, and is behind only as far as the leader allows. */
    boolean tracks(FollowerProgress follower) {
        return context.driver.waitsForSlowNodes() && updateTracked(follower);
    }

    /** Whether the leader tracks this node, and its link or that of another node seems to be full. */
    boolean paces(FollowerProgress follower) {
        long heartbeat = context.settings.timings().heartbeat().toNanos();
        return tracks(follower)
                && (isPacing() || (follower.sender != null && follower.sender.unacknowledgedNanos() > heartbeat));
    }

    boolean isPacing() {
        return paceSetter.hasWaitedSince(context.protocolNanos() - timeoutNanos);
    }

    /** Whether a tracked node still lacks records, in a leadership transfer that has drained for this long. */
    boolean delaysTransfer(long drainedNanos) {
        return drainedNanos < timeoutNanos
                && followers.all().stream()
                        .anyMatch(
                                follower -> updateTracked(follower) && follower.match.isBefore(context.history.last()));
    }

    @Nullable
    PeerId paceSetter() {
        return paceSetter.get(context.protocolNanos());
    }
}
