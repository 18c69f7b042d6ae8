package io.zab.recipes.internal.state.job;

import io.zab.Codec;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.StartedOccurrences;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import io.zab.recipes.internal.state.job.JobRunners.Runner;
import io.zab.recipes.job.JobStatus.Outcome;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Plans, starts, revokes and ends the runs of jobs. It ensures that no occurrence starts twice and that no runs overlap.
 *
 * <p>A revoked run stays in progress until its node reports its end, or a timer of 1.25 of that node's leases fires. As
 * with a revoked lock, the run is invalid by then.
 */
final class JobRuns {
    /** The job of each revoked run, by the run's token, which is also the id of its timer. */
    final Table<Long, String> revoked = new Table<>(Codec.longs(), Codec.strings(), (_, name) -> Charges.ofRow(name));

    final UnlaunchedRuns unlaunched;
    private final ReplicatedState state;
    private final JobState jobs;
    private final JobRunners runners;

    JobRuns(ReplicatedState state, JobState jobs, JobRunners runners) {
        this.state = state;
        this.jobs = jobs;
        this.runners = runners;
        this.unlaunched = new UnlaunchedRuns(state, jobs, this);
    }

    /** Returns whether the job's run in progress has this token. */
    boolean isInProgress(String name, long token) {
        JobRow job = jobs.job(name);
        return job != null && job.current().exists() && job.current().token() == token;
    }

    boolean isHeld(ClaimId claim, long token) {
        JobRow.Run run = jobs.require(runners.rows.require(claim).name()).current();
        return run.runner().equals(claim) && run.token() == token;
    }

    boolean isRevoked(long token) {
        return revoked.get(token) != null;
    }

    /** Returns how long the cluster waits for the node of the job's run in progress, once that run is revoked. */
    long expiryNanos(String name) {
        long session = jobs.require(name).current().runner().session();
        long lease = Objects.requireNonNull(state.sessions().get(session)).leaseNanos();
        return lease + lease / 4;
    }

    /** Returns the runner if it may plan or start a run now; else null. */
    @Nullable
    Runner entitled(ClaimId claim, long revision) {
        Runner runner = runners.rows.get(claim);
        if (runner == null
                || !state.sessions().belongsToProposer(claim.session())
                || !state.sessions().isEligible(claim)) {
            return null;
        }
        JobRow job = jobs.require(runner.name());
        return job.revision() == revision && runner.schedule().equals(runners.scheduleInForce(runner.name(), job))
                ? runner
                : null;
    }

    Result plan(JobCommand.Plan plan) {
        Refusal refusal = checkNext(plan.next());
        if (refusal != null) {
            return refusal;
        }
        Runner runner = entitled(plan.runner(), plan.revision());
        if (runner == null) {
            return Result.FALSE;
        }
        JobRow job = jobs.require(runner.name());
        jobs.put(runner.name(), job.withAgenda(state.zxid(), job.agenda().withNext(runner.schedule(), plan.next())));
        return Result.TRUE;
    }

    Result start(JobCommand.Start start) {
        Refusal refusal = Checks.first(checkTime(start.time()), checkTime(start.occurrence()), checkNext(start.next()));
        if (refusal != null) {
            return refusal;
        }
        Runner runner = entitled(start.runner(), start.revision());
        if (runner == null) {
            return Result.FALSE;
        }
        JobRow job = jobs.require(runner.name());
        if (job.current().exists() || !mayStart(job, start)) {
            return Result.FALSE;
        }
        JobRow.Agenda agenda = job.agenda();
        StartedOccurrences started = job.started();
        JobRow.Run last = job.past().run();
        JobRow.Run run = switch (start.cause()) {
            case SCHEDULE -> {
                agenda = agenda.withNext(runner.schedule(), start.next());
                started = started.with(start.occurrence());
                yield newRun(start, start.occurrence(), 1, false);
            }
            case TRIGGER -> {
                agenda = agenda.withTriggered(false);
                yield newRun(start, start.time(), 1, true);
            }
            case RETRY -> {
                unlaunched.forget(runner.name(), last::hasSameOccurrence);
                yield newRun(start, last.occurrence(), last.attempt() + 1, last.triggered());
            }
        };
        jobs.put(runner.name(), new JobRow(state.zxid(), job.schedules(), agenda, started, run, job.past()));
        return Result.TRUE;
    }

    private static boolean mayStart(JobRow job, JobCommand.Start start) {
        return switch (start.cause()) {
            case SCHEDULE -> !job.agenda().paused() && job.started().covering(start.occurrence()) == null;
            case TRIGGER -> job.agenda().triggered();
            case RETRY -> !job.agenda().paused() && job.past().outcome() == Outcome.INTERRUPTED;
        };
    }

    private JobRow.Run newRun(JobCommand.Start start, long occurrence, int attempt, boolean triggered) {
        return new JobRow.Run(
                start.runner(), state.proposer(), state.zxid(), occurrence, start.time(), attempt, triggered);
    }

    Result finish(JobCommand.Finish finish) {
        Refusal refusal = Checks.first(
                checkTime(finish.time()),
                Checks.range("the length of the failure", finish.failure().length(), 0, FailureText.CHARS_MAX));
        if (refusal != null) {
            return refusal;
        }
        Runner runner = runners.rows.get(finish.runner());
        if (runner == null
                || !state.sessions().belongsToProposer(finish.runner().session())
                || !isHeld(finish.runner(), finish.token())) {
            return Result.FALSE;
        }
        endRun(runner.name(), finish.outcome(), finish.time(), finish.failure());
        return Result.TRUE;
    }

    boolean revoke(String name, long token) {
        if (!isInProgress(name, token)) {
            return false;
        }
        // A repeated command must not start the timer again.
        if (!isRevoked(token)) {
            revoked.put(token, name);
            state.timers().start(jobs, token, expiryNanos(name));
            runners.markChanged(name);
        }
        return true;
    }

    /** Ends a revoked run whose node has not reported its end in time. */
    void onTimer(long token) {
        endUnreportedRun(revoked.require(token));
    }

    void endUnreportedRun(String name) {
        endRun(name, Outcome.INTERRUPTED, JobRow.NEVER, "");
    }

    /** Sets the run in progress without recording an outcome, and gives the job a new revision. */
    void setCurrent(String name, JobRow.Run run) {
        JobRow job = jobs.require(name);
        jobs.put(name, new JobRow(state.zxid(), job.schedules(), job.agenda(), job.started(), run, job.past()));
    }

    private void endRun(String name, Outcome outcome, long time, String failure) {
        JobRow job = jobs.require(name);
        if (revoked.remove(job.current().token()) != null) {
            state.timers().cancel(jobs, job.current().token());
        }
        JobRow.Past past = job.past().with(job.current(), outcome, time, failure);
        jobs.put(name, new JobRow(state.zxid(), job.schedules(), job.agenda(), job.started(), JobRow.Run.NONE, past));
    }

    static @Nullable Refusal checkTime(long time) {
        return Checks.range("the time", time, 0, JobRow.TIME_MAX);
    }

    private static @Nullable Refusal checkNext(long time) {
        return time == JobRow.NEVER ? null : checkTime(time);
    }
}
