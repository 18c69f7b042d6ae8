package io.zab.server.http;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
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
