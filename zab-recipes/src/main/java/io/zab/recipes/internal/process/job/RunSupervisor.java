package io.zab.recipes.internal.process.job;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.MountHost;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.FailureText;
import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.format.Peers;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.UnlaunchedRunCommand;
import io.zab.recipes.internal.process.IgnoredInterrupts;
import io.zab.recipes.internal.process.Lease;
import io.zab.recipes.internal.process.Outbox;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.Scheduler;
import io.zab.recipes.internal.process.SessionHold;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobStatus.Outcome;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Executes the runs that one runner wins. It revokes a run at its maximum run time or after a forced release, and
 * abandons a task that then ignores its interrupt. Unless a method says otherwise, it runs under the monitor.
 */
final class RunSupervisor {
    /** How long an interrupted task has to return. */
    static final long GIVE_UP_NANOS = TimeUnit.SECONDS.toNanos(1);

    interface EndListener {
        /**
         * Called once per run, when its task has returned or was abandoned.
         *
         * @param outcome null if the run is to be given back
         * @param failure empty if the task threw nothing
         */
        void onRunEnd(ActiveRun run, @Nullable Outcome outcome, String failure);
    }

    private final RecipeProcess process;
    private final VoterClock clock;
    private final String name;
    private final JobOptions options;
    private final TaskStarter starter;
    private final EndListener listener;
    private final Runnable onAbandonedTaskEnd;
    private @Nullable ActiveRun active;
    /** Revokes the active run at its deadline, and then ends the wait for its task. */
    private Scheduler.@Nullable Alarm alarm;

    private ClaimId starting = ClaimId.NONE;
    private JobRow.Run watched = JobRow.Run.NONE;
    private long deadline;
    private boolean revoked;
    private long lastToken;
    private int abandonedTasks;

    RunSupervisor(
            Jobs jobs,
            String name,
            JobOptions options,
            TaskStarter starter,
            EndListener listener,
            Runnable onAbandonedTaskEnd) {
        this.process = jobs.process;
        this.clock = jobs.clock;
        this.name = name;
        this.options = options;
        this.starter = starter;
        this.listener = listener;
        this.onAbandonedTaskEnd = onAbandonedTaskEnd;
    }

    boolean isIdle() {
        return active == null;
    }

    /** Returns the number of tasks that are still executing although their runs have ended. */
    int abandonedTasks() {
        return abandonedTasks;
    }

    /** Any thread. */
    boolean isCallersTask() {
        return starter.isCallersTask();
    }

    /** Begins the job's current run if this runner has just won it, and revokes a run that was released by force. */
    void follow(View.Runner view, Lease lease) {
        JobRow job = view.job();
        ClaimId runner = view.claim();
        if (watched.exists() && watched.equals(job.past().run()) && job.past().endedAt() == JobRow.NEVER) {
            LOG.warn(
                    "The run of {} with token {} is recorded as interrupted: peer {} stopped or was cut off",
                    JobRow.named(name),
                    watched.token(),
                    Peers.label(watched.peer()));
        }
        JobRow.Run current = job.current();
        watched = current;
        if (current.runner().equals(runner) && current.token() != lastToken) {
            begin(current, lease, view.revoked());
        }
        // A snapshot may have skipped from before the revocation to after the run's end.
        if (active != null && (active.token() != current.token() || view.revoked())) {
            revokeRun(active, "it was released by force");
        }
    }

    /** Notes a proposed start whose result is open, or with {@link ClaimId#NONE} that this node has applied it. */
    void setStarting(ClaimId runner) {
        starting = runner;
    }

    /** The runner no longer follows its claim. Its last start may still win, or have won unseen. */
    void onClaimEnd(String because) {
        if (!starting.isNone()) {
            giveBack(starting, lastToken + 1, Long.MAX_VALUE, Outbox.Waiter.NONE);
        }
        starting = ClaimId.NONE;
        if (active != null) {
            active.hold().lose();
            interrupt(because);
        }
    }

