package io.zab.micrometer;

import io.zab.PeerId;
import io.zab.recipes.Overview;
import io.zab.recipes.job.JobStatus;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The values of the jobs' gauges in one overview. */
final class JobGauges {
    private final List<JobStatus> named;
    private final Overview.JobTotals totals;
    private final PeerId self;

    JobGauges(Overview overview, PeerId self) {
        this.named = overview.jobs();
        this.totals = overview.jobTotals();
        this.self = self;
    }

    static void bind(Meters meters, String name, Supplier<JobGauges> latest) {
        meters.gauge(
                "zab.jobs.running",
                "Runs in progress on this node",
                () -> latest.get().running(name),
                "name",
                name);
        meters.gauge("zab.jobs.paused", "Paused jobs", () -> latest.get().paused(name), "name", name);
        meters.gauge(
                "zab.jobs.undeployed",
                "Jobs that no node runs",
                () -> latest.get().undeployed(name),
                "name",
                name);
        for (JobStatus.Outcome outcome : JobStatus.Outcome.values()) {
            meters.gauge(
                    "zab.jobs.runs",
                    "Runs in the cluster that have ended, by outcome",
                    () -> latest.get().runs(name, outcome),
                    "name",
                    name,
                    "outcome",
                    outcome.name().toLowerCase(Locale.ROOT));
        }
        if (!name.equals(RecipeMetrics.OTHER)) {
            bindLastSuccess(meters, name, () -> latest.get().find(name));
        }
    }

    static void bindLastSuccess(Meters meters, String name, Supplier<Optional<JobStatus>> status) {
        meters.gauge(
                "zab.jobs.last.success",
                "The Unix time in seconds at which the job last succeeded",
                () -> status.get()
                        .flatMap(JobStatus::lastSuccessTime)
                        .orElse(Instant.EPOCH)
                        .getEpochSecond(),
                "name",
                name);
    }

    private long running(String name) {
        return value(
                name,
                totals.running().getOrDefault(self, 0),
                job -> job.currentRun().filter(run -> run.node().equals(self)).isPresent() ? 1 : 0);
    }

    private long paused(String name) {
        return value(name, totals.paused(), job -> job.isPaused() ? 1 : 0);
    }

    private long undeployed(String name) {
        return value(name, totals.undeployed(), job -> job.nodes().isEmpty() ? 1 : 0);
    }

    private long runs(String name, JobStatus.Outcome outcome) {
        return value(name, totals.runs(outcome), job -> job.runs(outcome));
    }

    private Optional<JobStatus> find(String name) {
        return named.stream().filter(job -> job.name().equals(name)).findFirst();
    }

    private long value(String name, long total, ToLongFunction<JobStatus> ofJob) {
        return name.equals(RecipeMetrics.OTHER)
                ? total - named.stream().mapToLong(ofJob).sum()
                : find(name).map(ofJob::applyAsLong).orElse(0L);
    }
}
