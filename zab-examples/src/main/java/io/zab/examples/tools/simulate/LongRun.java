package io.zab.examples.tools.simulate;

import io.zab.server.json.Json;
import io.zab.testkit.internal.run.Campaign;
import io.zab.testkit.internal.run.Lengths;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Worlds;
import io.zab.testkit.internal.sim.Coverage;
import io.zab.testkit.internal.sim.HealTimes;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The result of simulating a range of seeds.
 *
 * @param firstSeed the first seed
 * @param all the totals of all runs
 * @param coverage how often the rare branches and the faults occurred
 * @param healTimes how long the clusters took to recover once the faults stopped
 * @param failures the failed runs
 */
public record LongRun(
        long firstSeed, Campaign.Progress all, Coverage coverage, HealTimes healTimes, List<Failed> failures) {
    private static final int PROGRESS_SECONDS = 10;
    /** The time limit for shrinking one failure, in addition to the limit of the run itself. */
    private static final Duration SHRINKING = Duration.ofSeconds(50);

    /**
     * A failed run.
     *
     * @param broken the description of the violated invariant
     * @param replay the command that reproduces it
     * @param file the report, with the trace and the shrunk run
     */
    public record Failed(long seed, String broken, String replay, Path file) {}

    /**
     * Runs the seeds and shrinks the failures.
     *
     * @param plan the plan of the first seed
     * @param lengths the range of run lengths
     * @param last the last seed to run if time allows
     * @param folder the directory for failure reports, created at the first failure
     * @param progress receives a line every ten seconds, and any report that cannot be written to the folder
     */
    public static LongRun of(
            Worlds worlds,
            Plan plan,
            Lengths lengths,
            long last,
            Duration atMost,
            int threads,
            Path folder,
            PrintStream progress)
            throws InterruptedException {
        Failures failures = new Failures(worlds, folder, SHRINKING, progress);
        Coverage coverage = new Coverage();
        HealTimes healTimes = new HealTimes();
        Campaign campaign = new Campaign(worlds, plan, last, atMost, (one, world, failure) -> {
            coverage.add(world.coverage());
            healTimes.add(world.healTime());
            if (failure != null) {
                failures.add(failure);
                progress.println("seed " + one.seed() + ": " + failure.message());
            }
        });
        CountDownLatch over = new CountDownLatch(1);
        Thread reporter = new Thread(() -> reportProgress(campaign, over, threads, progress), "simulation-progress");
        reporter.setDaemon(true);
        reporter.start();
        Campaign.Progress all;
        try {
            all = campaign.lengths(lengths).run(threads);
        } finally {
            over.countDown();
            reporter.join();
        }
        if (all.failures() > 0) {
            progress.println("shrinking the failed runs");
        }
        List<Failed> failed = failures.await().stream()
                .map(one -> new Failed(one.seed(), one.broken(), one.replay(), one.file()))
                .toList();
        return new LongRun(plan.seed(), all, coverage, healTimes, failed);
    }

    private static void reportProgress(Campaign campaign, CountDownLatch over, int threads, PrintStream progress) {
        try {
            while (!over.await(PROGRESS_SECONDS, TimeUnit.SECONDS)) {
                progress.println(figures(campaign.progress(), threads));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static String figures(Campaign.Progress totals, int threads) {
        return String.format(
                Locale.ROOT,
                "%6.0f s: %d runs (%.0f/s), %d events (%.0f/s per thread), %.1f h of virtual time, %d failed",
                totals.seconds(),
                totals.runs(),
                totals.runs() / totals.seconds(),
                totals.steps(),
                totals.steps() / totals.seconds() / threads,
                totals.virtualSeconds() / 3600,
                totals.failures());
    }

    /** Formats the result as readable text. */
    public String text(int threads) {
        StringBuilder text = new StringBuilder();
        failures.forEach(one -> text.append("FAILED seed ")
                .append(one.seed)
                .append(": ")
                .append(one.broken)
                .append("\n  report: ")
                .append(Files.exists(one.file) ? one.file : "printed above")
                .append("\n  replay with: ")
                .append(one.replay)
                .append('\n'));
        text.append(coverage)
                .append("recovery time after the faults stop, in follower timeouts:\n")
                .append(healTimes);
        return text + "first seed " + firstSeed + ", " + figures(all, threads).strip() + "\n" + all.speed();
    }

    /** Formats the result as one line of JSON. */
    public String json() {
        List<Map<String, @Nullable Object>> failed = failures.stream()
                .map(one -> Json.object(
                        "seed", one.seed, "broken", one.broken, "replay", one.replay, "file", "" + one.file))
                .toList();
        return Json.write(Json.object(
                "firstSeed", firstSeed,
                "runs", all.runs(),
                "events", all.steps(),
                "virtualSeconds", all.virtualSeconds(),
                "seconds", all.seconds(),
                "cpuSeconds", all.cpuSeconds(),
                "failed", all.failures(),
                "failures", failed));
    }
}
