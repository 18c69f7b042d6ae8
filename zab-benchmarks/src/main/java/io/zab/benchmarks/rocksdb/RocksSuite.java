package io.zab.benchmarks.rocksdb;

import static io.zab.benchmarks.support.Figures.median;

import io.zab.benchmarks.rocksdb.TableNode.Start;
import io.zab.benchmarks.rocksdb.TableNode.Status;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.WarmUp;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/** Grows one cluster from the small state to the large one, and measures it on the way. */
final class RocksSuite {
    private static final int ROWS_PER_MIB = (1 << 20) / Table.ROW_BYTES;
    private static final int IN_FLIGHT = 256;

    private final int smallMib;
    private final int largeMib;
    private final int turns;
    private final WarmUp warmUp;
    private final Runner runner;
    private final Map<String, List<Double>> figures = new LinkedHashMap<>();

    /** The starts of all nodes, in turn. */
    private record Restarts(List<Start> killed, List<Start> closed) {}

    /** The writes per second of both clusters in one turn. */
    private record Turn(double onDisk, double plain) {}

    RocksSuite(int smallMib, int turns, WarmUp warmUp, Runner runner) {
        this.smallMib = smallMib;
        this.largeMib = 4 * smallMib;
        this.turns = turns;
        this.warmUp = warmUp;
        this.runner = runner;
    }

    MarkdownTable run(Path root) throws Exception {
        try (TableCluster cluster = new TableCluster(root.resolve("on-disk"), TableNode.Kind.ROWS)) {
            cluster.startAll();
            Restarts small = restartAt(cluster, smallMib);
            Restarts large = restartAt(cluster, largeMib);
            addRatio("After a kill", small.killed, large.killed);
            addRatio("After a close", small.closed, large.closed);
            replaceFollower(cluster, "Empty node");
            try (TableCluster plain = new TableCluster(root.resolve("plain"), TableNode.Kind.PLAIN)) {
                plain.startAll();
                plain.growTo((long) largeMib * ROWS_PER_MIB);
                compareWrites(cluster, plain);
            }
        }
        return table();
    }

    /** Compares the kinds of full copy at the small size, and runs a long query. */
    MarkdownTable runCopies(Path root) throws Exception {
        try (TableCluster rows = new TableCluster(root.resolve("rows"), TableNode.Kind.ROWS);
                TableCluster files = new TableCluster(root.resolve("files"), TableNode.Kind.FILES)) {
            for (TableCluster cluster : List.of(rows, files)) {
                cluster.startAll();
                cluster.growTo((long) smallMib * ROWS_PER_MIB);
            }
            List<Double> byRows = new ArrayList<>();
            List<Double> byFiles = new ArrayList<>();
            for (var turn : Runner.turns(List.of(root), _ -> List.of(rows, files), turns)) {
                boolean copiesRows = turn.system().equals(rows);
                purgeLog(turn.system());
                (copiesRows ? byRows : byFiles)
                        .add(replaceFollower(turn.system(), copiesRows ? "By rows" : "By files"));
            }
            int receiver = files.follower();
            // The stored checksum travels with the files, so only a scan checks them.
            files.query(receiver, Duration.ZERO);
            queryLeader(files);
            files.stop(receiver, true);
            List<Double> byCp = new ArrayList<>();
            for (int turn = 0; turn < turns; turn++) {
                byCp.add(copyAndSync(files.directory(receiver).resolve("state"), root.resolve("cp-" + turn)));
            }
            add("cp with fsync: seconds", byCp, seconds -> seconds);
            double median = median(byFiles, seconds -> seconds);
            add("Time by files / by rows", median / median(byRows, seconds -> seconds));
            add("Time by files / cp", median / median(byCp, seconds -> seconds));
        }
        return table();
    }

    /** Also discards the last full copy. It leaves rows in the memtable, which a copy of the files must flush on the apply thread. */
    private void purgeLog(TableCluster cluster) throws Exception {
        cluster.checkpoint();
        cluster.checkpoint();
        cluster.growTo(cluster.status(cluster.leader()).rows() + (long) smallMib * ROWS_PER_MIB / 32);
    }

