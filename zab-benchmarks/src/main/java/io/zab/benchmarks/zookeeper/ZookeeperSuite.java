package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Runner;
import java.nio.file.Path;
import java.time.Duration;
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

    /** A long warm-up repeats the loads, because a later load can invalidate the compiled code of an earlier one. */
    private static final int WARM_UP_PASS_SECONDS = 15;

    /** A measurement begins after this fraction of its length, once the new sessions' requests are flowing. */
    private static final int RAMP_DIVISOR = 10;

    private final Settings settings;
    private final Set<Product> systems;
    private final Set<Row> rows;
    private final Results results;

    ZookeeperSuite(Settings settings, Set<Product> systems, Set<Row> rows, Results results) {
        this.settings = settings;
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

    /** Keeps both clusters running and alternates between them, so that a slow phase of the machine affects both. */
    private boolean measureSmallTrees(Path directory) {
        List<Ensemble> ensembles = new ArrayList<>();
        try {
            for (Product system : systems) {
                results.attempt("the start or the warm-up", system, () -> ensembles.add(startWarm(system, directory)));
            }
            Timing timing = new Timing(settings.measured().dividedBy(RAMP_DIVISOR), settings.measured());
            for (var turn : Runner.turns(selected(LOADS), row -> ensembles, settings.repetitions())) {
                record(turn.row(), turn.system(), () -> List.of(measureLoad(turn.row(), turn.system(), timing)));
            }
            for (Ensemble ensemble : ensembles) {
                record(Row.IDLE, ensemble, () -> IdleSessions.measure(ensemble, settings.sessions(), settings.idle()));
            }
            for (var turn : Runner.turns(List.of(Row.FAILOVER), row -> ensembles, settings.repetitions())) {
                record(turn.row(), turn.system(), () -> Failover.measure(turn.system(), settings.measured()));
            }
            return true;
        } finally {
            ensembles.forEach(Ensemble::close);
        }
    }

    private boolean measureLargeTree(Product system, Path directory) throws Exception {
        try (Ensemble ensemble = startWarm(system, directory)) {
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

    private Ensemble startWarm(Product system, Path directory) throws Exception {
        results.log(system, "Starting and warming up three servers");
        Ensemble ensemble = new Ensemble(system, directory, settings);
        try {
            ensemble.startMissing();
            ensemble.awaitLeader();
            long passes = Math.max(1, settings.warmUp().toSeconds() / WARM_UP_PASS_SECONDS);
            Timing slice = new Timing(Duration.ZERO, settings.warmUp().dividedBy(passes * LOADS.size()));
            for (int pass = 0; pass < passes; pass++) {
                for (Row row : LOADS) {
                    measureLoad(row, ensemble, slice);
                }
            }
            return ensemble;
        } catch (Exception e) {
            ensemble.close();
            throw e;
        }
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
