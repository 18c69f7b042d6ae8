package io.zab.recipes.internal.node;

import io.zab.recipes.internal.process.Scheduler;
import io.zab.recipes.internal.state.work.Item;
import io.zab.recipes.internal.state.work.Planner;
import io.zab.recipes.internal.state.work.WorkState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Delays the placement of items whose start keeps failing. Only the leader counts the failures, so it needs no record,
 * and a new leader begins again with the shortest delay.
 */
final class StartBackoff {
    private static final long DELAY_MAX_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** An item's failures are forgotten if it does not fail for this long after its delay. */
    private static final long FORGET_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A short disturbance should not delay the recovery, so this many failures get the shortest delay. */
    private static final int QUICK_RETRIES = 3;

    private record Delay(long failures, long nanos, long until, Scheduler.Alarm ends, Scheduler.Alarm forgotten) {}

    private final Scheduler scheduler;
    private final Map<Long, Delay> delays = new HashMap<>();

    StartBackoff(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Starts the item's next delay, and runs the action when it has passed. */
    void onFailure(long item, Runnable afterDelay) {
        Delay last = delays.get(item);
        if (last != null) {
            last.ends().cancel();
            last.forgotten().cancel();
        }
        long failures = last == null ? 1 : last.failures() + 1;
        long nanos = last == null || failures <= QUICK_RETRIES
                ? WorkState.RETRY_NANOS
                : Math.min(DELAY_MAX_NANOS, 2 * last.nanos());
        long until = scheduler.now() + nanos;
        delays.put(
                item,
                new Delay(
                        failures,
                        nanos,
                        until,
                        scheduler.at(until, afterDelay),
                        scheduler.at(until + FORGET_NANOS, () -> delays.remove(item))));
    }

    /** Returns whether an unowned item may be placed. It need not wait for a worker that has not failed on it. */
    boolean allows(Planner.Piece piece, List<Planner.Candidate> workers) {
        List<Long> failedOn = piece.failedOn();
        Delay delay = failedOn.isEmpty() ? null : delays.get(piece.id());
        return delay == null
                || scheduler.now() >= delay.until()
                // A full list may have dropped workers that failed.
                || (failedOn.size() < Item.FAILURES_KEPT
                        && workers.stream().anyMatch(worker -> !failedOn.contains(worker.key())));
    }
}
