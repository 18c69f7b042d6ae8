package io.zab.protocol.control;

import java.time.Duration;

/**
 * Decides when a node starts a scan of all databases by itself. Times are in nanoseconds. Not thread-safe.
 *
 * <p>Invariant: apart from a bounded credit, the scans take at most one part in {@link #DEBT_FACTOR} of the time. Scans after
 * ordinary writes use less than that, so the credit is there when a difference is likely.
 */
final class ScanSchedule {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final int DEBT_FACTOR = 60;
    private static final int ROUTINE_FACTOR = 100;
    private static final int ATTEMPTS_MAX = 12;

    enum Need {
        NONE,
        ROUTINE,
        SOON;

        Need or(Need other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    /** What no complete scan has covered. */
    private Need open = Need.NONE;

    private Need sinceBegin = Need.NONE;
    private long beganAt;
    private long costNanos;
    private long paidAt;
    private long completeCostNanos;

    /** The scans that have begun since the last complete one. */
    private int attempts;

    ScanSchedule(long now) {
        beganAt = now;
        paidAt = now;
    }

    void request(Need need) {
        open = open.or(need);
        sinceBegin = sinceBegin.or(need);
    }

    void onBegin(long now) {
        attempts = Math.min(attempts + 1, ATTEMPTS_MAX);
        sinceBegin = Need.NONE;
        beganAt = now;
        costNanos = 0;
        paidAt = now - paidAt > 0 ? now : paidAt;
    }

    /** The scan has lasted until now. */
    void onProgress(long now) {
        paidAt += DEBT_FACTOR * (now - beganAt - costNanos);
        costNanos = now - beganAt;
    }

    void onComplete() {
        open = sinceBegin;
        completeCostNanos = costNanos;
        attempts = 0;
    }

    /** Returns how long a slower node may scan undisturbed. That grows while no scan completes. */
    long allowanceNanos(long usual) {
        return usual * Math.max(1, attempts);
    }

    boolean isDue(long now) {
        long pause = now - beganAt;
        long price = DEBT_FACTOR * costNanos;
        if (sinceBegin != Need.SOON && pause < SECOND << attempts) {
            return false; // A node may be unable to scan.
        }
        return switch (open) {
            case NONE -> false;
            case ROUTINE -> now - paidAt >= 0 && pause >= Math.max(30 * SECOND, ROUTINE_FACTOR * costNanos);
            case SOON ->
                paidAt - now <= Math.max(1200 * SECOND, 3 * DEBT_FACTOR * Math.max(costNanos, completeCostNanos))
                        && pause >= Math.min(price, Math.max(60 * SECOND, 5 * costNanos));
        };
    }
}
