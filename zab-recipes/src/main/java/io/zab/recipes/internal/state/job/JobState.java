package io.zab.recipes.internal.state.job;

import io.zab.Codec;
import io.zab.PeerId;
import io.zab.collect.PersistentMap;
import io.zab.recipes.internal.format.Application;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Origin;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.StartedOccurrences;
import io.zab.recipes.internal.format.StatusView;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.state.Inventory;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.job.JobStatus.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of jobs. It reads no clock and knows schedules only by their descriptions: runners compute the
 * times, and this part ensures that no occurrence starts twice and no runs overlap. A runner is a claim, and its run
 * ends with it. Jobs have a namespace of their own.
 *
 * <p>A revoked run stays in progress until its node reports its end, or a timer of 1.25 of that node's leases fires. As
 * with a revoked lock, the run is invalid by then.
 */
public final class JobState extends RecipeState<JobCommand> {
    static final int FAILURE_CHARS_MAX = FailureText.CHARS_MAX;
    private static final int SCHEDULES_MAX = 4;

    /** A client needs a second runner of a job only while that replaces the first. */
    private static final int RUNNERS_PER_CLIENT_MAX = 16;
    /** Covers the largest agenda, spans and runs, so that a job keeps running when the memory budget is used up. */
    private static final int JOB_BYTES = 2560;

    public record Runner(String name, String schedule) {}

    private final Table<String, JobRow> jobs =
            new Table<>(Codec.strings(), Codec.records(JobRow.class), JobState::charge, (name, row) -> name);
    private final Table<ClaimId, Runner> runners = new Table<>(
            ClaimId.CODEC, Codec.records(Runner.class), (claim, runner) -> charge(runner), (claim, row) -> row.name());
    /** The job of each revoked run, by the run's token, which is also the id of its timer. */
    private final Table<Long, String> revoked =
            new Table<>(Codec.longs(), Codec.strings(), (token, name) -> Charges.ofRow(name));

    private final JobOwners owners = new JobOwners();
    private final List<Table<?, ?>> tables = List.of(jobs, runners, revoked, owners.rows, owners.origins);
    /** The runners of each job that has any, by schedule. */
    private final Map<String, TreeMap<String, TreeSet<ClaimId>>> deployed = new HashMap<>();

    private final UnlaunchedRuns unlaunched;
    private @Nullable JobCommand timeCommand;

    public JobState(ReplicatedState state) {
        super(state, JobCommand.class);
        state.reserveFor(jobs);
        state.reserveFor(runners);
        unlaunched = new UnlaunchedRuns(state, this);
    }

    @Override
    public UnlaunchedRuns extension() {
        return unlaunched;
    }

    private static long charge(String name, JobRow job) {
        return JOB_BYTES
                + Charges.ofRow(name)
                + job.schedules().stream()
                        .mapToLong(schedule -> 2L * schedule.length())
                        .sum();
    }

    private static long charge(Runner runner) {
        return Charges.ofRow(runner.name()) + Charges.ofRow(runner.schedule());
    }

    // ---- Queries

    public @Nullable JobRow job(String name) {
        return jobs.get(name);
    }

    /** Returns all jobs. Later changes do not affect the result. */
    public PersistentMap<String, JobRow> jobs() {
        return jobs.rows();
    }

    /** Returns the number of jobs that have a runner. */
    public int deployedCount() {
        return deployed.size();
    }

    public @Nullable JobStatus status(String name) {
        return status(name, Namespace.NONE);
    }

    /** Returns the status of the job with this full name, as it is JobRow.named in the namespace. */
    public @Nullable JobStatus status(String name, Namespace namespace) {
        View.JobInfo info = info(name);
        return info == null ? null : StatusView.of(info, namespace);
    }

    @Override
    public View.Runner viewOf(ClaimId claim) {
        return JobViews.runner(this, claim, runners.require(claim).name());
    }

    public View.@Nullable JobInfo info(String name) {
        JobRow job = jobs.get(name);
        if (job == null) {
            return null;
        }
        SortedSet<PeerId> nodes = new TreeSet<>();
        runnersOf(name).forEach(runner -> nodes.add(state.sessions().peerOf(runner)));
        return new View.JobInfo(name, job, scheduleInForce(name), List.copyOf(nodes));
    }

