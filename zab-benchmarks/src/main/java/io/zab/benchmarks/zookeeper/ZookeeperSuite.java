package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.WarmUp;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Measures the selected rows. The rows with a small tree share one cluster per system. Those with the large tree get a
 * new one, because the kills leave servers without compiled code.
 */
final class ZookeeperSuite {
    private static final Set<Row> LOADS = EnumSet.range(Row.W1, Row.WATCHERS);
    private static final Set<Row> SMALL_TREE = EnumSet.range(Row.W1, Row.FAILOVER);
    private static final Set<Row> LARGE_TREE = EnumSet.range(Row.SNAPSHOT, Row.RESTART);

    private final Settings settings;
    private final WarmUp warmUp;
    private final Set<Product> systems;
    private final Set<Row> rows;
    private final Results results;

    ZookeeperSuite(Settings settings, WarmUp warmUp, Set<Product> systems, Set<Row> rows, Results results) {
        this.settings = settings;
        this.warmUp = warmUp;
        this.systems = systems;
        this.rows = rows;
        this.results = results;
    }

    void measure(DataDirectory data) throws Exception {
        if (!selected(SMALL_TREE).isEmpty()) {
            data.inSubdirectory(this::measureSmallTrees);
        }
        if (!selected(LARGE_TREE).isEmpty()) {
            for (Product system : systems) {
                results.attempt(
                        "the setup of the large tree",
                        system,
                        () -> data.inSubdirectory(directory -> measureLargeTree(system, directory)));
            }
        }
    }

    private List<Row> selected(Set<Row> group) {
        return group.stream().filter(rows::contains).toList();
    }

    /** Keeps all clusters running and alternates between them, so that a slow phase of the machine affects each. */
    private boolean measureSmallTrees(Path directory) {
        List<Ensemble> ensembles = new ArrayList<>();
        try {
            for (Product system : systems) {
                results.attempt(
                        "the start or the warm-up",
                        system,
                        () -> ensembles.add(
                                start(system, directory, selected(LOADS).isEmpty())));
            }
            Timing timing = Timing.afterRamp(settings.measured());
            // Each load is measured right after its warm-up, because another one can invalidate its compiled code.
            for (Row row : selected(LOADS)) {
                for (Ensemble ensemble : ensembles) {
                    results.attempt("the warm-up", ensemble.system(), () -> warmUp(row, ensemble));
                }
                for (var turn : Runner.turns(List.of(row), _ -> ensembles, settings.repetitions())) {
                    record(row, turn.system(), () -> List.of(measureLoad(row, turn.system(), timing)));
                }
            }
            for (Ensemble ensemble : ensembles) {
                record(Row.IDLE, ensemble, () -> IdleSessions.measure(ensemble, settings.sessions(), settings.idle()));
            }
            for (var turn : Runner.turns(List.of(Row.FAILOVER), _ -> ensembles, settings.repetitions())) {
                record(turn.row(), turn.system(), () -> Failover.measure(turn.system(), settings.measured()));
            }
            return true;
        } finally {
            ensembles.forEach(Ensemble::close);
        }
    }

    private boolean measureLargeTree(Product system, Path directory) throws Exception {
        try (Ensemble ensemble = start(system, directory, true)) {
            results.log(system, "Creating " + Figure.count(settings.nodes()) + " nodes");
            LargeTree tree = LargeTree.create(ensemble, settings.nodes());
            results.log(system, "The tree is complete");
            record(Row.SNAPSHOT, ensemble, () -> SnapshotWrites.measure(ensemble, tree.label()));
            record(Row.HEAP, ensemble, tree::measureHeap);
            for (int i = 0; i < settings.repetitions(); i++) {
                record(Row.RESTART, ensemble, tree::measureRestart);
            }
            return true;
        }
    }

    private Ensemble start(Product system, Path directory, boolean warm) throws Exception {
        results.log(system, "Starting three servers");
        Ensemble ensemble = new Ensemble(system, directory, settings);
        try {
            ensemble.startMissing();
            ensemble.awaitLeader();
            if (warm) {
                warmUp(Row.W256, ensemble);
            }
            return ensemble;
        } catch (Exception e) {
            ensemble.close();
            throw e;
        }
    }

    private void warmUp(Row row, Ensemble ensemble) throws Exception {
        warmUp.run(
                ensemble.system().label() + ", row `" + row + "`",
                turn -> measureLoad(row, ensemble, turn).value());
    }

    private Figure measureLoad(Row row, Ensemble ensemble, Timing timing) throws Exception {
        return switch (row) {
            case W1 -> Requests.measure("`setData` of 1 KiB", ensemble, 1, 0, timing);
            case W16 -> Requests.measure("`setData` of 1 KiB", ensemble, 16, 0, timing);
            case W256 -> Requests.measure("`setData` of 1 KiB", ensemble, 256, 0, timing);
            case READS -> Requests.measure("`getData` of 1 KiB", ensemble, 256, 100, timing);
            case MIXED -> Requests.measure("90% `getData` and 10% `setData`", ensemble, 256, 90, timing);
            case LOCK -> CuratorLock.measure(ensemble, timing);
            case WATCHERS -> Watchers.measure(ensemble, settings.watchers(), timing.measured());
            default -> throw new IllegalArgumentException("Row " + row + " is not a load");
        };
    }

    /** Measures a row if it is selected. A failure loses only this measurement. */
    private void record(Row row, Ensemble ensemble, Callable<List<Figure>> measurement) {
        if (!rows.contains(row)) {
            return;
        }
        results.attempt("row `" + row + "`", ensemble.system(), () -> {
            ensemble.startMissing();
            int leader = ensemble.awaitLeader();
            List<Figure> figures = measurement.call();
            if (row != Row.FAILOVER && row != Row.RESTART && ensemble.awaitLeader() != leader) {
                throw new IllegalStateException("The leader changed, so the clients were not at followers throughout");
            }
            figures.forEach(figure -> results.add(row, ensemble.system(), figure));
        });
    }
}
