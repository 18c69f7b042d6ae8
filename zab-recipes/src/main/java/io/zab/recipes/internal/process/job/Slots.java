package io.zab.recipes.internal.process.job;

import io.zab.recipes.internal.process.Scheduler;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits how many runners of one process are busy at once, so that thousands of jobs that are due together flood neither
 * the log nor the machine with threads. The others wait in order.
 */
final class Slots {
    static final int COUNT = 256;

    private final Scheduler scheduler;
    private final Set<LocalRunner> holders = new HashSet<>();
    private final Set<LocalRunner> waiters = new LinkedHashSet<>();

    Slots(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Returns whether the runner has a slot. If not, it is advanced once it has one. */
    boolean acquire(LocalRunner runner) {
        if (holders.size() < COUNT) {
            holders.add(runner);
        } else if (!holders.contains(runner)) {
            waiters.add(runner);
        }
        return holders.contains(runner);
    }

    void release(LocalRunner runner) {
        if (holders.remove(runner) && !waiters.isEmpty()) {
            LocalRunner next = waiters.iterator().next();
            waiters.remove(next);
            holders.add(next);
            scheduler.after(0, next::advance);
        }
    }

    void releaseIf(boolean idle, LocalRunner runner) {
        if (idle) {
            release(runner);
        }
    }

    void forget(LocalRunner runner) {
        waiters.remove(runner);
        release(runner);
    }
}
