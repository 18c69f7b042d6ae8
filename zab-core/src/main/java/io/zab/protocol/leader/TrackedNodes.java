package io.zab.protocol.leader;

import io.zab.Zxid;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.state.PeerContext;

/**
 * Judges which nodes a leader waits for, and which of them are slow (rule L14).
 *
 * <p>A node is <em>slow</em> while it is a whole {@link Lead} behind the end of the log, or has not acknowledged a batch for the
 * rule's timeout. It is <em>tracked</em> from the moment at which it has caught up until it stops answering, its disk hangs or
 * {@link WeakNodes} leaves it behind. Invariant: no node stays tracked for a leader timeout after it has failed.
 */
final class TrackedNodes {
    /** The state for one session. */
    static final class Tracking {
        private boolean tracked;
        private long acknowledgedAt;

        /** A commit point that an untracked node must acknowledge in time to be tracked again. */
        private Zxid target = Zxid.NONE;

        private long targetExpiresAt = Long.MIN_VALUE;
    }

    private final PeerContext context;
    private final Lead lead;
    private final WeakNodes weak;
    private final long timeoutNanos;

    /** Whether the leader timeout leaves a node time to report a dead link or a hanging disk. The default timeouts do. */
    private final boolean awaitsReports;

    TrackedNodes(PeerContext context, Lead lead, WeakNodes weak, long timeoutNanos) {
        this.context = context;
        this.lead = lead;
        this.weak = weak;
        this.timeoutNanos = timeoutNanos;
        PeerSettings.Timings timings = context.settings.timings();
        // The report leaves with the next beat, which may be more than an interval away.
        long reportNanos = timings.linkTimeout().toNanos() + timings.heartbeat().toNanos() * 11 / 10;
        long delayNanosMax = timings.leaderTimeout().minus(timings.heartbeat()).toNanos();
        awaitsReports = reportNanos <= delayNanosMax;
    }

    void onAcknowledged(FollowerProgress follower) {
        follower.tracking.acknowledgedAt = context.protocolNanos();
    }

    void onUpToDate(FollowerProgress follower, boolean hasKeptUp) {
        onAcknowledged(follower);
        follower.tracking.tracked = hasKeptUp;
    }

    /** Returns whether the leader waits for this node whenever it is slow. */
    boolean update(FollowerProgress follower) {
        Tracking tracking = follower.tracking;
        long now = context.protocolNanos();
        if (!follower.upToDate || weak.isLeftBehind(follower.peer, now) || hasFailed(follower)) {
            tracking.tracked = false;
        } else if (!tracking.tracked) {
            if (now >= tracking.targetExpiresAt) {
                tracking.target = context.history.committed();
                tracking.targetExpiresAt = now + timeoutNanos;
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

    boolean isSlow(FollowerProgress follower) {
        return follower.match.isBefore(lead.required()) || isAckOverdue(follower);
    }

    private boolean isAckOverdue(FollowerProgress follower) {
        return follower.sender != null && follower.sender.unacknowledgedNanos() >= timeoutNanos;
    }
}