    void giveBack(ClaimId runner, long fromToken, long toToken, Outbox.Waiter waiter) {
        byte[] record = Records.encode(new UnlaunchedRunCommand.GiveBack(name, runner, fromToken, toToken));
        if (process.isClosed()) {
            // The outbox has stopped, but a closing node still accepts proposals.
            process.host()
                    .propose(record, MountHost.Lane.PRIORITY, process.settings().lease(), (_, _) -> {});
            waiter.done(null);
        } else {
            process.outbox().send(record, waiter);
        }
    }

    /** Interrupts the active run's task, without invalidating the run. */
    void interrupt(String because) {
        if (active != null) {
            LOG.warn("Interrupting {} with token {}: {}", active, active.token(), because);
            starter.interrupt();
            Thread thread = starter.thread();
            if (thread != null) {
                process.runLocked(() -> IgnoredInterrupts.watch(process, JobRow.named(name), thread, thread::isAlive));
            }
        }
    }

    private void begin(JobRow.Run row, Lease lease, boolean revokedAlready) {
        lastToken = row.token();
        SessionHold hold = new SessionHold(process, lease, row.runner(), 0, row.token(), waiter -> waiter.done(null));
        ActiveRun run = new ActiveRun(name, row, lease, hold);
        active = run;
        revoked = false;
        deadline = Long.MAX_VALUE;
        options.maxRunTime().ifPresent(limit -> {
            deadline = process.scheduler().now() + limit.toNanos();
            hold.expireAfter(limit);
            alarm = process.scheduler()
                    .at(deadline, () -> revokeRun(run, "it reached its maximum run time of " + limit));
        });
        if (revokedAlready || isOverdue(row)) {
            hold.lose();
        }
        process.beginManagedTask();
        starter.launch(run, thrown -> {
            try {
                onTaskEnd(run, thrown);
            } catch (OutOfMemoryError e) {
                process.host().fail(e); // Otherwise the run might never end.
            }
        });
    }

    /** A session outlasts a backlog, so a claim may be applied long after {@code startWithin} was checked. */
    private boolean isOverdue(JobRow.Run row) {
        return !row.triggered()
                && options.startWithin()
                        .filter(limit -> clock.now() - row.occurrence() > limit.toMillis()
                                && clock.now() - row.startedAt()
                                        > process.settings().lease().toMillis())
                        .isPresent();
    }

    /** Invalidates the active run, and ends it when its task returns or a second later. */
    private void revokeRun(ActiveRun run, String because) {
        if (revoked) {
            return;
        }
        revoked = true;
        run.hold().lose();
        cancelAlarm();
        alarm = process.scheduler().after(GIVE_UP_NANOS, () -> {
            LOG.warn("The task ignores its interrupt in {}. The job continues without it", run);
            abandonedTasks++;
            end(run, "", true);
        });
        interrupt(because);
    }

    private void cancelAlarm() {
        if (alarm != null) {
            alarm.cancel();
            alarm = null;
        }
    }

    /** Any thread. The exception's methods are the application's code, so they run without the monitor. */
    private void onTaskEnd(ActiveRun run, @Nullable Throwable thrown) {
        String failure = thrown == null ? "" : FailureText.of(thrown);
        boolean launched = !(thrown instanceof TaskStarter.NotLaunchedException);
        try {
            if (thrown != null && !launched) {
                LOG.warn("This node did not launch {}: {}", run, thrown.getMessage());
            } else if (thrown != null && !(thrown instanceof InterruptedException && !run.isValid())) {
                LOG.warn("The task threw an exception in {}. Later occurrences run as usual", run, thrown);
            }
        } finally {
            process.runLocked(() -> {
                if (run.equals(active)) {
                    end(run, failure, launched);
                } else {
                    abandonedTasks--;
                    onAbandonedTaskEnd.run();
                }
            });
        }
    }

    private void end(ActiveRun run, String failure, boolean launched) {
        active = null;
        cancelAlarm();
        process.endManagedTask();
        Outcome outcome = failure.isEmpty() ? Outcome.SUCCEEDED : Outcome.FAILED;
        if (revoked || process.scheduler().now() >= deadline) {
            run.hold().lose();
            outcome = Outcome.INTERRUPTED;
        }
        listener.onRunEnd(run, launched ? outcome : null, failure);
    }
}
