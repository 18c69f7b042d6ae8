package io.zab.recipes.job;

import java.util.concurrent.CompletableFuture;

/**
 * This node's offer to run a job. It outlasts lost sessions, and ends when it or the node is closed. It counts
 * towards the limit on the holds and waits of its node.
 *
 * <p>A runner stands by while eight tasks of timed-out or released runs have not returned. After a lost session, it
 * also stands by until its task returns or reaches {@code maxRunTime}.
 *
 * <p>Only the last run is retried. A retry waits during a pause, and a run that you trigger in that pause replaces it.
 */
public interface JobRunner extends AutoCloseable {
    /**
     * Takes no further runs, and does not wait. A run in progress may continue for the {@linkplain
     * JobOptions#stopTimeout(java.time.Duration) stop timeout}, and is then interrupted.
     *
     * @return completes when the task has returned and its outcome is recorded, at the latest a second after the stop
     *     timeout or when the node closes. Without a run, it completes within a second. It never fails
     */
    CompletableFuture<Void> stop();

    /**
     * Calls {@link #stop()} and waits for it. It does not wait if the runner's own task calls it, or if the calling
     * thread is interrupted.
     */
    @Override
    void close();
}
