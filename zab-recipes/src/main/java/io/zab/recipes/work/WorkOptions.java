package io.zab.recipes.work;

import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;
import java.time.Duration;

/**
 * The settings of a work group. Immutable: each setter returns a changed copy.
 *
 * <p>The leader reserve and the rest time are fixed while the group has an item or a worker; other values then give a
 * {@link NameConflictException}. The stop timeout may differ between workers.
 */
public final class WorkOptions {
    private final int leaderReserve;
    private final Duration restTime;
    private final Duration stopTimeout;

    private WorkOptions(int leaderReserve, Duration restTime, Duration stopTimeout) {
        this.leaderReserve = leaderReserve;
        this.restTime = restTime;
        this.stopTimeout = stopTimeout;
    }

    /** Returns the defaults: no leader reserve, a rest time of 30 s and a stop timeout of 30 s. */
    public static WorkOptions defaults() {
        return new WorkOptions(0, Duration.ofSeconds(30), Duration.ofSeconds(30));
    }

    /** Sets the least outside load that a worker counts while its node leads the cluster, in units of item weight. */
    public WorkOptions leaderReserve(int load) {
        if (load < 0) {
            throw new IllegalArgumentException("leaderReserve is " + load + ". It must be at least 0");
        }
        return new WorkOptions(load, restTime, stopTimeout);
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
        return new WorkOptions(leaderReserve, checked("restTime", time), stopTimeout);
    }

    /** Returns the rest time. */
    public Duration restTime() {
        return restTime;
    }

    /**
     * Sets how long a worker waits for {@link WorkHandler#stop} before it invalidates the hold and releases the item.
     */
    public WorkOptions stopTimeout(Duration timeout) {
        return new WorkOptions(leaderReserve, restTime, checked("stopTimeout", timeout));
    }

    /** Returns the stop timeout. */
    public Duration stopTimeout() {
        return stopTimeout;
    }

    private static Duration checked(String option, Duration value) {
        if (value.isNegative() || value.compareTo(Limits.DELAY) > 0) {
            throw new IllegalArgumentException(
                    option + " is " + value + ". Use 0 to " + Limits.DELAY.toDays() + " days");
        }
        return value;
    }
}
