package io.zab.runtime.support;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Lowers the request limit of a saturated node to what it completes in a fraction of the follower timeout. All lanes
 * share one order, so a full queue would delay every lease renewal and job start, possibly by seconds.
 *
 * <p>It acts only once the full limit has refused a request, so a burst within that limit is admitted whole. It leaves
 * a node without urgent operations alone. Thread-safe.
 */
final class Throttle {
    /** The limit never falls below these amounts, which keep batches large when the network or the disk is slow. */
    static final int REQUESTS_MIN = 1024;

    static final long BYTES_MIN = 4 << 20;

    private static final int PERIODS_PER_TIMEOUT = 8;
    private static final int QUIET_TIMEOUTS = 2;
    private static final int URGENT_TIMEOUTS = 10;
    private static final long OFF = Long.MAX_VALUE;

    private final long timeoutNanos;
    private final LongSupplier clock;
    private volatile long limit = OFF;
    private volatile long urgentUntil;
    private volatile long refusedAt;

    // Guarded by this.
    private long measuredAt;
    private long completed;

    Throttle(Duration followerTimeout, LongSupplier clock) {
        this.timeoutNanos = followerTimeout.toNanos();
        this.clock = clock;
        this.urgentUntil = clock.getAsLong();
    }

    void onUrgent() {
        urgentUntil = clock.getAsLong() + URGENT_TIMEOUTS * timeoutNanos;
    }

    boolean isActive() {
        return limit != OFF;
    }

    /** The full limit has refused a request. */
    void onFull() {
        long now = clock.getAsLong();
        refusedAt = now;
        if (!isActive() && !hasLapsed(now)) {
            begin(now);
        }
    }

    private synchronized void begin(long now) {
        completed = 0;
        measuredAt = now;
        limit = 0;
    }

    /** Returns whether a request must be refused while so much is outstanding. */
    boolean refuses(int requests, long bytes) {
        if (requests < limit || (requests < REQUESTS_MIN && bytes < BYTES_MIN)) {
            return false;
        }
        long now = clock.getAsLong();
        if (hasLapsed(now)) {
            return false;
        }
        refusedAt = now;
        return true;
    }

    private boolean hasLapsed(long now) {
        return now - refusedAt >= QUIET_TIMEOUTS * timeoutNanos || now - urgentUntil >= 0;
    }

    void onCompleted(int requests) {
        if (isActive()) {
            measure(requests);
        }
    }

    private synchronized void measure(int requests) {
        long now = clock.getAsLong();
        long period = timeoutNanos / PERIODS_PER_TIMEOUT;
        completed += requests;
        if (hasLapsed(now)) {
            limit = OFF;
        } else if (now - measuredAt >= period) {
            limit = (long) ((double) completed * period / (now - measuredAt));
            completed = 0;
            measuredAt = now;
        }
    }
}
