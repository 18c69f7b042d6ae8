package io.zab.recipes.internal.process.job;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.MountHost;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Session;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.JobCommand;
import io.zab.recipes.internal.format.command.JobCommand.Cause;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.UnlaunchedRunCommand;
import io.zab.recipes.internal.process.BackgroundWork;
import io.zab.recipes.internal.process.Claim;
import io.zab.recipes.internal.process.Outbox;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.Scheduler;
import io.zab.recipes.internal.process.Scope;
import io.zab.recipes.internal.process.SharedResult;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRunner;
import io.zab.recipes.job.JobStatus.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One runner of a job. It takes one step at a time, and {@link #advance} chooses the next from the replicated state. It
 * also learns from that state that it has won a run, so a lost result cannot hide one. Unless a method says otherwise,
 * it runs under the monitor.
 */
public final class LocalRunner extends Claim implements JobRunner, BackgroundWork {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SLOW_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Bounds the threads that tasks which never return can use up. */
    private static final int ABANDONED_MAX = 8;

    private static final long SLEEP_MAX_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** The runner's standing in the cluster. It may join or lose its session in any {@link Mode}. */
    private enum Membership {
        /** It has not joined yet, or must join again because it lost its session or was replaced. */
        ABSENT,
        /** Its claim is in the replicated state, so it can win runs. */
        JOINED,
        /** It has withdrawn its claim after a stop, and never joins again. */
        LEFT
    }

    /** How far a stop has come. It only moves forward. */
    private enum Mode {
        /** The runner competes for runs. */
        SERVING,
        /** It proposes no further start, and leaves when its run has ended and the outcome is recorded. */
        STOPPING,
        /** The stop timeout has passed, so a run that ends now is recorded as interrupted. */
        OVERDUE
    }

    /** The operation in flight, which must end before the next one begins. */
    private enum Step {
        NONE,
        JOINING,
        CONSULTING_SCHEDULE,
        PROPOSING
    }

    final String name;
    final String schedule;
    final Object task;
    final JobOptions options;

    private final Jobs jobs;
    private final Scope scope;
    private final Occurrences occurrences;
    private final RunSupervisor supervisor;
    private final Turn turn = new Turn();
    private final SharedResult<Void> stopped;
    private final long initialDelayEnd;
    private Membership membership = Membership.ABSENT;
    private Mode mode = Mode.SERVING;
    private Step step = Step.NONE;
    private Scheduler.@Nullable Alarm alarm;
    private Scheduler.@Nullable Alarm stopAlarm;
    private @Nullable String refusal;
    private long notBefore;
    private long replanNotBefore;
    /** The job's revision whose next occurrence this runner has confirmed. */
    private long confirmed = -1;
    /** The time of that confirmation. If the clocks are set back before it, an earlier occurrence may be next. */
    private long confirmedAt;
    /** The number of outcomes that have been sent but not recorded. */
    private int finishing;

    LocalRunner(
            Jobs jobs,
            Scope scope,
            String name,
            String schedule,
            Occurrences occurrences,
            JobOptions options,
            TaskStarter starter) {
        super(jobs.process);
        this.jobs = jobs;
        this.scope = scope;
        this.name = name;
        this.schedule = schedule;
        this.occurrences = occurrences;
        this.options = options;
        this.supervisor = new RunSupervisor(jobs, name, options, starter, this::onRunEnd, this::advance);
        this.stopped = new SharedResult<>(process);
        this.task = starter.task();
        this.initialDelayEnd =
                process.scheduler().now() + options.initialDelay().toNanos();
    }

    boolean isServing() {
        return mode == Mode.SERVING;
    }

    /** Returns whether the cluster is about to learn of this runner. */
    boolean isJoining() {
        return membership == Membership.ABSENT && mode == Mode.SERVING && !isReplaced();
    }

    private boolean isReplaced() {
        return jobs.successorsOf(this).findAny().isPresent();
    }

    /** Returns the conflict with the job's owner that keeps this runner out, or null. */
    @Nullable
    Refusal conflict() {
        return !isServing()
                ? null
                : jobs.foreignOwner(this).map(View.ForeignOwner::refusal).orElse(null);
    }

    @Override
    public @Nullable String refusal() {
        return isServing() ? refusal : null;
    }

    /** Takes the next step, if one is due. It may be called at any time. */
    void advance() {
        if (alarm != null) {
            alarm.cancel();
            alarm = null;
        }
        if (mode != Mode.SERVING) {
            leaveIfIdle();
        } else if (step == Step.NONE && supervisor.isIdle()) {
            long wait = notBefore - process.scheduler().now();
            if (wait > 0) {
                alarm = process.scheduler().after(wait, this::advance);
            } else if (isReplaced()) {
                standBy();
            } else if (membership != Membership.JOINED) {
                join();
            } else {
                followAgenda();
            }
        }
        if (step == Step.NONE && supervisor.isIdle()) {
            jobs.slots.release(this);
        }
    }

    /** Gives up the claim once a successor has one, because it could keep this runner's schedule in force. */
    private void standBy() {
        if (membership == Membership.JOINED
                && finishing == 0
                && jobs.successorsOf(this).anyMatch(newer -> newer.membership == Membership.JOINED)) {
            membership = Membership.ABSENT;
            supervisor.onClaimEnd("its runner was replaced");
            process.claims().withdraw(this, Outbox.Waiter.NONE);
        }
        alarm = process.scheduler()
                .after(membership == Membership.JOINED ? RETRY_NANOS : SLOW_RETRY_NANOS, this::advance);
    }

    private void endStep(long pauseNanos) {
        step = Step.NONE;
        notBefore = process.scheduler().now() + pauseNanos;
        jobs.slots.releaseIf(supervisor.isIdle(), this);
        advance();
    }

    // ---- Joining

    private void join() {
        if (!jobs.slots.acquire(this)) {
            return;
        }
        Refusal conflict = jobs.checkJoin(this);
        stopIfNodeClosed();
        if (mode != Mode.SERVING) {
            endStep(0);
        } else if (conflict != null) {
            jobs.warnOfDelay(this, conflict.toException());
            endStep(SLOW_RETRY_NANOS);
        } else {
            step = Step.JOINING;
            process.claims().add(this);
        }
    }

    @Override
    protected byte[] command(ClaimId claim) {
        return Records.encode(new JobCommand.Join(claim, name, schedule));
    }

    @Override
    protected void refresh() {
        if (membership != Membership.JOINED) {
            membership = Membership.JOINED;
            refusal = null;
            jobs.onJoined(this);
        }
        jobs.clock.start();
        supervisor.follow((View.Runner) process.views().claim(claimId()), lease());
        if (step == Step.JOINING) {
            endStep(0);
        } else {
            advance();
        }
    }

    @Override
    protected void onMissing() {
        process.claims().forget(this);
        fail(new SessionLostException("The cluster has ended this node's session"));
    }

    @Override
    protected void fail(Throwable failure) {
        if (membership == Membership.JOINED) {
            membership = Membership.ABSENT;
        }
        stopIfNodeClosed();
        supervisor.onClaimEnd(process.isClosed() ? "the node has closed or stopped" : "the node has lost its session");
        if (failure instanceof IllegalArgumentException) {
            refusal = "a job cannot run. " + failure.getMessage();
        }
        if (mode == Mode.SERVING && !(failure instanceof SessionLostException)) {
            jobs.warnOfDelay(this, failure);
        }
        if (step == Step.JOINING) {
            endStep(SLOW_RETRY_NANOS);
        } else {
            // The other claims of the session have yet to fail.
            notBefore = process.scheduler().now() + RETRY_NANOS;
            advance();
        }
    }

    private boolean isUnchanged(JobRow job) {
        return process.views().claim(claimId()) instanceof View.Runner view
                && view.job().revision() == job.revision();
    }

    // ---- Starting runs

    private void followAgenda() {
        if (!(process.views().claim(claimId()) instanceof View.Runner view)) {
            return; // The claim is about to fail.
        }
        JobRow job = view.job();
        Session session = process.views().session(claimId().session());
        if (job.current().exists()
                || !jobs.clock.isKnown()
                || session == null
                || session.isSuspected()
                || !schedule.equals(view.scheduleInForce())) {
            turn.withdraw();
            return;
        }
        turn.follow(view, process.scheduler().now());
        int abandoned = supervisor.abandonedTasks();
        if (abandoned >= ABANDONED_MAX) {
            jobs.warnOfDelay(
                    name, abandoned + " of its tasks ignore their interrupts. Restart this process to end them");
            return;
        }
        JobRow.Agenda agenda = job.agenda();
        long now = jobs.clock.now();
        long initialWait = initialDelayEnd - process.scheduler().now();
        JobRow.Run last = job.past().run();
        JobRow.Run givenBack = view.givenBack().orElse(null);
        if (turn.isAwaited(process.scheduler().now())) {
            alarm = process.scheduler().at(turn.beginsAt(), this::advance);
        } else if (initialWait > 0 && !agenda.triggered()) {
            alarm = process.scheduler().after(initialWait, this::advance);
        } else if (!agenda.paused()
                && job.past().outcome() == Outcome.INTERRUPTED
                && last.attempt() <= options.retriesAfterCrash()
                && (givenBack == null || !givenBack.hasSameOccurrence(last))
                && !occurrences.isTooLate(last.occurrence(), now)) {
            startExtraRun(job, Cause.RETRY, now);
        } else if (givenBack != null) {
            consultSchedule(job, () -> occurrences.skips(givenBack, now), skip -> reclaim(job, givenBack, now, skip));
        } else if (agenda.triggered()) {
            startExtraRun(job, Cause.TRIGGER, now);
        } else if (!agenda.paused()) {
            long wait = Math.min(SLEEP_MAX_MILLIS, agenda.next() - now) + turn.delayMillis();
            if (wait > 0 && confirmed == job.revision() && confirmedAt <= now && schedule.equals(agenda.schedule())) {
                alarm = process.scheduler().after(TimeUnit.MILLISECONDS.toNanos(wait), this::advance);
            } else {
                consultSchedule(job, () -> occurrences.decide(job, now), decision -> onDecision(job, now, decision));
            }
        }
    }

    private void reclaim(JobRow job, JobRow.Run run, long now, boolean skip) {
        UnlaunchedRunCommand reclaim =
                new UnlaunchedRunCommand.Reclaim(claimId(), job.revision(), run.token(), now, skip);
        propose(Records.encode(reclaim), job);
    }

    private void startExtraRun(JobRow job, Cause cause, long now) {
        if (jobs.slots.acquire(this)) {
            propose(new JobCommand.Start(claimId(), job.revision(), cause, now, 0, 0), job);
        }
    }

    /** Decides without the monitor, and acts on the decision unless the job or this runner has changed meanwhile. */
    private <D> void consultSchedule(JobRow job, Supplier<D> decide, Consumer<D> act) {
        if (!jobs.slots.acquire(this)) {
            return;
        }
        step = Step.CONSULTING_SCHEDULE;
        process.host().dispatch(() -> {
            D decision;
            try {
                decision = decide.get();
            } catch (Throwable t) {
                String problem = "its schedule failed with " + FailureText.of(t);
                process.runLocked(() -> {
                    jobs.warnOfDelay(name, problem);
                    endStep(SLOW_RETRY_NANOS);
                });
                return;
            }
            process.runLocked(() -> {
                if (mode != Mode.SERVING || membership != Membership.JOINED || !isUnchanged(job)) {
                    endStep(0);
                } else {
                    act.accept(decision);
                }
            });
        });
    }

    private void onDecision(JobRow job, long decidedAt, Occurrences.Decision decision) {
        JobRow.Agenda agenda = job.agenda();
        boolean planned = schedule.equals(agenda.schedule());
        long steady = process.scheduler().now();
        if (decision.start() != JobRow.NEVER) {
            long now = Math.max(decidedAt, jobs.clock.now());
            if (occurrences.isTooLate(decision.start(), now)) {
                endStep(0);
                return;
            }
            propose(
                    new JobCommand.Start(
                            claimId(), job.revision(), Cause.SCHEDULE, now, decision.start(), decision.next()),
                    job);
        } else if (planned && decision.next() == agenda.next()) {
            confirmed = job.revision();
            confirmedAt = decidedAt;
            endStep(0);
        } else if (planned
                && agenda.next() != JobRow.NEVER
                && decision.next() < agenda.next()
                && steady < replanNotBefore) {
            // Two nodes with different times would otherwise correct each other without a pause.
            jobs.clock.remeasureSoon();
            endStep(replanNotBefore - steady);
        } else {
            replanNotBefore = turn.request(steady) ? steady + SLOW_RETRY_NANOS : replanNotBefore;
            propose(new JobCommand.Plan(claimId(), job.revision(), decision.next()), job);
        }
    }

    private void propose(JobCommand command, JobRow basis) {
        propose(Records.encode(command), basis);
    }

    private void propose(byte[] record, JobRow basis) {
        if (!turn.request(process.scheduler().now())) {
            endStep(0);
            return;
        }
        step = Step.PROPOSING;
        supervisor.setStarting(claimId());
        process.host().propose(record, MountHost.Lane.PRIORITY, RecipeHost.NEVER, (_, failure) -> {
            if (failure == null) {
                supervisor.setStarting(ClaimId.NONE);
            }
            endStep(membership == Membership.JOINED && !isUnchanged(basis) ? 0 : RETRY_NANOS);
        });
    }

    // ---- Recording outcomes

    private void onRunEnd(ActiveRun run, @Nullable Outcome ofTask, String failure) {
        if (ofTask == null) {
            run.hold().lose();
            notBefore = process.scheduler().now() + SLOW_RETRY_NANOS;
            supervisor.giveBack(run.row().runner(), run.token(), run.token(), awaitRecording());
        } else if (membership == Membership.JOINED && run.lease().isValid()) {
            run.hold().invalidate();
            Outcome outcome = mode == Mode.OVERDUE ? Outcome.INTERRUPTED : ofTask;
            JobCommand finish = new JobCommand.Finish(
                    claimId(), run.token(), jobs.clock.now(), outcome, outcome == Outcome.FAILED ? failure : "");
            process.outbox().send(Records.encode(finish), awaitRecording());
        } else {
            run.hold().lose();
            // The run is invalid, so the next run need not wait for the old session to expire.
            process.claims().withdraw(run.row().runner(), Outbox.Waiter.NONE);
        }
        jobs.slots.releaseIf(step == Step.NONE, this);
        advance();
    }

    private Outbox.Waiter awaitRecording() {
        finishing++;
        return _ -> {
            finishing--;
            advance();
        };
    }

    // ---- Stopping

    /** Any thread. */
    @Override
    public CompletableFuture<Void> stop() {
        process.runLocked(this::beginStop);
        return stopped.subscribe();
    }

    /** Any thread, without the monitor. */
    @Override
    public void close() {
        CompletableFuture<Void> done = stop();
        if (supervisor.isCallersTask()) {
            return;
        }
        try {
            done.get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("Stopping a runner cannot fail", e);
        }
    }

    private void stopIfNodeClosed() {
        if (mode == Mode.SERVING && process.isClosed()) {
            mode = Mode.STOPPING;
        }
    }

    private void beginStop() {
        if (mode == Mode.SERVING || (stopAlarm == null && !process.isClosed())) {
            stopWithin(options.stopTimeout());
        }
    }

    @Override
    public Runnable beginStop(@Nullable Duration timeout) {
        if (timeout == null) {
            beginStop();
        } else {
            stopWithin(timeout);
        }
        return this::close;
    }

    @Override
    public Runnable beginDrain() {
        if (mode == Mode.SERVING) {
            mode = Mode.STOPPING;
            advance();
        }
        return BackgroundWork.waitFor(stopped.subscribe(), options.stopTimeout());
    }

    /** Begins to stop, or replaces the timeout of a stop that has begun. */
    public void stopWithin(Duration timeout) {
        if (mode == Mode.OVERDUE) {
            return;
        }
        mode = Mode.STOPPING;
        jobs.checkDeferredSoon(name);
        if (stopAlarm != null) {
            stopAlarm.cancel();
        }
        stopAlarm = process.scheduler().after(timeout.toNanos(), () -> {
            mode = Mode.OVERDUE;
            stopAlarm = process.scheduler().after(RunSupervisor.GIVE_UP_NANOS, this::giveUpWaiting);
            supervisor.interrupt("it did not finish within the stop timeout of " + timeout);
            advance();
        });
        advance();
    }

    private void giveUpWaiting() {
        if (!supervisor.isIdle()) {
            LOG.warn(
                    "The task of {} ignores its interrupt. No other run starts until it returns or its run is released",
                    JobRow.named(name));
        }
        stopped.complete(null);
    }

    /** No alarm fires after the node has closed, so nothing would end a wait for the task. */
    void onNodeClosed() {
        beginStop();
        stopped.complete(null);
    }

    private void leaveIfIdle() {
        if (membership == Membership.LEFT || !supervisor.isIdle() || finishing > 0) {
            return;
        }
        if (step == Step.PROPOSING && membership == Membership.JOINED && mode != Mode.OVERDUE) {
            // A start that is in flight may win. If it wins after this wait, the run is given back.
            alarm = process.outbox().afterBriefWait(() -> endStep(0));
            return;
        }
        membership = Membership.LEFT;
        supervisor.onClaimEnd("its runner has stopped");
        jobs.remove(this);
        process.claims().withdraw(this, process.outbox().briefly(_ -> {
            if (stopAlarm != null) {
                stopAlarm.cancel();
            }
            stopped.complete(null);
        }));
    }

    @Override
    public boolean hasOwnTimeout() {
        return options.hasStopTimeout();
    }

    @Override
    public Scope scope() {
        return scope;
    }
}
