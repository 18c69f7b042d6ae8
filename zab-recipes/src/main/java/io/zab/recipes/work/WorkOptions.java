package io.zab.recipes.work;

import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;
import java.time.Duration;

/**
 * The settings of a work group. Immutable: each setter returns a changed copy.
 *
 * <p>The leader reserve and the rest time are fixed while the group has an item or a worker; other values then give a
 * {@link NameConflictException}. The stop timeout and the grace period may differ between workers.
 */
public final class WorkOptions {
    private final int leaderReserve;
    private final Duration restTime;
    private final Duration stopTimeout;
    private final Duration gracePeriod;

    private WorkOptions(int leaderReserve, Duration restTime, Duration stopTimeout, Duration gracePeriod) {
        this.leaderReserve = leaderReserve;
        this.restTime = restTime;
        this.stopTimeout = stopTimeout;
        this.gracePeriod = gracePeriod;
    }

    /** Returns the defaults: no leader reserve or grace period, a rest time of 30 s and a stop timeout of 30 s. */
    public static WorkOptions defaults() {
        return new WorkOptions(0, Duration.ofSeconds(30), Duration.ofSeconds(30), Duration.ZERO);
    }

    /** Sets the least outside load that a worker counts while its node leads the cluster, in units of item weight. */
    public WorkOptions leaderReserve(int load) {
        if (load < 0) {
            throw new IllegalArgumentException("leaderReserve is " + load + ". It must be at least 0");
        }
        return new WorkOptions(load, restTime, stopTimeout, gracePeriod);
    }

    /** Returns the leader reserve. */
    public int leaderReserve() {
        return leaderReserve;
    }

    /**
     * Sets how long an item stays on its worker after it was moved for balance or placed again after a failed start. A
     * failure or drain moves it anyway. A worker that fails to start a moved item is left out of balancing for the same
     * time.
     */
    public WorkOptions restTime(Duration time) {
        return new WorkOptions(leaderReserve, checked("restTime", time), stopTimeout, gracePeriod);
    }

    /** Returns the rest time. */
    public Duration restTime() {
        return restTime;
    }

    /**
     * Sets how long a worker waits for {@link WorkHandler#stop} before it invalidates the hold and releases the item.
     */
    public WorkOptions stopTimeout(Duration timeout) {
        return new WorkOptions(leaderReserve, restTime, checked("stopTimeout", timeout), gracePeriod);
    }

    /** Returns the stop timeout. */
    public Duration stopTimeout() {
        return stopTimeout;
    }

    /**
     * Sets how long the group keeps the items of a {@linkplain WorkGroup#join(String, int, WorkHandler) named worker} that
     * has left or whose session has ended. They do not run meanwhile, and balancing waits.
     */
    public WorkOptions gracePeriod(Duration period) {
        return new WorkOptions(leaderReserve, restTime, stopTimeout, checked("gracePeriod", period));
    }

    /** Returns the grace period. */
    public Duration gracePeriod() {
        return gracePeriod;
    }

    private static Duration checked(String option, Duration value) {
        if (value.isNegative() || value.compareTo(Limits.DELAY) > 0) {
            throw new IllegalArgumentException(
                    option + " is " + value + ". Use 0 to " + Limits.DELAY.toDays() + " days");
        }
        return value;
    }
}
