package io.zab.recipes.job;

import io.zab.NodeClosedException;

/**
 * A task that runs on a schedule, on one node at a time.
 *
 * <pre>{@code
 * zab.job("report", Schedule.every(Duration.ofHours(1))).run(run -> report(run.scheduledTime()));
 * }</pre>
 *
 * <p>Each occurrence is claimed in the log before it starts, so it starts at most once whatever the wall clocks do. It
 * is due when the clocks of a majority of the voters have reached it. Runs of one job do not overlap.
 *
 * <p>Unlike a handle from {@code Coordination.jobControl}, this one can {@linkplain #pause() pause} a job that no node
 * has run yet.
 *
 * <p>A job belongs to the first {@linkplain io.zab.recipes.CoordinationOptions#application(String) application} that runs
 * it. In another application, the runner logs an error and stands by, and this handle's futures fail with a {@link
 * io.zab.recipes.NameConflictException}.
 */
public interface Job extends JobControl {
    /**
     * Offers this node to run the job, and returns at once. Call it on every node. The node need not be ready: the
     * runner waits for a quorum in the background.
     *
     * @throws IllegalArgumentException if the schedule throws or returns a time that is not later than its argument
     * @throws IllegalStateException if the node has not been started, or already runs this job with another schedule or
     *     task; see {@link JobOptions#replaceRunner(boolean)}
     * @throws NodeClosedException if the node is closed
     */
    JobRunner run(JobTask task);
}
