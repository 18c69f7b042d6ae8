package io.zab.recipes.job;

import io.zab.recipes.internal.process.job.FixedDelay;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The times at which a job is due, which are called its occurrences. An implementation must be thread-safe and give
 * the same answers on every node. Occurrences are rounded up to whole milliseconds. If it throws, the node
 * logs that and asks it again each second.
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

    /**
     * Returns a schedule whose next occurrence is this long after the end of the job's last run, on any node. A job that
     * has never run is due at once. After a crash, the delay counts from when the cluster has ended the run. Pass the
     * result to the job directly: a schedule that wraps it does not learn when runs end.
     *
     * @throws IllegalArgumentException unless the delay is 1 ms to 365 days
     */
    static Schedule fixedDelay(Duration delay) {
        return new FixedDelay(delay);
    }

    /** Returns the first occurrence that is strictly later than the given time; empty if there is none. */
    Optional<Instant> next(Instant after);

    /**
     * Returns the text that identifies this schedule, of 1 to 512 bytes. Nodes compare it to detect a changed schedule,
     * so it must be equal in every process that has the same schedule.
     */
    String description();
}
