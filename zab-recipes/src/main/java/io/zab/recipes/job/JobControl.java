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
     * Like {@link #status()}, but returns this node's copy at once. It needs no quorum and may be stale. A node that has not
     * caught up since its start has no copy, so it waits for {@link #status()}.
     *
     * @throws NotAppliedException if that wait fails
     */
    Optional<JobStatus> localStatus();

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
     * Ends the run with this token, for example because its task hangs. No later run has that token, so the call is safe
     * to repeat.
     *
     * <p>The run becomes invalid and its thread is interrupted as soon as its node learns of the call. It is recorded as
     * {@linkplain JobStatus.Outcome#INTERRUPTED interrupted} when the task returns, or a second later. If that node does
     * not answer, the cluster waits until its lease must have run out. So the next run is never valid together with this
     * one. The task may still be executing, so it must pass on its token.
     *
     * @param token the token of {@link JobStatus#currentRun()}
     * @return completes with true when the run has ended, or with false if no run in progress has this token
     */
    CompletableFuture<Boolean> forceRelease(long token);

    /**
     * Deletes a job that is no longer deployed, with its status and its record of started occurrences.
     *
     * @return fails with {@link NotAppliedException} if a node still runs the job
     */
    CompletableFuture<Void> remove();
}
