package io.zab.recipes.internal.state.job;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Origin;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.StatusView;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.state.Inventory;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import io.zab.recipes.internal.state.job.JobRunners.Runner;
import io.zab.recipes.job.JobStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of jobs, which have a namespace of their own. This class keeps each job's row, admits and
 * dismisses runners, and applies the operators' commands. {@link JobRuns} applies the commands about runs.
 *
 * <p>The state reads no clock and knows schedules only by their descriptions: runners compute the times. A runner is a
 * claim, and its run ends with it.
 */
public final class JobState extends RecipeState<JobCommand> {
    private static final int SCHEDULES_MAX = 4;

    /** Covers the largest agenda, spans and runs, so that a job keeps running when the memory budget is used up. */
    private static final int JOB_BYTES = 2560;

    private final Table<String, JobRow> jobs =
            new Table<>(Codec.strings(), Codec.records(JobRow.class), JobState::charge, (name, _) -> name);
    final JobRunners runners;
    final JobOwners owners;
    final JobRuns runs;
    private JobCommand.@Nullable Poll timeCommand;

    public JobState(ReplicatedState state) {
        super(state, JobCommand.class);
        runners = new JobRunners(state);
        owners = new JobOwners(state);
        runs = new JobRuns(state, this, runners);
        state.reserveFor(jobs);
        state.reserveFor(runners.rows);
        state.add(runs.unlaunched);
    }

    public UnlaunchedRuns extension() {
        return runs.unlaunched;
    }

    private static long charge(String name, JobRow job) {
        return JOB_BYTES
                + Charges.ofRow(name)
                + job.schedules().stream()
                        .mapToLong(schedule -> 2L * schedule.length())
                        .sum();
    }

    // ---- Queries

    public @Nullable JobRow job(String name) {
        return jobs.get(name);
    }

    JobRow require(String name) {
        return jobs.require(name);
    }

    /** Returns all jobs. Later changes do not affect the result. */
    public PersistentMap<String, JobRow> jobs() {
        return jobs.rows();
    }

    /** Returns the number of jobs that have a runner. */
    public int deployedCount() {
        return runners.deployedCount();
    }

    public @Nullable JobStatus status(String name) {
        return status(name, Namespace.NONE);
    }

    /** Returns the status of the job with this full name, as it is named in the namespace. */
    public @Nullable JobStatus status(String name, Namespace namespace) {
        View.JobInfo info = info(name);
        return info == null ? null : StatusView.of(info, namespace);
    }

    @Override
    public View.Runner viewOf(ClaimId claim) {
        return JobViews.runner(this, claim, runners.rows.require(claim).name());
    }

    public View.@Nullable JobInfo info(String name) {
        JobRow job = jobs.get(name);
        if (job == null) {
            return null;
        }
        SortedSet<PeerId> nodes = new TreeSet<>();
        runners.of(name).forEach(runner -> nodes.add(state.sessions().peerOf(runner)));
        return new View.JobInfo(name, job, runners.scheduleInForce(name, job), List.copyOf(nodes));
    }

    boolean knowsSchedule(String name, String schedule) {
        JobRow job = jobs.get(name);
        return job != null && job.schedules().contains(schedule);
    }

    public Application ownerOf(String name) {
        return owners.ownerOf(name);
    }

    /** Returns the last command about wall clocks, once. */
    public JobCommand.@Nullable Poll takeTimeCommand() {
        JobCommand.Poll command = timeCommand;
        timeCommand = null;
        return command;
    }

    // ---- Commands

    @Override
    protected Result apply(JobCommand command) {
        return switch (command) {
            case JobCommand.Join join -> join(join);
            case JobCommand.Plan plan -> runs.plan(plan);
            case JobCommand.Start start -> runs.start(start);
            case JobCommand.Finish finish -> finish(finish);
            case JobCommand.Control(String name, JobCommand.Action action) -> control(name, action);
            case JobCommand.Revoke(String name, long token) -> Result.of(runs.revoke(name, token));
            case JobCommand.Poll poll -> {
                timeCommand = poll;
                yield Result.TRUE;
            }
        };
    }

    private Result join(JobCommand.Join join) {
        String name = join.name();
        JobRow old = jobs.get(name);
        JobRow job = withSchedule(old == null ? JobRow.NEW : old, join.schedule());
        Runner runner = new Runner(name, join.schedule());
        Application application = state.applications().of(join.runner().session());
        Origin origin = state.origins().of(join.runner().session());
        // A known job may be the one that frees memory. The limit on a session's claims bounds the excess.
        boolean known = knowsSchedule(name, join.schedule());
        long moreBytes = known && state.mayExceedBudget(join.runner())
                ? 0
                : runner.charge() + charge(name, job) - (old == null ? 0 : charge(name, old));
        Refusal refusal = Checks.first(
                state.checkNewClaim(join.runner()),
                Checks.name("name", name),
                Checks.name("schedule's description", join.schedule()),
                owners.checkJoin(name, application, origin, known),
                runners.checkClientLimit(name),
                state.checkReserve(name, moreBytes));
        if (refusal != null) {
            return refusal;
        }
        if (owners.check(name, application, known) != null) {
            owners.remove(name); // The owner has lapsed.
        }
        owners.claim(name, application);
        owners.recordOrigin(name, application, origin);
        String inForce = runners.scheduleInForce(name, job);
        runners.add(join.runner(), runner, this);
        if (!known || !inForce.equals(runners.scheduleInForce(name, job))) {
            put(name, job);
        }
        return Result.TRUE;
    }

