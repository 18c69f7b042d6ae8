package io.zab.recipes.job;

import io.zab.NotAppliedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and controls a job from any node, whether or not that node runs it. The commands fail with {@link
 * NotAppliedException} if the cluster knows no job with this name.
 */
public interface JobControl {
    /** Reads the job's status linearizably; empty if the cluster knows no job with this name. */
    CompletableFuture<Optional<JobStatus>> status();

    /**
     * Asks for one extra run, even if the job is paused. It starts after the run in progress, if there is one. Several
     * requests before it starts give one run.
     *
     * @return completes when the request is recorded. Fails with {@link NotAppliedException} if no node runs the job
     */
    CompletableFuture<Void> trigger();

    /** Starts no further occurrences until {@link #resume()}, even after restarts. A run in progress continues. */
    CompletableFuture<Void> pause();

    /** Continues with the next occurrence. Those that were due during the pause are skipped. */
    CompletableFuture<Void> resume();

    /**
     * Deletes a job that is no longer deployed, with its status and its record of started occurrences.
     *
     * @return fails with {@link NotAppliedException} if a node still runs the job
     */
    CompletableFuture<Void> remove();
}
