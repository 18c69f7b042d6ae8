package io.zab.recipes.internal.process.job;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scheduler;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The wall-clock time by which jobs are due: the time that a majority of the voters has reached. So a minority of wrong
 * clocks has no effect, even if it includes the leader's and this process's own.
 *
 * <p>A subclass measures that time, and this class carries the result forward on the monotonic clock. A report is older than
 * its arrival, so a delay can make the result late but not early. All methods run under the monitor.
 */
public abstract class VoterClock {
    /** Clocks that differ by no more than this count as equal. */
    private static final long TOLERANCE_MILLIS = 250;

    /** A smaller correction is not worth waking every runner. */
    private static final long CHANGE_MILLIS = 20;

    private static final long WARN_MILLIS = 5_000;
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPEAT_MIN_MILLIS = TimeUnit.SECONDS.toMillis(2);
    private static final long REPEAT_MAX_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /** An offset is a wall-clock time minus this process's monotonic time. The true one is at most {@code delay} more. */
    public record Sample(long offset, long delay) {}

    protected final RecipeProcess process;
    private final Runnable onChange;
    private Scheduler.@Nullable Alarm watch;
    private boolean known;
    private long offset;

    /** The id of the measurement in progress, or null. */
    private @Nullable Long round;

    private long rounds;
    /** The offset of {@link #now} at the last call of {@link #onChange}. */
    private long announcedOffset;

    private long ownOffset;
    private long measuredAt;
    private long repeatAfter;
    private long backOff = REPEAT_MIN_MILLIS;
    private boolean warned;

    /** @param onChange called after the first measurement, and after each that changes the time */
    protected VoterClock(RecipeProcess process, Runnable onChange) {
        this.process = process;
        this.onChange = onChange;
    }

    protected final boolean isKnown() {
        return known;
    }

    /** Returns Unix milliseconds. It is this process's own clock if that is right, so that tasks see no early start. */
    long now() {
        long measured = measured();
        long own = process.host().wallMillis();
        return bounded(Math.abs(own - measured) <= TOLERANCE_MILLIS ? own : measured);
    }

    protected final long measured() {
        return steadyMillis() + offset;
    }

    protected static long bounded(long time) {
        return Math.clamp(time, 0, JobRow.TIME_MAX);
    }

    protected final long steadyMillis() {
        return TimeUnit.NANOSECONDS.toMillis(process.scheduler().now());
    }

    /** Begins to measure, unless it does so already. Version 2 of the mount must be active. */
    void start() {
        if (watch == null) {
            ownOffset = process.host().wallMillis() - steadyMillis();
            watch = process.scheduler().after(WATCH_NANOS, this::watch);
            measure();
        }
    }

    void stop() {
        if (watch != null) {
            watch.cancel();
        }
        watch = null;
        round = null;
        known = false;
    }

    /** Measures again soon, because another node seems to have a different time. */
    protected final void remeasureSoon() {
        repeatAfter = Math.min(repeatAfter, REPEAT_MIN_MILLIS);
    }

    private void watch() {
        watch = process.scheduler().after(WATCH_NANOS, this::watch);
        long own = process.host().wallMillis() - steadyMillis();
        if (round == null && Math.abs(own - ownOffset) > TOLERANCE_MILLIS) {
            ownOffset = own;
            measure();
        } else if (round == null && steadyMillis() - measuredAt >= repeatAfter) {
            measure();
        }
    }

    private void measure() {
        round = process.settings().processId() + ++rounds;
        begin(round);
    }

    /** Begins a measurement, which ends with {@link #adopt} unless the clock stops. */
    protected abstract void begin(long id);

    protected final boolean isMeasuring(long id) {
        return round != null && round == id;
    }

    protected void afterRecord() {}

    protected final void adopt(List<Sample> samples, int majority) {
        // If a majority of the clocks is right, the true time lies between these bounds.
        long earliest = samples.stream().mapToLong(Sample::offset).sorted().toArray()[samples.size() - majority];
        long latest = samples.stream()
                .mapToLong(sample -> sample.offset + sample.delay)
                .sorted()
                .toArray()[majority - 1];
        if (!known || offset < earliest || offset > latest) {
            offset = earliest;
        }
        boolean precise = latest - earliest <= TOLERANCE_MILLIS;
        repeatAfter = precise ? REPEAT_MAX_MILLIS : backOff;
        backOff = precise ? REPEAT_MIN_MILLIS : Math.min(REPEAT_MAX_MILLIS, 2 * backOff);
        measuredAt = steadyMillis();

        long change = now() - measuredAt - announcedOffset;
        boolean first = !known;
        known = true;
        round = null;
        if (precise) {
            warnIfOwnClockIsWrong();
        }
        if (first || Math.abs(change) > CHANGE_MILLIS) {
            announcedOffset += change;
            onChange.run();
        }
    }

    private void warnIfOwnClockIsWrong() {
        long error = process.host().wallMillis() - steadyMillis() - offset;
        boolean wrong = Math.abs(error) > WARN_MILLIS;
        if (wrong && !warned) {
            LOG.warn(
                    "The wall clock of this node is {} s {} most voters. Jobs follow the voters. Correct the clock",
                    Math.abs(error) / 1000,
                    error > 0 ? "ahead of" : "behind");
        }
        warned = wrong;
    }
}
