package io.zab.recipes.sim;

import io.zab.recipes.internal.format.JobRow;
import io.zab.recipes.internal.process.job.LocalRunner;
import io.zab.recipes.internal.process.job.TaskStarter;
import io.zab.recipes.job.JobControl;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.JobRun;
import io.zab.recipes.job.JobStatus;
import io.zab.recipes.job.Schedule;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs one job with two schedules, and triggers, pauses, releases and redeploys it while wall clocks jump. In half of the runs
 * only a fixed minority of the clocks goes wrong.
 */
final class JobWorkload implements RecipeWorkload {
    private static final String NAME = "job";
    /** More than monotonic clocks drift apart in a run, and less than any jump. */
    private static final long SLACK_MILLIS = Duration.ofMinutes(30).toMillis();

    private static final int FAILED_LAUNCH_EVERY = 4;

    private record Attempt(long occurrence, int number) {}

    private final RecipeRun run;
    private final boolean majorityIsRight;
    private final int firstWrongPeer;
    private final long jumpMillis;
    private final long periodMillis;
    private final JobOptions options;
    private final Map<SimNode, LocalRunner> runners = new LinkedHashMap<>();
    private final Set<Attempt> started = new HashSet<>();
    private final Map<SimNode, JobRun> lastRuns = new HashMap<>();
    private final JobProgress progress;
    private int hangsLeft;
    private int launches;
    private long highestToken;
    private long claimedToken;
    private boolean settling;
    /** The token of the first run at the true time after the faults; 0 until then. */
    private long onTimeToken;

    JobWorkload(RecipeRun run) {
        this.run = run;
        majorityIsRight = run.oneIn(2);
        firstWrongPeer = run.random.nextInt(run.peers());
        jumpMillis = Duration.ofDays(run.oneIn(2) ? 1 : 365).toMillis();
        periodMillis = Math.max(1, run.leaseNanos() / 1_000_000 / run.random.nextInt(2, 8));
        JobOptions unlimited = JobOptions.defaults()
                .catchUp(run.random.nextInt(1, 4))
                .retriesAfterCrash(run.random.nextInt(2))
                .stopTimeout(Duration.ofNanos(run.upToLeases(2)));
        options = run.oneIn(3)
                ? unlimited
                : unlimited.maxRunTime(Duration.ofSeconds(1).plusNanos(run.upToLeases(1)));
        hangsLeft = options.maxRunTime().isPresent() ? 2 : 0;
        progress = new JobProgress(run, periodMillis, options.catchUp());
    }

    @Override
    public void act(SimNode node) {
        JobControl job = node.zab().jobControl(NAME);
        if (!runners.containsKey(node)) {
            deploy(node);
            return;
        }
        switch (run.random.nextInt(14)) {
            case 0 -> undeploy(node);
            case 1 -> run.expect(node, job.trigger(), _ -> {});
            case 2 -> run.expect(node, job.pause(), _ -> {});
            case 3, 4, 5, 6 -> run.expect(node, job.resume(), _ -> {});
            case 7, 8 -> forceRelease(node, job);
            default -> setClock(node);
        }
    }

    private void forceRelease(SimNode node, JobControl job) {
        long token = claimedToken;
        run.expect(node, job.forceRelease(token), ended -> {
            if (ended) {
                run.count(Activity.RELEASED_JOB_RUNS);
                lastRuns.forEach((owner, last) -> run.check(
                        last.token() != token || !owner.isAlive() || !last.isValid() || !run.clocksAreSound(),
                        "RevokedIsInvalid",
                        "%s is valid after its forced release",
                        last));
            }
        });
    }

    private void setClock(SimNode node) {
        if (!majorityIsRight || (node.id() + firstWrongPeer) % run.peers() < (run.peers() - 1) / 2) {
            long error = run.pick(List.of(0L, -3 * periodMillis, jumpMillis, -jumpMillis));
            run.wallClocks.setError(node.id(), error);
            run.count(Activity.WALL_CLOCK_JUMPS);
            run.note(node.id(), "sets", "its wall clock to an error of " + error + " ms");
        }
    }

    private void deploy(SimNode node) {
        Schedule schedule = Schedule.every(Duration.ofMillis(periodMillis * run.random.nextInt(1, 3)));
        runners.put(node, node.zab().job(NAME, schedule, options).launchWith(new Tasks(node)));
    }

    private void undeploy(SimNode node) {
        run.expect(node, runners.remove(node).stop(), _ -> {});
    }

    /** Tasks take a random time, and ignore every other interrupt. With a maximum run time, a few never return. */
    private final class Tasks implements TaskStarter {
        private final SimNode node;
        private Runnable end;

