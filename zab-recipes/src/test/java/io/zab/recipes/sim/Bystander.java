package io.zab.recipes.sim;

import static io.zab.recipes.sim.LoadRun.MILLISECOND;
import static io.zab.recipes.sim.LoadRun.SECOND;

import io.zab.recipes.Hold;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.job.TaskStarter;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.Schedule;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A healthy process that holds a lock, runs a job every second and asks for a free lock. It must not suffer (rule L10). */
final class Bystander {
    private static final long JOB_GAP_NANOS = 4 * SECOND;
    private static final long GRANT_NANOS = 3 * SECOND;

    final Engine zab;

    private final LoadRun run;
    private final CompletableFuture<Hold> hold;
    private CompletableFuture<Hold> probe;
    private long probedAt;
    private long ranAt;
    private long queuedUntil;
    private boolean expectsWrites = true;

    Bystander(LoadRun run, Engine zab) {
        this.run = run;
        this.zab = zab;
        ranAt = run.now();
        hold = zab.lock("held").acquire();
        probe();
        startJob(run, zab, "tick", Duration.ofSeconds(1), () -> ranAt = run.now());
        run.every(250 * MILLISECOND, this::check);
    }

    /** Starts a job whose task returns at once. */
    static void startJob(LoadRun run, Engine zab, String name, Duration period, Runnable task) {
        zab.job(name, Schedule.every(period), JobOptions.defaults()).launchWith(new TaskStarter() {
            @Override
            public void launch(JobRun started, Consumer<Throwable> onEnd) {
                task.run();
                run.after(1, () -> onEnd.accept(null));
            }

            @Override
            public void interrupt() {}
        });
    }

    /** Lets its requests wait this long behind its own node's writes, and two seconds for their turn. None may fail. */
    void queuesFor(long nanos) {
        queuedUntil = run.now() + nanos + 2 * SECOND;
    }

    /** Checks only the hold from now on, because writes are slow or lack a quorum. */
    void expectNoWrites() {
        expectsWrites = false;
    }

    private void probe() {
        probedAt = run.now();
        probe = zab.lock("free").acquire();
    }

    private static boolean isLost(CompletableFuture<Hold> request) {
        return request.isCompletedExceptionally()
                || (request.isDone() && !request.join().isValid());
    }

    private void check() {
        run.check(!isLost(hold), "KeepsItsHold", "the bystander lost its lock");
        if (expectsWrites) {
            boolean queued = run.now() < queuedUntil;
            run.check(
                    queued || run.now() - ranAt < JOB_GAP_NANOS,
                    "RunsItsJob",
                    "the bystander's job did not run for 4 s");
            run.check(
                    !probe.isCompletedExceptionally()
                            && (probe.isDone() || queued || run.now() - probedAt < GRANT_NANOS),
                    "GetsAFreeLock",
                    "the bystander did not get a free lock within 3 s");
            if (probe.isDone()) {
                if (!isLost(probe)) {
                    var _ = probe.join().release();
                }
                probe();
            }
        }
    }
}
