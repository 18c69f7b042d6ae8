package io.zab.protocol.leader;

/** Times one follower's replies to the periodic heartbeats, to tell a distant voter from a busy one (rule L9). */
final class RoundTrips {
    /** Socket buffers and scheduling cause such differences between equal links. */
    private static final long JITTER_NANOS = 20_000_000;

    /** A disk that takes this many times a quorum's round trip cannot keep up even with a leader that proposes less. */
    private static final int SLOW_DISK_FACTOR = 8;

    /** A healthy disk may take this long for a whole window. */
    private static final long WINDOW_WRITE_NANOS = 50_000_000;

    /** The heartbeat that is being timed, or 0. */
    private long timed;

    private long sentAt;
    private long latestNanos;
    private long previousNanos;
    private long latestDiskNanos;
    private long previousDiskNanos;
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
    boolean onReply(long heartbeat, long diskWaitNanos, long now) {
        if (timed == 0 || heartbeat < timed) {
            return false;
        }
        timed = 0;
        previousNanos = latestNanos;
        latestNanos = now - sentAt;
        previousDiskNanos = latestDiskNanos;
        latestDiskNanos = diskWaitNanos;
        return true;
    }

    /** Returns the shorter of the last two round trips, or 0 before the second. */
    long usualNanos() {
        return Math.min(latestNanos, previousNanos);
    }

    boolean isMuchSlowerThan(RoundTrips other) {
        // One delayed reply of a near voter must not make a distant one look near.
        long theirs = other.usualNanos();
        return latestNanos - theirs > Math.max(JITTER_NANOS, theirs / 3);
    }

    boolean hasMuchSlowerDiskThan(RoundTrips other, long theirDiskNanos) {
        long theirs = theirDiskNanos + other.latestNanos;
        // A slow disk reports a short wait just after a write has ended.
        return Math.max(latestDiskNanos, previousDiskNanos) > Math.max(WINDOW_WRITE_NANOS, SLOW_DISK_FACTOR * theirs);
    }

    /** A follower is distant once its replies or its writes have been late for a whole period. One pause does not make it so. */
    void classify(boolean late, long now, long periodNanos) {
        promptAt = late ? promptAt : now;
        distant = sentAt - promptAt >= periodNanos;
    }

    boolean isDistant() {
        return distant;
    }
}
