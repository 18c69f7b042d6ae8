package io.zab.runtime.support;

import java.time.Duration;
import java.util.Objects;

/** Converts application-supplied durations without overflow. */
public final class Nanos {
    /** Longer durations are capped at 100 years, so that sums of a few do not overflow. */
    private static final Duration MAX = Duration.ofDays(36_500);

    private Nanos() {}

    public static long of(Duration duration) {
        if (duration.isNegative()) {
            return 0;
        }
        return duration.compareTo(MAX) > 0 ? MAX.toNanos() : duration.toNanos();
    }

    /** Returns the {@link System#nanoTime} at which a deadline that starts now passes. */
    public static long until(Duration deadline) {
        return System.nanoTime() + of(Objects.requireNonNull(deadline, "deadline"));
    }

    /** Converts to milliseconds for a message, saturating on overflow. */
    public static long millis(Duration duration) {
        if (duration.compareTo(Duration.ofMillis(Long.MAX_VALUE)) > 0) {
            return Long.MAX_VALUE;
        }
        return duration.compareTo(Duration.ofMillis(Long.MIN_VALUE)) < 0 ? Long.MIN_VALUE : duration.toMillis();
    }
}
