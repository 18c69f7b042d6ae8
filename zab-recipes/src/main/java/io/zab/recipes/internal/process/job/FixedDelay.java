package io.zab.recipes.internal.process.job;

import io.zab.recipes.Limits;
import io.zab.recipes.job.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The schedule of {@link Schedule#fixedDelay}. {@link Occurrences} counts it from the end of the last run. */
public record FixedDelay(Duration delay) implements Schedule {
    public FixedDelay {
        if (delay.compareTo(Duration.ofMillis(1)) < 0 || delay.compareTo(Limits.DELAY) > 0) {
            throw new IllegalArgumentException(
                    "The delay is " + delay + ". Use 1 ms to " + Limits.DELAY.toDays() + " days");
        }
    }

    @Override
    public Optional<Instant> next(Instant after) {
        return Optional.of(after.plus(delay));
    }

    @Override
    public String description() {
        return delay + " after each run";
    }

    @Override
    public String toString() {
        return description();
    }
}