    private static JobRow withSchedule(JobRow job, String schedule) {
        if (job.schedules().contains(schedule)) {
            return job;
        }
        List<String> schedules = new ArrayList<>(List.of(schedule));
        job.schedules().stream().limit(SCHEDULES_MAX - 1).forEach(schedules::add);
        return new JobRow(
                job.revision(), List.copyOf(schedules), job.agenda(), job.started(), job.current(), job.past());
    }

    /** Records the end of a run, and dismisses its runner if the job has gained another owner meanwhile. */
    private Result finish(JobCommand.Finish finish) {
        Result result = runs.finish(finish);
        if (result.equals(Result.TRUE)) {
            dismissIfForeign(finish.runner());
        }
        return result;
    }

    private Result control(String name, JobCommand.Action action) {
        JobRow job = jobs.get(name);
        if (job == null) {
            job = JobRow.NEW;
            Refusal refusal = action == JobCommand.Action.PAUSE
                    ? Checks.first(Checks.name("name", name), state.checkReserve(name, charge(name, job)))
                    : JobRow.unknown(name);
            if (refusal != null) {
                return refusal;
            }
        }
        JobRow.Agenda agenda = job.agenda();
        switch (action) {
            case TRIGGER -> {
                if (!runners.isDeployed(name)) {
                    return new Refusal(
                            Refusal.Cause.NOT_FOUND, "no node runs " + JobRow.named(name) + ". Deploy it first");
                }
                agenda = agenda.withTriggered(true);
            }
            case PAUSE, PAUSE_EXISTING -> agenda = agenda.withPaused(true);
            case RESUME -> agenda = agenda.paused() ? agenda.withPaused(false).withNext("", JobRow.NEVER) : agenda;
            case REMOVE -> {
                if (runners.isDeployed(name)) {
                    return new Refusal(
                            Refusal.Cause.IN_USE,
                            "a node still runs " + JobRow.named(name) + ". Close its runners first");
                }
                jobs.remove(name);
                owners.remove(name);
                runs.unlaunched.forget(name, _ -> true);
                return Result.TRUE;
            }
        }
        put(name, job.withAgenda(state.zxid(), agenda));
        return Result.TRUE;
    }

    void put(String name, JobRow job) {
        jobs.put(name, job);
        runners.markChanged(name);
    }

    // ---- Claims

    @Override
    protected void endClaim(ClaimId claim, boolean sessionEnded) {
        String name = runners.rows.require(claim).name();
        JobRow job = jobs.require(name);
        String inForce = runners.scheduleInForce(name, job);
        runners.remove(claim);
        if (job.current().runner().equals(claim)) {
            runs.unlaunched.onRunnerLost(name, job.current());
            runs.endUnreportedRun(name);
        } else if (!inForce.equals(runners.scheduleInForce(name, job))) {
            runners.markChanged(name);
        }
    }

    @Override
    protected void onAnnounced(ClaimId claim) {
        String name = runners.rows.require(claim).name();
        Application application = state.applications().of(claim.session());
        if (owners.check(name, application, true) != null && runners.scheduleCount(name) == 1) {
            // Applications that ran one schedule together before version 3 may rely on each other for failover.
            owners.share(name);
        } else if (!dismissIfForeign(claim)
                && runners.rows.require(claim).schedule().equals(runners.scheduleInForce(name, jobs.require(name)))) {
            // The upgrade must not stop the application whose task has been running.
            owners.claim(name, application);
            runners.of(name).stream()
                    .filter(other -> other.session() != claim.session())
                    .forEach(this::dismissIfForeign);
        }
    }

    @Override
    protected void onOriginAnnounced(ClaimId claim) {
        long session = claim.session();
        owners.recordOrigin(
                runners.rows.require(claim).name(),
                state.applications().of(session),
                state.origins().of(session));
    }

    /** Returns whether the job has gained another owner since the runner joined. If so, ends it unless it has a run. */
    private boolean dismissIfForeign(ClaimId claim) {
        Runner runner = runners.rows.require(claim);
        boolean foreign = owners.check(runner.name(), state.applications().of(claim.session()), true) != null;
        if (foreign && !jobs.require(runner.name()).current().runner().equals(claim)) {
            endClaim(claim, false);
        }
        return foreign;
    }

    @Override
    protected boolean isHeld(ClaimId claim, long item, long token) {
        return runs.isHeld(claim, token);
    }

    @Override
    protected void onSuspicionChanged(ClaimId claim) {
        state.markChanged(claim);
    }

    @Override
    protected void onTimer(long token) {
        runs.onTimer(token);
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(jobs, runners.rows, runs.revoked, owners.rows, owners.origins);
    }

    @Override
    protected void reindex() {
        runners.reindex(this);
    }

    @Override
    protected Inventory inventory() {
        return new Inventory(
                Category.JOBS,
                () -> jobs.items((name, _, bytes) -> new Inventory.Item(name, 0, bytes, false)),
                (_, _) -> false);
    }
}
