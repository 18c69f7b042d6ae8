package io.zab.recipes.internal.process;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.concurrent.BlockedCalls;
import java.util.function.BooleanSupplier;

/** Warns about tasks and handlers that still run long after their interrupt. The caller holds the process's monitor. */
public final class IgnoredInterrupts {
    static final long LIMIT_NANOS = CallbackPool.CHECKS_MAX * CallbackPool.CHECK_NANOS;

    /** A lost session interrupts thousands of handlers at once, and each stack pauses the JVM. */
    static final int WARNINGS_PER_LIMIT = 10;

    private int recentWarnings;

    /** Returns the alarm that warns if the code is still running then. */
    public static Scheduler.Alarm watch(RecipeProcess process, String label, Thread thread, BooleanSupplier isRunning) {
        return process.scheduler().after(LIMIT_NANOS, () -> {
            if (isRunning.getAsBoolean()) {
                process.ignoredInterrupts.warn(process.scheduler(), label, thread);
            }
        });
    }

    private void warn(Scheduler scheduler, String label, Thread thread) {
        if (recentWarnings < WARNINGS_PER_LIMIT) {
            recentWarnings++;
            scheduler.after(LIMIT_NANOS, () -> recentWarnings--);
            LOG.warn(
                    "The code of {} is still running {} s after its interrupt, so it delays or overlaps its successor."
                            + " Make it return when it is interrupted. {}",
                    label,
                    CallbackPool.CHECKS_MAX,
                    BlockedCalls.describe(thread));
        }
    }
}
