package io.zab.recipes.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The schedule of {@link Schedule#every}. */
record FixedRate(Duration period) implements Schedule {
    private static final Duration PERIOD_MAX = Duration.ofDays(36_525);

    FixedRate {
        if (!period.isPositive() || period.compareTo(PERIOD_MAX) > 0 || period.getNano() % 1_000_000 != 0) {
            throw new IllegalArgumentException(
                    "The period is " + period + ". Use whole milliseconds, from 1 ms to 100 years");
        }
    }

    @Override
    public Optional<Instant> next(Instant after) {
        long millis = period.toMillis();
        try {
            long start = Math.multiplyExact(Math.floorDiv(after.toEpochMilli(), millis), millis);
            return Optional.of(Instant.ofEpochMilli(Math.addExact(start, millis)));
        } catch (ArithmeticException _) {
            return Optional.empty();
        }
    }

    @Override
    public String description() {
        return "every " + period;
    }

    @Override
    public String toString() {
        return description();
    }
}
