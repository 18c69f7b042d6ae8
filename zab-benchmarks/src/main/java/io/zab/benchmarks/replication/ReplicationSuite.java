package io.zab.benchmarks.replication;

import static io.zab.benchmarks.support.Figures.number;

import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Runner.Turn;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.Throughput;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the measurements of a plan, and saves and prints each result as it arrives. */
final class ReplicationSuite {
    private final Plan plan;
    private final DataDirectory directory;
    private final Path resultFile;
    private final boolean timelines;
    private final PrintWriter progress;
    private final String setup;
    private final List<Result> results = new ArrayList<>();
    private final Runner runner;
    private int started;
    private String position = "";

    /** The disk's limit for the current row and repetition, if it has one. */
    private @Nullable Double diskLimit;

    ReplicationSuite(Plan plan, DataDirectory directory, Path resultFile, boolean timelines, PrintWriter progress) {
        this.plan = plan;
        this.directory = directory;
        this.resultFile = resultFile;
        this.timelines = timelines;
        this.progress = progress;
        runner = new Runner(progress);
        setup = directory.describeMachine() + "; " + String.join(" ", plan.jvmOptions()) + "; --warmup "
                + number(plan.timing().warmUp().toMillis() / 1e3) + " --kill-warmup "
                + number(plan.killWarmUp().toMillis() / 1e3) + " --seconds "
                + number(plan.timing().measured().toMillis() / 1e3) + (plan.reuseClusters() ? " --reuse-clusters" : "");
    }

    /** Returns all results. A measurement that fails is recorded as such, and the run continues. */
    List<Result> run() throws Exception {
        List<Turn<Workload, Product>> all = plan.measurements();
        progress.printf("%d measurements. Raw results are appended to %s%n", all.size(), resultFile);
        for (Workload row : plan.rows()) {
            if (plan.reusesClusters(row)) {
                List<Turn<Workload, Product>> turns =
                        all.stream().filter(turn -> turn.row() == row).toList();
                directory.inSubdirectory(data -> measureOnSameClusters(turns, data));
            }
        }
        for (Turn<Workload, Product> turn : all) {
            if (!plan.reusesClusters(turn.row())) {
                begin(turn);
                attempt(turn, () -> directory.inSubdirectory(data -> measureOnNewCluster(turn, data)));
            }
        }
        return results;
    }

    /** Warms up one cluster per system before any is measured, so that none compiles during another's turn. */
    private boolean measureOnSameClusters(List<Turn<Workload, Product>> turns, Path data) {
        List<JvmCluster> clusters = new ArrayList<>();
        Map<Product, ClusterLoad> loads = new EnumMap<>(Product.class);
        position = "";
        try {
            for (Turn<Workload, Product> turn : turns) {
                if (turn.repetition() == 0) {
                    attempt(turn, () -> {
                        Path own =
                                Files.createDirectory(data.resolve(turn.system().toString()));
                        JvmCluster cluster = JvmCluster.start(turn.system(), turn.row(), own, plan.jvmOptions());
                        clusters.add(cluster);
                        loads.put(turn.system(), warmUp(turn, cluster));
                    });
                }
            }
            for (Turn<Workload, Product> turn : turns) {
                begin(turn);
                ClusterLoad load = loads.get(turn.system());
                if (load != null) {
                    attempt(turn, () -> measureLoad(turn, load));
                }
            }
            return true;
        } finally {
            clusters.forEach(JvmCluster::close);
        }
    }

    private void begin(Turn<Workload, Product> turn) {
        started++;
        position = started + "/" + plan.measurements().size() + " ";
        if (turn.firstOfRow()) {
            diskLimit = null;
            runner.attempt("The disk's limit", () -> measureDisk(turn));
        }
    }

    private void attempt(Turn<Workload, Product> turn, Runner.Step step) {
        runner.attempt(
                turn.system().label(),
                step,
                e -> record(
                        new Result(turn.row(), turn.system(), setup, false, false, null, null, e.toString(), null),
                        "no result"));
    }

    private void measureDisk(Turn<Workload, Product> measurement) throws Exception {
        if (Plan.measuresDisk(measurement)) {
            Workload row = measurement.row();
            double limit = directory.inSubdirectory(data -> DiskLimit.measure(row, data, plan.diskTime()));
            diskLimit = limit;
            print(row, "the disk's limit", number(limit) + " per second");
        }
    }

    private boolean measureOnNewCluster(Turn<Workload, Product> measurement, Path data) throws Exception {
        try (JvmCluster cluster = JvmCluster.start(measurement.system(), measurement.row(), data, plan.jvmOptions())) {
            if (measurement.row() == Workload.FAILOVER) {
                killLeaders(measurement, cluster);
            } else {
                measureLoad(measurement, warmUp(measurement, cluster));
            }
            return true;
        }
    }

    private ClusterLoad warmUp(Turn<Workload, Product> measurement, JvmCluster cluster) throws Exception {
        ClusterLoad load = new ClusterLoad(measurement.row(), cluster);
        load.warmUp(
                new WarmUp(plan.timing().warmUp(), runner),
                position + measurement.system().label());
        return load;
    }

    private void measureLoad(Turn<Workload, Product> measurement, ClusterLoad load) throws Exception {
        Workload row = measurement.row();
        Throughput result = load.measure(plan.timing().measured());
        boolean leaderChanged = load.hasLeaderChanged();
        boolean steady = load.isSteady();
        record(
                new Result(row, measurement.system(), setup, leaderChanged, !steady, result, null, null, diskLimit),
                number(result.perSecond()) + " per second, p50 " + number(result.p50Millis()) + " ms, p99.9 "
                        + number(result.p999Millis()) + " ms, " + number(result.cpuMicros()) + " us of CPU, "
                        + result.errors() + " errors"
                        + (result.lastError() == null ? "" : " (" + result.lastError() + ")")
                        + (leaderChanged ? ", the leader changed" : ""));
    }

    private void killLeaders(Turn<Workload, Product> measurement, JvmCluster cluster) throws Exception {
        LeaderKills kills = new LeaderKills(cluster, plan.killWarmUp().multipliedBy(4), plan.killWarmUp());
        for (int i = 0; i < plan.kills(); i++) {
            LeaderKills.Kill kill = kills.next();
            Result.Failover failover = new Result.Failover(kill.millis(), kill.errors());
            record(
                    new Result(
                            measurement.row(), measurement.system(), setup, false, false, null, failover, null, null),
                    number(kill.millis()) + " ms, " + kill.errors() + " errors");
            if (timelines) {
                kill.timeline().forEach(progress::println);
            }
        }
    }

    private void record(Result result, String summary) {
        print(result.row(), result.system().label(), summary);
        try {
            ResultFile.append(resultFile, result);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        results.add(result);
    }

    private void print(Workload row, String subject, String summary) {
        runner.log(position + row.label() + "; " + subject, summary);
    }
}
