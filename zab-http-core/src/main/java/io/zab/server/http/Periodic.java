package io.zab.server.http;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/** Repeats tasks whatever they throw. An executor alone would silently cancel a task at its first failure. */
public final class Periodic {
    private Periodic() {}

    /** Runs the task until the executor is shut down, and logs each failure with {@code warning}. */
    public static void repeat(
            ScheduledExecutorService executor, long gapMillis, Runnable task, Logger log, String warning) {
        var unused = executor.scheduleWithFixedDelay(
                () -> attempt(task, log, warning), gapMillis, gapMillis, TimeUnit.MILLISECONDS);
    }

    /** Like {@link #repeat}, but asks for each gap. It occupies one of the executor's threads. */
    public static void loop(
            ExecutorService executor, LongSupplier gapMillis, List<Runnable> tasks, Logger log, String warning) {
        Runnable[] all = tasks.toArray(Runnable[]::new); // An iterator could run out of memory.
        executor.execute(() -> {
            while (!executor.isShutdown()) {
                for (Runnable task : all) {
                    attempt(task, log, warning);
                }
                try {
                    Thread.sleep(gapMillis.getAsLong());
                } catch (InterruptedException e) {
                    // Only a shutdown ends the loop.
                }
            }
        });
    }

    private static void attempt(Runnable task, Logger log, String warning) {
        try {
            task.run();
        } catch (Throwable t) {
            try {
                log.warn(warning, t);
            } catch (Throwable loggingFailure) {
                // Out of memory while logging.
            }
        }
    }
}
