package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.job.JobStatus;

/**
 * The commands of jobs. Times are Unix milliseconds. A command with a revision has an effect only if the job still has
 * that revision.
 */
public sealed interface JobCommand extends Command {
    /** Why a run starts. The constants' names are stored in the log. */
    enum Cause {
        SCHEDULE,
        TRIGGER,
        RETRY
    }

    /** The constants' names are stored in the log. */
    enum Action {
        TRIGGER,
        PAUSE,
        RESUME,
        REMOVE,
        /** Unlike {@link #PAUSE}, it creates no job. It needs mount version 3. */
        PAUSE_EXISTING
    }

    /** Adds a runner, and creates the job if it is new. */
    @Tag(1)
    record Join(ClaimId runner, String name, String schedule) implements JobCommand {}

    /** Sets the next occurrence without starting a run. */
    @Tag(2)
    record Plan(ClaimId runner, long revision, long next) implements JobCommand {}

    /** Claims a run. Only a start for the schedule uses {@code occurrence} and {@code next}. */
    @Tag(3)
    record Start(ClaimId runner, long revision, Cause cause, long time, long occurrence, long next)
            implements JobCommand {}

    @Tag(4)
    record Finish(ClaimId runner, long token, long time, JobStatus.Outcome outcome, String failure)
            implements JobCommand {}

    @Tag(5)
    record Control(String name, Action action) implements JobCommand {}

    /** A command that compares the voters' wall clocks. It changes no state. */
    sealed interface Poll extends JobCommand {}

    /** Asks the voters for their wall clocks. */
    @Tag(6)
    record AskTime(long round) implements Poll {}

    /** Reports the proposer's wall clock. */
    @Tag(7)
    record ReportTime(long time) implements Poll {}

    /** Begins the forced release of a run. The result tells whether the run in progress has this token. */
    @Tag(8)
    record Revoke(String name, long token) implements JobCommand {}
}
