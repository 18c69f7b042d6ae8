package io.zab.protocol.leader;

import io.zab.PeerId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node that sets a leader's pace (rule L14). If requests have waited for slow nodes during most of a period of ten
 * seconds, it is the node that they have waited for longest.
 */
final class PaceSetter {
    private static final long PERIOD_NANOS = 10_000_000_000L;

    private final long heartbeatNanos;

    /** The waits of the current period. The first one begins a period. */
    private final TreeMap<PeerId, Long> waitedNanos = new TreeMap<>();

    private long periodEndsAt;
    private @Nullable PeerId awaited;
    private long waitedAt = Long.MIN_VALUE;
    private @Nullable PeerId result;
    private long resultExpiresAt;

    PaceSetter(long heartbeatNanos) {
        this.heartbeatNanos = heartbeatNanos;
    }

    /** Records for which node the requests wait from now on, if for any. */
    void record(@Nullable PeerId slowest, long now) {
        endPeriodIfOver(now);
        if (awaited != null) {
            periodEndsAt = waitedNanos.isEmpty() ? now + PERIOD_NANOS : periodEndsAt;
            // After a longer gap, the requests had expired.
            waitedNanos.merge(awaited, Math.min(now - waitedAt, heartbeatNanos), Long::sum);
        }
        awaited = slowest;
        waitedAt = slowest == null ? waitedAt : now;
    }

    private void endPeriodIfOver(long now) {
        if (waitedNanos.isEmpty() || now < periodEndsAt) {
            return;
        }
        long total = waitedNanos.values().stream().mapToLong(Long::longValue).sum();
        // A burst that ended early in the period does not qualify.
        result = total > PERIOD_NANOS / 2 && hasWaitedSince(now - PERIOD_NANOS / 10)
                ? Collections.max(waitedNanos.entrySet(), Map.Entry.comparingByValue())
                        .getKey()
                : null;
        resultExpiresAt = now + PERIOD_NANOS;
        waitedNanos.clear();
    }

    boolean hasWaitedSince(long time) {
        return waitedAt >= time;
    }

    /** Returns the node that has set the pace in the last period, or null. */
    @Nullable
    PeerId get(long now) {
        return now < resultExpiresAt ? result : null;
    }
}
