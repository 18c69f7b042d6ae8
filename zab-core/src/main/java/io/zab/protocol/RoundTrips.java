package io.zab.protocol;

/** Times one follower's replies to the periodic heartbeats, to tell a distant voter from a busy one (rule L9). */
final class RoundTrips {
    /** Socket buffers and scheduling cause such differences between equal links. */
    private static final long JITTER_NANOS = 20_000_000;

    /** The heartbeat that is being timed, or 0. */
    private long timed;

    private long sentAt;
    private long latestNanos;
    private long previousNanos;
    private long promptAt;
    private boolean distant;

    RoundTrips(long now) {
        promptAt = now;
    }

    void onSent(long heartbeat, long now) {
        if (timed == 0) {
            timed = heartbeat;
            sentAt = now;
        }
    }

    /** Returns whether the reply completes a measurement. */
    boolean onReply(long heartbeat, long now) {
        if (timed == 0 || heartbeat < timed) {
            return false;
        }
        timed = 0;
        previousNanos = latestNanos;
        latestNanos = now - sentAt;
        return true;
    }

    boolean isMuchSlowerThan(RoundTrips other) {
        // One delayed reply of a near voter must not make a distant one look near.
        long theirs = Math.min(other.latestNanos, other.previousNanos);
        return latestNanos - theirs > Math.max(JITTER_NANOS, theirs / 3);
    }

    /** A follower is distant once its replies have been late for a whole period. One pause does not make it so. */
    void classify(boolean late, long now, long periodNanos) {
        promptAt = late ? promptAt : now;
        distant = sentAt - promptAt >= periodNanos;
    }

    boolean isDistant() {
        return distant;
    }
}
