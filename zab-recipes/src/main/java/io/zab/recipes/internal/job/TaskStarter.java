package io.zab.recipes.internal.job;

import io.zab.recipes.job.JobRun;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes the runs of one runner. An abandoned run may still be executing when the next begins. A real node uses
 * threads, and the simulator uses events.
 */
public interface TaskStarter {
    /**
     * Begins a run and returns at once. The caller holds the client's monitor.
     *
     * @param onEnd to be called once, by any thread, with the task's exception or null
     */
    void launch(JobRun run, Consumer<@Nullable Throwable> onEnd);

    /** Asks the latest run to stop. The caller holds the client's monitor. */
    void interrupt();

    /** Returns whether the calling thread executes the latest run, and so must not wait for it. Any thread. */
    default boolean isCallersTask() {
        return false;
    }
}
