package io.zab.recipes.job;

import io.zab.recipes.Limits;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a job. Immutable: each setter returns a changed copy. Nodes may differ, as in a rolling deploy. The
 * options of the node that starts a run then apply.
 */
public final class JobOptions {
    private static final int COUNT_MAX = 1000;

    private final int catchUp;
    private final @Nullable Duration startWithin;
    private final int retriesAfterCrash;
    private final @Nullable Duration stopTimeout;
    private final @Nullable Duration maxRunTime;
    private final Duration initialDelay;
    private final @Nullable ThreadFactory threadFactory;
    private final boolean replaceRunner;

    private JobOptions(
            int catchUp,
            @Nullable Duration startWithin,
            int retriesAfterCrash,
            @Nullable Duration stopTimeout,
            @Nullable Duration maxRunTime,
            Duration initialDelay,
            @Nullable ThreadFactory threadFactory,
            boolean replaceRunner) {
        this.catchUp = catchUp;
        this.startWithin = startWithin;
        this.retriesAfterCrash = retriesAfterCrash;
        this.stopTimeout = stopTimeout;
        this.maxRunTime = maxRunTime;
        this.initialDelay = initialDelay;
        this.threadFactory = threadFactory;
        this.replaceRunner = replaceRunner;
    }

    /**
     * Returns the defaults: the latest missed occurrence runs however late it is, an interrupted run is not repeated,
     * a run may last for any time, and the stop timeout is 10 s.
     */
    public static JobOptions defaults() {
        return new JobOptions(1, null, 0, null, null, Duration.ZERO, null, false);
    }

    /**
     * Sets how many occurrences run if several are due, after an outage or a long run. The latest ones run, oldest
     * first, and the others are skipped.
     *
     * @param occurrences 1 to 1,000
     */
    public JobOptions catchUp(int occurrences) {
        return new JobOptions(
                checked("catchUp", occurrences, 1),
                startWithin,
                retriesAfterCrash,
                stopTimeout,
                maxRunTime,
                initialDelay,
                threadFactory,
                replaceRunner);
    }

    /** Returns the most overdue occurrences that run. */
    public int catchUp() {
        return catchUp;
    }

    /**
     * Skips an occurrence that cannot start within this time. Leave a few seconds for a change of the leader. The
     * limit also applies to {@linkplain #retriesAfterCrash(int) retries}, and counts from the scheduled time.
     *
     * @param lateness 1 second to 365 days
     */
    public JobOptions startWithin(Duration lateness) {
        return new JobOptions(
                catchUp,
                checked("startWithin", lateness, 1),
                retriesAfterCrash,
                stopTimeout,
                maxRunTime,
                initialDelay,
                threadFactory,
                replaceRunner);
    }

    /** Returns how late an occurrence may start; empty if there is no limit. */
    public Optional<Duration> startWithin() {
        return Optional.ofNullable(startWithin);
    }

    /**
     * Sets how often a run is repeated if it was {@linkplain JobStatus.Outcome#INTERRUPTED interrupted}. With more than
     * 0, an occurrence can start again, so the task must be idempotent. A run whose task throws is never repeated.
     *
     * @param retries 0 to 1,000
     */
    public JobOptions retriesAfterCrash(int retries) {
        return new JobOptions(
                catchUp,
                startWithin,
                checked("retriesAfterCrash", retries, 0),
                stopTimeout,
                maxRunTime,
                initialDelay,
                threadFactory,
                replaceRunner);
    }

    /** Returns how often an interrupted run is repeated. */
    public int retriesAfterCrash() {
        return retriesAfterCrash;
    }

    /** Sets how long a run may continue after {@link JobRunner#stop()} before its thread is interrupted. */
    public JobOptions stopTimeout(Duration timeout) {
        return new JobOptions(
                catchUp,
                startWithin,
                retriesAfterCrash,
                checked("stopTimeout", timeout, 0),
                maxRunTime,
                initialDelay,
                threadFactory,
                replaceRunner);
    }

    /** Returns the stop timeout. */
    public Duration stopTimeout() {
        return Objects.requireNonNullElse(stopTimeout, Duration.ofSeconds(10));
    }

    /** Returns whether {@link #stopTimeout(Duration)} was called. If not, a framework may apply its own timeout. */
    public boolean hasStopTimeout() {
        return stopTimeout != null;
    }

    /**
     * Ends a run that lasts this long. It becomes invalid, its thread is interrupted, and it is recorded as {@linkplain
     * JobStatus.Outcome#INTERRUPTED interrupted}. The job continues when the task returns, or a second later. So a task
     * that ignores the interrupt may still be executing during the next run, and must pass on its token.
     *
     * @param time 1 second to 365 days
     */
    public JobOptions maxRunTime(Duration time) {
        return new JobOptions(
                catchUp,
                startWithin,
                retriesAfterCrash,
                stopTimeout,
                checked("maxRunTime", time, 1),
                initialDelay,
                threadFactory,
                replaceRunner);
    }

    /** Returns how long a run may last; empty if there is no limit. */
    public Optional<Duration> maxRunTime() {
        return Optional.ofNullable(maxRunTime);
    }

    /**
     * Sets how long this node waits after {@link Job#run} before it follows the schedule. Other nodes may run the job
     * meanwhile, and a {@linkplain JobControl#trigger() trigger} does not wait.
     *
     * @param delay 0, which is the default, to 365 days
     */
    public JobOptions initialDelay(Duration delay) {
        return new JobOptions(
                catchUp,
                startWithin,
                retriesAfterCrash,
                stopTimeout,
                maxRunTime,
                checked("initialDelay", delay, 0),
                threadFactory,
                replaceRunner);
    }

    /** Returns the initial delay. */
    public Duration initialDelay() {
        return initialDelay;
    }

    /** Sets the source of each run's thread, such as virtual threads. It must not block. zab names the thread. */
    public JobOptions threadFactory(ThreadFactory factory) {
        Objects.requireNonNull(factory, "factory");
        return new JobOptions(
                catchUp, startWithin, retriesAfterCrash, stopTimeout, maxRunTime, initialDelay, factory, replaceRunner);
    }

    /** Returns the thread factory; empty if each run gets a platform thread. */
    public Optional<ThreadFactory> threadFactory() {
        return Optional.ofNullable(threadFactory);
    }

    /**
     * Sets what {@link Job#run} does if this node already runs the job with another schedule, or with a task that is
     * not equal. A lambda equals itself with the same captured objects. By default {@code run} throws. With true, the older runner finishes its run, and stands by until the
     * new one stops. It logs an error if it stays open.
     */
    public JobOptions replaceRunner(boolean replace) {
        return new JobOptions(
                catchUp, startWithin, retriesAfterCrash, stopTimeout, maxRunTime, initialDelay, threadFactory, replace);
    }

    /** Returns whether a new runner replaces a different one on this node. */
    public boolean replaceRunner() {
        return replaceRunner;
    }

    private static int checked(String option, int value, int min) {
        if (value < min || value > COUNT_MAX) {
            throw new IllegalArgumentException(option + " is " + value + ". Use " + min + " to " + COUNT_MAX);
        }
        return value;
    }

    private static Duration checked(String option, Duration value, int secondsMin) {
        if (value.compareTo(Duration.ofSeconds(secondsMin)) < 0 || value.compareTo(Limits.DELAY) > 0) {
            throw new IllegalArgumentException(
                    option + " is " + value + ". Use " + secondsMin + " s to " + Limits.DELAY.toDays() + " days");
        }
        return value;
    }
}
