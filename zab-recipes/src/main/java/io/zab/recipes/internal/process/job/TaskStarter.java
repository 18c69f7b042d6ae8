package io.zab.recipes.internal.process.job;

import io.zab.recipes.job.JobRun;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the runs of one runner. An abandoned run may still be executing when the next begins. A real node uses
 * threads, and the simulator uses events.
 */
public interface TaskStarter {
    /** Reports that the task was not called, so that its run can be given back. */
    final class NotLaunchedException extends Exception {
        private static final long serialVersionUID = 1;

        public NotLaunchedException(String reason) {
            super(reason);
        }
    }

    /**
     * Begins a run and returns at once. The caller holds the monitor.
     *
     * @param onEnd to be called once, by any thread, with the task's exception, a {@link NotLaunchedException} or null
     */
    void launch(JobRun run, Consumer<@Nullable Throwable> onEnd);

    /** Asks the latest run to stop. The caller holds the monitor. */
    void interrupt();

    /** Returns the thread of the latest run, if it has one. */
    default @Nullable Thread thread() {
        return null;
    }

    /** Returns the application's task. Two runners do the same work if their tasks are equal. */
    default Object task() {
        return this;
    }

    /** Returns whether the calling thread executes the latest run, and so must not wait for it. Any thread. */
    default boolean isCallersTask() {
        return false;
    }
}
