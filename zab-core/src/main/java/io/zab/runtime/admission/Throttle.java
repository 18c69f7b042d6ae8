package io.zab.runtime.admission;

import io.zab.concurrent.Pinned;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Finds how many requests a saturated node can run, so that they add only a fraction of the follower timeout to the
 * latency. A full queue would delay lease renewals, possibly by seconds. The caller of a refused request waits
 * for a permit, or else the node delays the request. A write fails only while a {@link StandingBacklog} lasts.
 *
 * <p>It acts only once the full limit has refused a request, so a burst within that limit is admitted whole. It leaves
 * a node without urgent operations alone. A refusal starts a sample, which lasts until the requests that were
 * outstanding then have completed. So idle time never counts as slowness. Thread-safe.
 */
final class Throttle {
    /**
     * Requests outside the priority lane are always admitted up to these amounts. That keeps batches large, and
     * priority commands cannot starve them.
     */
    static final int REQUESTS_MIN = 1024;

    static final long BYTES_MIN = 4 << 20;

    static final int QUIET_TIMEOUTS = 2;

    private static final int DELAYS_PER_TIMEOUT = 8;
    private static final int URGENT_TIMEOUTS = 10;
    /** A sample that starts just before a batch completes is too short. This bounds its effect. */
    private static final int GROWTH_MAX = 2;

    private static final long OFF = Long.MAX_VALUE;

    private final long timeoutNanos;
    private final LongSupplier clock;
    private volatile long limit = OFF;
    private volatile long urgentUntil;
    private volatile long refusedAt;
    /** The completions that the sample still waits for. Written under this object's monitor. */
    private volatile long remaining;

    // Guarded by this.
    private long sampleStart;
    private int sampleSize;
    private boolean sampleAtMinimum;
    /** The latency that no lower limit can avoid, such as that of a slow network or disk. */
    private long baseNanos;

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

    /**
     * The full or the lowered limit has refused a request while so much was outstanding.
     *
     * @param ordinary the part of {@code requests} that is outside the priority lane
     * @param bytes the size of that part
     */
    void onRefused(int requests, int ordinary, long bytes) {
        long now = clock.getAsLong();
        refusedAt = now;
        if (remaining <= 0 && !hasLapsed(now)) {
            startSample(now, requests, ordinary, bytes);
        }
    }

    private void startSample(long now, int requests, int ordinary, long bytes) {
        Pinned.runLocked(this, () -> {
            if (remaining > 0) {
                return;
            }
            long withoutLast = bytes - bytes / Math.max(1, ordinary);
            sampleAtMinimum = isActive() && isNear(ordinary, REQUESTS_MIN) && isNear(withoutLast, BYTES_MIN);
            sampleStart = now;
            sampleSize = requests;
            remaining = requests;
            if (!isActive()) {
                baseNanos = 0;
                limit = 0;
            }
        });
    }

    /** Concurrent callers can overshoot a limit a little. */
    private static boolean isNear(long amount, long minimum) {
        return amount <= minimum + minimum / 8;
    }

    /** Returns whether a request must be refused. The arguments are those of {@link #onRefused}. */
    boolean refuses(int requests, int ordinary, long bytes) {
        if (requests < limit || !exceedsMinimum(ordinary, bytes) || hasLapsed(clock.getAsLong())) {
            return false;
        }
        onRefused(requests, ordinary, bytes);
        return true;
    }

    /** Returns whether one more request would exceed what is always admitted. */
    static boolean exceedsMinimum(int requests, long bytes) {
        return requests >= REQUESTS_MIN || bytes >= BYTES_MIN;
    }

    private boolean hasLapsed(long now) {
        return now - refusedAt >= QUIET_TIMEOUTS * timeoutNanos || now - urgentUntil >= 0;
    }

    void onCompleted(int requests, int outstanding) {
        if (isActive()) {
            measure(requests, outstanding);
        }
    }

    private void measure(int requests, int outstanding) {
        Pinned.runLocked(this, () -> {
            long now = clock.getAsLong();
            if (hasLapsed(now)) {
                limit = OFF;
                remaining = 0;
            } else if (remaining > 0) {
                // Concurrent attempts can inflate the size of a sample.
                remaining = Math.min(remaining - requests, outstanding);
                if (remaining <= 0) {
                    long latency = Math.max(1, now - sampleStart);
                    baseNanos = sampleAtMinimum ? latency : Math.min(baseNanos, latency);
                    long wanted = baseNanos + timeoutNanos / DELAYS_PER_TIMEOUT;
                    limit = (long) (sampleSize * Math.min(GROWTH_MAX, (double) wanted / latency));
                }
            }
        });
    }
}
