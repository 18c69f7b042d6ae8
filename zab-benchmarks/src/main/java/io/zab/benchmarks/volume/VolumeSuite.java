package io.zab.benchmarks.volume;

import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.WarmUp;
import io.zab.benchmarks.voter.Product;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Warms up one cluster of each system, and then measures them in turns. */
final class VolumeSuite {
    /** The options of {@link VolumesCommand}, after their checks. */
    record Plan(
            List<VolumeRow> rows,
            List<Product> systems,
            Hardware hardware,
            int rate,
            int stateMebibytes,
            int snapshots,
            Duration preheat,
            Duration turn,
            int repetitions,
            List<String> jvmOptions) {}

    private final Plan plan;
    private final Runner runner;
    private final WarmUp warmUp;
    private final VolumeReport report;

    VolumeSuite(Plan plan, Runner runner, WarmUp warmUp) {
        this.plan = plan;
        this.runner = runner;
        this.warmUp = warmUp;
        report = new VolumeReport(plan.hardware());
    }

    /** Returns the tables. A measurement that fails is left out, and the run continues. */
    String run(NativeModel model, Path directory) {
        List<VolumeRow> compared =
                plan.rows().stream().filter(row -> row != VolumeRow.SNAPSHOTS).toList();
        Map<Product, ModelledCluster> clusters = new EnumMap<>(Product.class);
        try {
            for (Product system : compared.isEmpty() ? List.of(Product.ZAB) : plan.systems()) {
                runner.attempt(system.label(), () -> {
                    ModelledCluster cluster =
                            new ModelledCluster(system, model, directory.resolve(system.toString()), plan.jvmOptions());
                    clusters.put(system, cluster);
                    warmUp(system, cluster);
                });
            }
            for (Runner.Turn<VolumeRow, Product> turn :
                    Runner.turns(compared, _ -> List.copyOf(clusters.keySet()), plan.repetitions())) {
                measure(turn.row(), turn.system(), Objects.requireNonNull(clusters.get(turn.system())));
            }
            ModelledCluster zab = clusters.get(Product.ZAB);
            if (zab != null && plan.rows().contains(VolumeRow.SNAPSHOTS)) {
                runner.attempt("Snapshots", () -> measureSnapshots(zab));
            }
            return report.markdown() + warmUp.notes();
        } finally {
            clusters.values().forEach(ModelledCluster::close);
        }
    }

    /** Begins without limits, because a slow volume allows so few writes that the JIT compilers would start late. */
    private void warmUp(Product system, ModelledCluster cluster) throws Exception {
        List<VolumeRow> busy = List.of(VolumeRow.W4, VolumeRow.FOLLOWER_W16, VolumeRow.W16, VolumeRow.FOLLOWER_W16);
        for (VolumeRow row : busy) {
            cluster.run(
                    row,
                    Hardware.UNLIMITED,
                    plan.rate(),
                    new Timing(plan.preheat().dividedBy(busy.size()), Duration.ZERO));
        }
        warmUp.run(system.label(), timing -> {
            Timing share = new Timing(
                    Duration.ZERO, timing.measured().dividedBy(plan.rows().size()));
            long writes = 0;
            for (VolumeRow row : plan.rows()) {
                writes += runTurn(cluster, row, share).writes().size();
            }
            return writes * 1e9 / timing.measured().toNanos();
        });
    }

    private void measure(VolumeRow row, Product system, ModelledCluster cluster) {
        String subject = row.label() + "; " + system.label();
        runner.attempt(subject, () -> {
            ModelledCluster.Turn turn = runTurn(cluster, row, Timing.afterRamp(plan.turn()));
            report.add(row, system, turn);
            runner.log(subject, "a mean of " + Figures.number(VolumeReport.meanMillis(turn.writes())) + " ms");
        });
    }

    /** Writes at a steady rate until each voter has taken its snapshots by its own policy. */
    private void measureSnapshots(ModelledCluster zab) throws Exception {
        // The default interval is at most 100,000 writes, or a log of half the state's size. This allows twice that.
        long writesMax = plan.snapshots()
                        * Math.max(200_000, ((long) plan.stateMebibytes() << 20) / ModelledCluster.PAYLOAD_BYTES)
                + Waits.LIMIT.toSeconds() * plan.rate();
        zab.resizeState(plan.stateMebibytes());
        long began = Span.now();
        List<Span> writes = new ArrayList<>();
        for (int turn = 1; ; turn++) {
            writes.addAll(runTurn(zab, VolumeRow.SNAPSHOTS, new Timing(Duration.ZERO, plan.turn()))
                    .writes());
            List<List<Span>> taken = zab.snapshotsSince(began);
            List<Integer> counts = taken.stream().map(List::size).toList();
            String progress = "the voters have taken " + counts + " snapshots in " + writes.size() + " writes";
            runner.log(VolumeRow.SNAPSHOTS.label(), progress);
            if (Collections.min(counts) < plan.snapshots()) {
                if (writes.size() > writesMax) {
                    throw new IllegalStateException("A snapshot is overdue: " + progress);
                }
            } else if (turn >= plan.repetitions()) {
                report.addSnapshots(writes, taken.stream().flatMap(List::stream).toList(), plan.stateMebibytes());
                return;
            }
        }
    }

    private ModelledCluster.Turn runTurn(ModelledCluster cluster, VolumeRow row, Timing timing) throws Exception {
        return cluster.run(row, row.hardware(plan.hardware()), plan.rate(), timing);
    }
}
