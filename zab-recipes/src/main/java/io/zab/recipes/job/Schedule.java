package io.zab.recipes.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The times at which a job is due, which are called its occurrences. An implementation must be thread-safe and give
 * the same answers on every node. Occurrences are rounded up to whole milliseconds.
 */
public interface Schedule {
    /**
     * Returns a schedule with an occurrence at each multiple of the period since 1970-01-01T00:00Z. So a period of an
     * hour means every full hour of UTC, whenever the nodes were started.
     *
     * @throws IllegalArgumentException unless the period is a positive number of whole milliseconds, at most 100 years
     */
    static Schedule every(Duration period) {
        return new FixedRate(period);
    }

    /** Returns the first occurrence that is strictly later than the given time; empty if there is none. */
    Optional<Instant> next(Instant after);

    /**
     * Returns the text that identifies this schedule, of 1 to 512 bytes. Nodes compare it to detect a changed schedule,
     * so it must be equal in every process that has the same schedule.
     */
    String description();
}