        Tasks(SimNode node) {
            this.node = node;
        }

        @Override
        public void launch(JobRun started, Consumer<Throwable> onEnd) {
            end = () -> {};
            // Faults alone seldom invalidate a run between its claim and its launch.
            if (run.isLoaded() && ++launches % FAILED_LAUNCH_EVERY == 0) {
                node.after(0, () -> onEnd.accept(new NotLaunchedException("no thread could be started")));
                return;
            }
            // The task's thread may be scheduled late.
            node.after(run.isLoaded() && run.oneIn(4) ? run.upToLeases(0.2) : 0, () -> {
                if (started.isValid()) {
                    perform(started, onEnd);
                } else {
                    onEnd.accept(new NotLaunchedException("the run was no longer valid"));
                }
            });
        }

        private void perform(JobRun started, Consumer<Throwable> onEnd) {
            progress.onLaunch(started.token());
            run.guarded(() -> onStart(node, started));
            if (hangsLeft > 0 && run.isLoaded() && run.oneIn(4)) {
                hangsLeft--;
                run.count(Activity.HUNG_JOB_RUNS);
                return;
            }
            boolean[] ended = {false};
            end = () -> {
                if (!ended[0]) {
                    ended[0] = true;
                    onEnd.accept(null);
                }
            };
            node.after(run.upToLeases(run.isLoaded() && run.oneIn(3) ? 3 : 0.1), end);
        }

        @Override
        public void interrupt() {
            if (run.oneIn(2)) {
                node.after(0, end);
            }
        }
    }

    private void onStart(SimNode node, JobRun job) {
        long occurrence = job.scheduledTime().toEpochMilli();
        long early = occurrence - run.wallClocks.trueMillis();
        run.count(Activity.JOB_RUNS);
        run.note(node.id(), "starts", job + ", attempt " + job.attempt());
        run.check(
                job.isTriggered() || started.add(new Attempt(occurrence, job.attempt())),
                "StartsOnce",
                "%s started twice",
                job);
        run.check(job.attempt() <= 1 + options.retriesAfterCrash(), "StartsOnce", "%s was repeated too often", job);
        if (run.clocksAreSound() && job.isValid()) {
            lastRuns.forEach((other, last) ->
                    run.check(!other.isAlive() || !last.isValid(), "RunsDoNotOverlap", "%s overlaps %s", job, last));
            run.check(job.token() > highestToken, "TokensRise", "%s follows token %d", job, highestToken);
            run.check(!majorityIsRight || early < SLACK_MILLIS, "NoEarlyRun", "%s is %d ms early", job, early);
            highestToken = job.token();
            lastRuns.put(node, job);
        }
        if (onTimeToken == 0 && settling && !job.isTriggered() && Math.abs(early) < SLACK_MILLIS) {
            onTimeToken = job.token();
        }
    }

    @Override
    public void afterRecord(LogEntry entry) {
        JobRow job = run.reference().node.parts().jobs().job(NAME);
        if (job != null) {
            progress.afterRecord(entry, job);
        }
        if (job == null || job.current().token() == claimedToken) {
            return;
        }
        boolean givenBack =
                entry.isFor(LogEntry.UNLAUNCHED_RUNS) && !job.current().exists();
        if (claimedToken != 0 && !givenBack) {
            run.check(job.past().run().token() == claimedToken, "RunsDoNotOverlap", "a run was replaced in %s", job);
            if (job.past().outcome() == JobStatus.Outcome.INTERRUPTED) {
                run.count(Activity.INTERRUPTED_JOB_RUNS);
            }
        }
        claimedToken = job.current().token();
    }

    /** Once the clocks are corrected, the job must run at the true time again, and owe no run. Then its runners stop. */
    @Override
    public String settle() {
        run.wallClocks.correctAll();
        settling = true;
        runners.keySet().removeIf(node -> !node.isOpen());
        JobStatus status = run.reference().node.parts().jobs().status(NAME);
        String owed = progress.owedThrough(onTimeToken);
        if (onTimeToken != 0 && owed == null) {
            List.copyOf(runners.keySet()).forEach(this::undeploy);
            return status.nodes().isEmpty() && status.currentRun().isEmpty() ? null : status + " has runners";
        }
        for (SimNode node : run.openNodes()) {
            if (!runners.containsKey(node)) {
                deploy(node);
            } else if (status != null && status.isPaused() && run.pendingAt(node) == 0) {
                run.expect(node, node.zab().jobControl(NAME).resume(), _ -> {});
            }
        }
        return owed != null ? owed : status + " has not run at the true time since the clocks were corrected";
    }
}
