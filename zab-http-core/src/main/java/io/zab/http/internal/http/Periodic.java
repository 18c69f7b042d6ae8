package io.zab.http.internal.http;

import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/** Repeats tasks whatever they throw. An executor alone would silently cancel a task at its first failure. */
public final class Periodic {
    static final long BUSY_GAP_MILLIS = 100;

    private Periodic() {}

    /** Runs the task until the executor is shut down, and logs each failure with {@code warning}. */
    public static void repeat(
            ScheduledExecutorService executor, long gapMillis, Runnable task, Logger log, String warning) {
        var _ = executor.scheduleWithFixedDelay(
                () -> attempt(task, log, warning), gapMillis, gapMillis, TimeUnit.MILLISECONDS);
    }

    /**
     * Like {@link #repeat}, but runs the tasks every {@value #BUSY_GAP_MILLIS} ms while there is work for them. If a full
     * heap loses one of those runs, the next regular one resumes them.
     *
     * @param executor has one thread
     */
    public static void sweep(
            ScheduledExecutorService executor,
            long idleGapMillis,
            BooleanSupplier isIdle,
            List<Runnable> tasks,
            Logger log,
            String warning) {
        Runnable[] all = tasks.toArray(Runnable[]::new); // An iterator could run out of memory.
        class Sweep {
            private boolean extraRunDue;

            void run() {
                for (Runnable task : all) {
                    attempt(task, log, warning);
                }
                if (!extraRunDue && !isIdle.getAsBoolean()) {
                    try {
                        var _ = executor.schedule(this::runExtra, BUSY_GAP_MILLIS, TimeUnit.MILLISECONDS);
                        extraRunDue = true;
                    } catch (RejectedExecutionException _) {
                        // The executor has been shut down.
                    }
                }
            }

            void runExtra() {
                extraRunDue = false;
                run();
            }
        }
        Sweep sweep = new Sweep();
        Runnable regular = sweep::run;
        var _ = executor.scheduleWithFixedDelay(
                () -> attempt(regular, log, warning), 0, idleGapMillis, TimeUnit.MILLISECONDS);
    }

    private static void attempt(Runnable task, Logger log, String warning) {
        try {
            task.run();
        } catch (Throwable t) {
            try {
                log.warn(warning, t);
            } catch (Throwable _) {
                // Out of memory while logging.
            }
        }
    }
}
