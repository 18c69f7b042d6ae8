package io.zab.http.internal.records;

import java.util.function.Supplier;

/**
 * Slows an export while its node applies writes. An export would otherwise take a whole core, and its garbage would pause the writers
 * several times a second. Not thread-safe.
 */
final class ExportPace {
    private static final int RESTS_PER_WORK = 2;

    /** A pause of the JVM during a part must not become a longer one of the export. */
    private static final long REST_NANOS_MAX = 5_000_000;

    /** A node that has applied nothing for this long is idle. */
    private static final long IDLE_NANOS = 100_000_000;

    private final Supplier<?> applied;
    private Object position;
    private long busyUntil;

    /** @param applied returns the position up to which the node has applied its log */
    ExportPace(Supplier<?> applied, long now) {
        this.applied = applied;
        this.position = applied.get();
        this.busyUntil = now;
    }

    /** Returns how long to rest after a part that was made between these times. */
    long restNanos(long began, long now) {
        Object latest = applied.get();
        if (!latest.equals(position)) {
            position = latest;
            busyUntil = now + IDLE_NANOS;
        }
        return busyUntil - now > 0 ? Math.min(REST_NANOS_MAX, RESTS_PER_WORK * (now - began)) : 0;
    }
}
