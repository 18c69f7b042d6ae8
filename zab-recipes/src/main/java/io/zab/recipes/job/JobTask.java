package io.zab.recipes.job;

/** The work of a job. */
@FunctionalInterface
public interface JobTask {
    /**
     * Performs one run, on a thread of its own. The thread is interrupted if the run is lost or the node closes.
     *
     * @throws Exception to record the run as failed. It is logged, and the next occurrence runs as usual
     */
    void run(JobRun run) throws Exception;
}