    /**
     * Returns the newest schedule that has a runner. A schedule keeps its rank when its runners come and go, so an old
     * node that restarts during a deploy does not bring the old schedule back.
     */
    String scheduleInForce(String name) {
        JobRow job = jobs.require(name);
        TreeMap<String, TreeSet<ClaimId>> bySchedule = deployed.get(name);
        if (bySchedule == null) {
            return job.agenda().schedule();
        }
        return job.schedules().stream()
                .filter(bySchedule::containsKey)
                .findFirst()
                .orElse(bySchedule.firstKey());
    }

    /** Returns a runner's place among those with its schedule, from 0. Different jobs have different first runners. */
    int placeOf(ClaimId claim) {
        Runner runner = runners.require(claim);
        TreeSet<ClaimId> peers = Objects.requireNonNull(
                Objects.requireNonNull(deployed.get(runner.name())).get(runner.schedule()));
        return Math.floorMod(peers.headSet(claim).size() + runner.name().hashCode(), peers.size());
    }

    private List<ClaimId> runnersOf(String name) {
        TreeMap<String, TreeSet<ClaimId>> bySchedule = deployed.get(name);
        return bySchedule == null
                ? List.of()
                : bySchedule.values().stream().flatMap(TreeSet::stream).toList();
    }

    /** Returns whether the job's run in progress has this token. */
    boolean isInProgress(String name, long token) {
        JobRow job = jobs.get(name);
        return job != null && job.current().exists() && job.current().token() == token;
    }

    @Nullable
    Refusal checkOwner(String name, String schedule, Application claimant, @Nullable Origin origin) {
        Refusal refusal = owners.check(name, claimant, knowsSchedule(name, schedule));
        if (refusal == null || !ownerMayLapse(name, origin)) {
            return refusal;
        }
        return state.applications().hasSession(ownerOf(name))
                ? Refusal.conflict(refusal.message() + ", or stop its instances")
                : null;
    }

    boolean knowsSchedule(String name, String schedule) {
        JobRow job = jobs.get(name);
        return job != null && job.schedules().contains(schedule);
    }

    boolean ownerMayLapse(String name, @Nullable Origin ofClaimant) {
        return state.has(Feature.LAPSING_OWNERS) && owners.mayLapse(name, ofClaimant);
    }

