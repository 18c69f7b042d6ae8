package io.zab.benchmarks.replication;

import static io.zab.benchmarks.support.Figures.number;

import io.zab.benchmarks.replication.Plan.Measurement;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.voter.Throughput;
import io.zab.benchmarks.voter.VoterJvm;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Runs the measurements of a plan, and saves and prints each result as it arrives. */
final class PlanRunner {
    private final Plan plan;
    private final DataDirectory directory;
    private final Path resultFile;
    private final boolean timelines;
    private final PrintWriter progress;
    private final String setup;
    private final List<Result> results = new ArrayList<>();
    private final long startNanos = System.nanoTime();
    private String position = "";

    /** The disk's limit for the current row and repetition, if it has one. */
    private @Nullable Double diskLimit;

    PlanRunner(Plan plan, DataDirectory directory, Path resultFile, boolean timelines, PrintWriter progress) {
        this.plan = plan;
        this.directory = directory;
        this.resultFile = resultFile;
        this.timelines = timelines;
        this.progress = progress;
        setup = directory.describeMachine() + "; " + String.join(" ", plan.jvmOptions()) + "; --warmup "
                + number(plan.timing().warmUp().toMillis() / 1e3) + " --kill-warmup "
                + number(plan.killWarmUp().toMillis() / 1e3) + " --seconds "
                + number(plan.timing().measured().toMillis() / 1e3);
    }

    /** Returns all results. A measurement that fails is recorded as such, and the run continues. */
    List<Result> run() throws IOException {
        List<Measurement> all = plan.measurements();
        double expected = plan.estimate(all).toMillis();
        progress.printf(
                "%d measurements, about %s min. Raw results are appended to %s%n",
                all.size(), clock(plan.estimate(all)), resultFile);
        for (int i = 0; i < all.size(); i++) {
            Measurement measurement = all.get(i);
            double share = plan.estimate(all.subList(0, i)).toMillis() / expected;
            long total = Math.round(elapsed().toMillis() + (1 - share) * blend(expected, share));
            position = " of about " + clock(Duration.ofMillis(total)) + ", " + (i + 1) + "/" + all.size();
            if (measurement.firstOfRow()) {
                tryToMeasureDisk(measurement);
            }
            try {
                directory.inSubdirectory(data -> measure(measurement, data));
            } catch (Exception e) {
                e.printStackTrace(progress);
                record(
                        new Result(
                                measurement.row(), measurement.system(), setup, false, null, null, e.toString(), null),
                        "failed. Run java with -Dlog=WARN to see the voters' logs");
            }
        }
        return results;
    }

    /** Corrects the expected duration by the pace so far. The first few measurements have little weight. */
    private double blend(double expectedMillis, double share) {
        double weight = 0.1;
        return (elapsed().toMillis() + weight * expectedMillis) / (share + weight);
    }

    private void tryToMeasureDisk(Measurement measurement) {
        try {
            measureDisk(measurement);
        } catch (Exception e) {
            print(measurement.row(), "the disk's limit", "failed with " + e);
        }
    }

    private void measureDisk(Measurement measurement) throws Exception {
        diskLimit = null;
        if (measurement.measuresDisk()) {
            Workload row = measurement.row();
            double limit = directory.inSubdirectory(data -> DiskLimit.measure(row, data, plan.diskTime()));
            diskLimit = limit;
            print(row, "the disk's limit", number(limit) + " per second");
        }
    }

    private boolean measure(Measurement measurement, Path data) throws Exception {
        try (JvmCluster cluster = JvmCluster.start(measurement.system(), measurement.row(), data, plan.jvmOptions())) {
            if (measurement.row() == Workload.FAILOVER) {
                killLeaders(measurement, cluster);
            } else {
                applyLoad(measurement, cluster);
            }
            return true;
        }
    }

    private void applyLoad(Measurement measurement, JvmCluster cluster) throws Exception {
        Workload row = measurement.row();
        JvmCluster.Leader leader = cluster.awaitLeader();
        int voter = row == Workload.FOLLOWER ? (leader.voter() + 1) % row.voters() : leader.voter();
        VoterJvm.Load load = new VoterJvm.Load(
                row.inFlight(),
                row.payloadBytes(),
                row == Workload.LINEARIZABLE_READS,
                plan.timing().warmUp().toMillis(),
                plan.timing().measured().toMillis(),
                cluster.pids());
        Throughput result = cluster.jvm(voter).measure(voter, load);
        boolean leaderChanged = !cluster.awaitLeader().equals(leader);
        record(
                new Result(row, measurement.system(), setup, leaderChanged, result, null, null, diskLimit),
                number(result.perSecond()) + " per second, p50 " + number(result.p50Millis()) + " ms, p99.9 "
                        + number(result.p999Millis()) + " ms, " + number(result.cpuMicros()) + " us of CPU, "
                        + result.errors() + " errors"
                        + (result.lastError() == null ? "" : " (" + result.lastError() + ")")
                        + (leaderChanged ? ", the leader changed" : ""));
    }

    private void killLeaders(Measurement measurement, JvmCluster cluster) throws Exception {
        LeaderKills kills = new LeaderKills(cluster, plan.timing().warmUp(), plan.killWarmUp());
        for (int i = 0; i < plan.kills(); i++) {
            LeaderKills.Kill kill = kills.next();
            Result.Failover failover = new Result.Failover(kill.millis(), kill.errors());
            record(
                    new Result(measurement.row(), measurement.system(), setup, false, null, failover, null, null),
                    number(kill.millis()) + " ms, " + kill.errors() + " errors");
            if (timelines) {
                kill.timeline().forEach(progress::println);
            }
        }
    }

    private void record(Result result, String summary) throws IOException {
        print(result.row(), result.system().label(), summary);
        ResultFile.append(resultFile, result);
        results.add(result);
    }

    private void print(Workload row, String subject, String summary) {
        progress.printf("[%s%s] %s; %s: %s%n", clock(elapsed()), position, row.label(), subject, summary);
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private static String clock(Duration time) {
        return String.format(Locale.ROOT, "%d:%02d", time.toMinutes(), time.toSecondsPart());
    }
}