    /** The leader still holds its lock from {@link #replaceFollower}. */
    private void queryLeader(TableCluster cluster) throws Exception {
        int leader = cluster.leader();
        TableNode.Query query = cluster.query(leader, Duration.ofSeconds(10));
        cluster.check();
        add("Query: seconds", query.seconds());
        add("Query: scans of all rows", query.scans());
        add("Query: lone writes per second beside it", query.writes() / query.seconds());
        add("Query: lone writes per second afterwards", rate(cluster, (int) query.writes() / 4 + 1, 1, true));
        add("Query: slowest write, ms", query.slowestWriteSeconds() * 1e3);
        add("Query: lost locks", cluster.status(leader).holdsLock() ? 0 : 1);
    }

    private static double copyAndSync(Path from, Path to) throws Exception {
        long start = System.nanoTime();
        String script = "cp -r --reflink=never \"$0\" \"$1\" && find \"$1\" -exec sync {} +";
        Process copy = new ProcessBuilder("sh", "-c", script, from.toString(), to.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (!copy.waitFor(TableNode.READY_LIMIT.toSeconds(), TimeUnit.SECONDS) || copy.exitValue() != 0) {
            copy.destroy();
            throw new IOException("cp could not copy " + from + " to " + to);
        }
        return (System.nanoTime() - start) / 1e9;
    }

    private Restarts restartAt(TableCluster cluster, int mib) throws Exception {
        int tailRows = smallMib * ROWS_PER_MIB / 16;
        cluster.growTo((long) mib * ROWS_PER_MIB - tailRows);
        // A node keeps the log since the checkpoint before its last one.
        cluster.checkpoint();
        cluster.checkpoint();
        cluster.write(cluster.leader(), tailRows, IN_FLIGHT);
        long exports = cluster.total(Status::exports);
        Restarts restarts = new Restarts(
                restartEach(cluster, false, mib + " MiB, after a kill", mib),
                restartEach(cluster, true, mib + " MiB, after a close", mib));
        add(mib + " MiB: exports in both rolling restarts", cluster.total(Status::exports) - exports);
        return restarts;
    }

    private List<Start> restartEach(TableCluster cluster, boolean clean, String label, int mib) throws Exception {
        List<Start> starts = new ArrayList<>();
        for (int id : TableCluster.IDS) {
            cluster.stop(id, clean);
            starts.add(cluster.start(id).get());
            cluster.check();
        }
        double stateBytes = mib * 0x1p20;
        add(label + ": seconds until ready", starts, Start::seconds);
        add(label + ": bytes read / state", starts, start -> start.readBytes() / stateBytes);
        add(label + ": bytes written / state", starts, start -> start.writtenBytes() / stateBytes);
        return starts;
    }

    private void addRatio(String label, List<Start> small, List<Start> large) {
        add(
                label + ": time until ready, " + largeMib + " MiB / " + smallMib + " MiB",
                median(large, Start::seconds) / median(small, Start::seconds));
    }

    private void compareWrites(TableCluster cluster, TableCluster plain) throws Exception {
        // With the default sizes, a turn is about as long as the interval between checkpoints.
        int rows = (largeMib - smallMib) * ROWS_PER_MIB / 16;
        long written = cluster.status(1).rows();
        long checkpoints = cluster.total(Status::checkpoints);
        long exportedBytes = cluster.total(Status::exportedBytes);
        compare(cluster, plain, rows, IN_FLIGHT, true);
        checkpoints = cluster.total(Status::checkpoints) - checkpoints;
        exportedBytes = cluster.total(Status::exportedBytes) - exportedBytes;
        long checkpointBytes =
                snapshots(cluster, 1).stream().mapToLong(File::length).max().orElseThrow();
        double logBytes = (double) (cluster.status(1).rows() - written) * Table.ROW_BYTES * TableCluster.IDS.size();
        add("Checkpoints of all nodes in these turns", checkpoints);
        add("Bytes of a checkpoint", checkpointBytes);
        add("Snapshot bytes / log bytes", (checkpoints * checkpointBytes + exportedBytes) / logBytes);

        // A lone write shows the cost of applying only what the node's own log holds durably.
        compare(cluster, plain, rows / 256, 1, true);
        compare(cluster, plain, rows / 256, 1, false);
    }

    private void compare(TableCluster cluster, TableCluster plain, int rows, int inFlight, boolean atLeader)
            throws Exception {
        String label = inFlight + " in flight at " + (atLeader ? "the leader" : "a follower");
        // Each turn loads both clusters, so that their states keep the same size.
        warmUp.run(label, _ -> (rate(cluster, rows, inFlight, atLeader) + rate(plain, rows, inFlight, atLeader)) / 2);
        List<Turn> warm = new ArrayList<>();
        for (int turn = 0; turn < turns; turn++) {
            // The order alternates, so that a drift of the machine's speed favours neither cluster.
            boolean plainFirst = turn % 2 == 0;
            double first = rate(plainFirst ? plain : cluster, rows, inFlight, atLeader);
            double second = rate(plainFirst ? cluster : plain, rows, inFlight, atLeader);
            warm.add(plainFirst ? new Turn(second, first) : new Turn(first, second));
        }
        add(label + ": on disk, per second", warm, Turn::onDisk);
        add(label + ": plain, per second", warm, Turn::plain);
        add(label + ": on disk / plain", warm, turn -> turn.onDisk / turn.plain);
    }

    private static double rate(TableCluster cluster, int rows, int inFlight, boolean atLeader) throws Exception {
        double seconds = cluster.write(atLeader ? cluster.leader() : cluster.follower(), rows, inFlight);
        cluster.check();
        return rows / seconds;
    }

    /** Starts a follower with an empty directory, while the others hold locks and the leader writes. Returns the seconds until it is ready. */
    private double replaceFollower(TableCluster cluster, String label) throws Exception {
        int leader = cluster.leader();
        int empty = cluster.follower();
        List<Integer> others =
                TableCluster.IDS.stream().filter(id -> id != empty).toList();
        cluster.stop(empty, true);
        Files.move(cluster.directory(empty), cluster.directory(empty).resolveSibling("replaced-" + UUID.randomUUID()));
        long elections = 0;
        for (int id : others) {
            cluster.lock(id);
            elections -= cluster.status(id).elections();
        }
        long epoch = cluster.status(leader).epoch();
        long exports = cluster.total(Status::exports);

        Future<Start> start = cluster.start(empty);
        double slowestWrite = 0;
        long installMillis = -1;
        while (!start.isDone()) {
            slowestWrite = Math.max(slowestWrite, cluster.write(leader, 1, 1));
            List<File> installed = installMillis < 0 ? snapshots(cluster, empty) : List.of();
            long lastByteMillis = installed.isEmpty() ? 0 : installed.getFirst().lastModified();
            if (lastByteMillis > 0) {
                installMillis = System.currentTimeMillis() - lastByteMillis;
            }
            Thread.sleep(20);
        }
        add(label + ": seconds until ready", start.get().seconds());
        cluster.check();

        int lostLocks = 0;
        for (int id : others) {
            Status status = cluster.status(id);
            elections += status.elections();
            lostLocks += status.holdsLock() ? 0 : 1;
        }
        add(label + ": exports", cluster.total(Status::exports) - exports);
        if (installMillis >= 0) {
            add(label + ": seconds to fsync and verify the copy", installMillis / 1e3);
        }
        add(label + ": times that it lost its leader", cluster.status(empty).elections());
        add(label + ": slowest write at the leader, ms", slowestWrite * 1e3);
        add(label + ": new epochs", cluster.status(leader).epoch() - epoch);
        add(label + ": elections on the other nodes", elections);
        add(label + ": lost locks", lostLocks);
        return start.get().seconds();
    }

    /** Returns a node's complete snapshot files. A received one gets this name once it is durable and verified. */
    private static List<File> snapshots(TableCluster cluster, int id) {
        File folder = cluster.directory(id).resolve("snapshots").toFile();
        File[] files = folder.listFiles((_, name) -> name.endsWith(".snap"));
        return List.of(Objects.requireNonNullElse(files, new File[0]));
    }

    private <T> void add(String measurement, List<T> samples, ToDoubleFunction<T> figure) {
        samples.forEach(sample -> add(measurement, figure.applyAsDouble(sample)));
    }

    private void add(String measurement, Number value) {
        figures.computeIfAbsent(measurement, _ -> new ArrayList<>()).add(value.doubleValue());
        runner.log(measurement, Figures.number(value.doubleValue()));
    }

    private MarkdownTable table() {
        MarkdownTable table = new MarkdownTable(1, "Measurement | Result");
        figures.forEach((measurement, values) -> table.add(measurement, Figures.spread(values, value -> value)));
        return table;
    }
}