    public Application ownerOf(String name) {
        return Objects.requireNonNullElse(owners.rows.get(name), Application.UNNAMED);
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

    /** Returns the last command about wall clocks, once. */
    @Nullable
    public JobCommand takeTimeCommand() {
        JobCommand command = timeCommand;
        timeCommand = null;
        return command;
    }

    // ---- Commands

    @Override
    protected Object apply(JobCommand command) {
        if (command instanceof JobCommand.Join join) {
            return join(join);
        } else if (command instanceof JobCommand.Plan plan) {
            return plan(plan);
        } else if (command instanceof JobCommand.Start start) {
            return start(start);
        } else if (command instanceof JobCommand.Finish finish) {
            return finish(finish);
        } else if (command instanceof JobCommand.Control control) {
            return control(control.name(), control.action());
        } else if (command instanceof JobCommand.Revoke revoke) {
            return revoke(revoke.name(), revoke.token());
        }
        timeCommand = command;
        return true;
    }

    private Object join(JobCommand.Join join) {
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
                : charge(runner) + charge(name, job) - (old == null ? 0 : charge(name, old));
        Refusal refusal = Checks.first(
                state.checkNewClaim(join.runner()),
                Checks.name("name", name),
                Checks.name("schedule's description", join.schedule()),
                checkOwner(name, join.schedule(), application, origin),
                checkRunnersOfClient(name),
                state.checkReserve(name, moreBytes));
        if (refusal != null) {
            return refusal;
        }
        if (owners.check(name, application, known) != null) {
            owners.remove(name); // The owner has lapsed.
        }
        owners.claim(name, application);
        owners.recordOrigin(name, application, origin);
        runners.put(join.runner(), runner);
        index(join.runner(), runner);
        put(name, job);
        return true;
    }

    /** Each change of a job sends a view to each of its runners. */
    private @Nullable Refusal checkRunnersOfClient(String name) {
        if (!Peers.isClient(state.proposer())) {
            return null;
        }
        long own = runnersOf(name).stream().filter(state::mayUse).count();
        return own < RUNNERS_PER_CLIENT_MAX
                ? null
                : Refusal.limit("this client has " + own + " runners of " + JobRow.named(name)
                        + ", which is the limit. Close some");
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

    /** Returns the runner if it may plan or start a run now; else null. */
    @Nullable
    Runner entitled(ClaimId claim, long revision) {
        Runner runner = runners.get(claim);
        if (runner == null
                || !state.sessions().belongsToProposer(claim.session())
                || !state.sessions().isEligible(claim)) {
            return null;
        }
        JobRow job = jobs.require(runner.name());
        return job.revision() == revision && runner.schedule().equals(scheduleInForce(runner.name())) ? runner : null;
    }

    private Object plan(JobCommand.Plan plan) {
        Refusal refusal = checkNext(plan.next());
        if (refusal != null) {
            return refusal;
        }
        Runner runner = entitled(plan.runner(), plan.revision());
        if (runner == null) {
            return false;
        }
        JobRow job = jobs.require(runner.name());
        put(runner.name(), job.withAgenda(state.zxid(), job.agenda().withNext(runner.schedule(), plan.next())));
        return true;
    }

    private Object start(JobCommand.Start start) {
        Refusal refusal = Checks.first(checkTime(start.time()), checkTime(start.occurrence()), checkNext(start.next()));
        if (refusal != null) {
            return refusal;
        }
        Runner runner = entitled(start.runner(), start.revision());
        if (runner == null) {
            return false;
        }
        JobRow job = jobs.require(runner.name());
        if (job.current().exists() || !mayStart(job, start)) {
            return false;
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
        put(runner.name(), new JobRow(state.zxid(), job.schedules(), agenda, started, run, job.past()));
        return true;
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

    private Object finish(JobCommand.Finish finish) {
        Refusal refusal = Checks.first(
                checkTime(finish.time()),
                Checks.range("the length of the failure", finish.failure().length(), 0, FAILURE_CHARS_MAX));
        if (refusal != null) {
            return refusal;
        }
        Runner runner = runners.get(finish.runner());
        if (runner == null
                || !state.sessions().belongsToProposer(finish.runner().session())
                || !isHeld(finish.runner(), 0, finish.token())) {
            return false;
        }
        endRun(runner.name(), finish.outcome(), finish.time(), finish.failure());
        dismissIfForeign(finish.runner());
        return true;
    }

    private boolean revoke(String name, long token) {
        if (!isInProgress(name, token)) {
            return false;
        }
        // A repeated command must not start the timer again.
        if (!isRevoked(token)) {
            revoked.put(token, name);
            state.timers().start(this, token, expiryNanos(name));
            runnersOf(name).forEach(state::markChanged);
        }
        return true;
    }

    @Override
    protected void onTimer(long token) {
        endUnreportedRun(revoked.require(token));
    }

    void endUnreportedRun(String name) {
        endRun(name, Outcome.INTERRUPTED, JobRow.NEVER, "");
    }

    /** Sets the run in progress without recording an outcome, and gives the job a new revision. */
    void setCurrent(String name, JobRow.Run run) {
        JobRow job = jobs.require(name);
        put(name, new JobRow(state.zxid(), job.schedules(), job.agenda(), job.started(), run, job.past()));
    }

    private void endRun(String name, Outcome outcome, long time, String failure) {
        JobRow job = jobs.require(name);
        if (revoked.remove(job.current().token()) != null) {
            state.timers().cancel(this, job.current().token());
        }
        JobRow.Past past = job.past().with(job.current(), outcome, time, failure);
        put(name, new JobRow(state.zxid(), job.schedules(), job.agenda(), job.started(), JobRow.Run.NONE, past));
    }

    private Object control(String name, JobCommand.Action action) {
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
                if (!deployed.containsKey(name)) {
                    return new Refusal(
                            Refusal.Cause.NOT_FOUND, "no node runs " + JobRow.named(name) + ". Deploy it first");
                }
                agenda = agenda.withTriggered(true);
            }
            case PAUSE, PAUSE_EXISTING -> agenda = agenda.withPaused(true);
            case RESUME -> agenda = agenda.paused() ? agenda.withPaused(false).withNext("", JobRow.NEVER) : agenda;
            case REMOVE -> {
                if (deployed.containsKey(name)) {
                    return new Refusal(
                            Refusal.Cause.IN_USE,
                            "a node still runs " + JobRow.named(name) + ". Close its runners first");
                }
                jobs.remove(name);
                owners.remove(name);
                unlaunched.forget(name, run -> true);
                return true;
            }
        }
        put(name, job.withAgenda(state.zxid(), agenda));
        return true;
    }

    static @Nullable Refusal checkTime(long time) {
        return Checks.range("the time", time, 0, JobRow.TIME_MAX);
    }

    private static @Nullable Refusal checkNext(long time) {
        return time == JobRow.NEVER ? null : checkTime(time);
    }

    private void put(String name, JobRow job) {
        jobs.put(name, job);
        runnersOf(name).forEach(state::markChanged);
    }

    // ---- Claims

    private void index(ClaimId claim, Runner runner) {
        deployed.computeIfAbsent(runner.name(), name -> new TreeMap<>())
                .computeIfAbsent(runner.schedule(), schedule -> new TreeSet<>())
                .add(claim);
        state.registerClaim(claim, this);
    }

    @Override
    protected void endClaim(ClaimId claim, boolean sessionEnded) {
        Runner runner = Objects.requireNonNull(runners.remove(claim));
        deployed.computeIfPresent(runner.name(), (name, bySchedule) -> {
            bySchedule.computeIfPresent(runner.schedule(), (schedule, claims) -> {
                claims.remove(claim);
                return claims.isEmpty() ? null : claims;
            });
            return bySchedule.isEmpty() ? null : bySchedule;
        });
        state.unregisterClaim(claim);
        JobRow.Run current = jobs.require(runner.name()).current();
        if (current.runner().equals(claim)) {
            unlaunched.onRunnerLost(runner.name(), current);
            endUnreportedRun(runner.name());
        } else {
            runnersOf(runner.name()).forEach(state::markChanged);
        }
    }

    @Override
    protected void onAnnounced(ClaimId claim) {
        String name = runners.require(claim).name();
        Application application = state.applications().of(claim.session());
        if (owners.check(name, application, true) != null
                && Objects.requireNonNull(deployed.get(name)).size() == 1) {
            // Applications that ran one schedule together before version 3 may rely on each other for failover.
            owners.share(name);
        } else if (!dismissIfForeign(claim) && runners.require(claim).schedule().equals(scheduleInForce(name))) {
            // The upgrade must not stop the application whose task has been running.
            owners.claim(name, application);
            runnersOf(name).stream()
                    .filter(other -> other.session() != claim.session())
                    .forEach(this::dismissIfForeign);
        }
    }

    @Override
    protected void onOriginAnnounced(ClaimId claim) {
        long session = claim.session();
        owners.recordOrigin(
                runners.require(claim).name(),
                state.applications().of(session),
                state.origins().of(session));
    }

    /** Returns whether the job has gained another owner since the runner joined. If so, ends it unless it has a run. */
    private boolean dismissIfForeign(ClaimId claim) {
        Runner runner = runners.require(claim);
        boolean foreign = owners.check(runner.name(), state.applications().of(claim.session()), true) != null;
        if (foreign && !jobs.require(runner.name()).current().runner().equals(claim)) {
            endClaim(claim, false);
        }
        return foreign;
    }

    @Override
    protected boolean isHeld(ClaimId claim, long item, long token) {
        JobRow.Run run = jobs.require(runners.require(claim).name()).current();
        return run.runner().equals(claim) && run.token() == token;
    }

    @Override
    protected void onSuspicionChanged(ClaimId claim) {
        state.markChanged(claim);
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return tables;
    }

    @Override
    protected void reindex() {
        deployed.clear();
        runners.rows().forEach(row -> index(row.key(), row.value()));
    }

    @Override
    protected Inventory inventory() {
        return new Inventory(
                Category.JOBS,
                () -> jobs.items((name, job, bytes) -> new Inventory.Item(name, 0, bytes, false)),
                (name, id) -> false);
    }
}
