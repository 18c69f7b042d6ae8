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
 *
 * <p>The cluster remembers a job's last four schedules, in the order of their first use, so a schedule to which you
 * return still counts as old. For example, if you change a job from hourly to daily and later back, it stays daily
 * until the last node with the daily schedule has stopped.
 *
 * <p>A node with jobs compares the voters' clocks when it starts, when its own clock is set, and every 10 minutes. If
 * its own clock is within 250 ms of the majority's time, it uses its own. Wrong clocks have these effects:
 *
 * <ul>
 *   <li><b>A minority of the voters, or any observer, has a wrong clock.</b> No occurrence starts early. If another
 *       voter is down too, the majority may need a clock that is behind, and jobs then start late.
 *   <li><b>A majority of the clocks is ahead.</b> Occurrences start early. Once you correct the clocks, the job
 *       continues from the correct time. When it reaches the occurrences that ran early, it skips them.
 *   <li><b>A majority of the clocks is behind.</b> No occurrence runs twice, so the job waits until the clocks have
 *       passed those that have already run. If the clocks go back to a time before those, occurrences of that time may
 *       start.
 * </ul>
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
