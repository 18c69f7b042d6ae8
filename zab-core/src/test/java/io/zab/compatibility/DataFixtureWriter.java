package io.zab.compatibility;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Writes one data fixture. {@code compatibility/update-baseline.sh} runs it on a released version of the library.
 *
 * <p>A fixture holds three data directories and two text files: {@link #TRANSACTIONS} and {@link #DURABLE}.
 */
public final class DataFixtureWriter {
    /** The acknowledged transactions in order, one per line. */
    static final String TRANSACTIONS = "transactions.txt";

    /** One line per node: a zxid that the node had reported as durable before it stopped. */
    static final String DURABLE = "durable.txt";

    /** Large enough that a fixture spans several log segments and snapshot chunks. */
    private static final String PADDING = ".".repeat(1000);

    private final Path root;
    private int proposed;

    private DataFixtureWriter(Path root) {
        this.root = root;
    }

    /** Takes the name of the fixture and the directory to write it to. */
    public static void main(String[] args) throws Exception {
        DataFixtureWriter writer = new DataFixtureWriter(Files.createDirectories(Path.of(args[1])));
        switch (args[0]) {
            case "snapshot" -> writer.writeSnapshot();
            case "several-epochs" -> writer.writeSeveralEpochs();
            case "unclean-stop" -> writer.writeUncleanStop();
            case "recycled-segments" -> writer.writeRecycledSegments();
            case "stateless-observer" -> writer.writeStatelessObserver();
            case "suspended-node" -> writer.writeSuspendedNode();
            default -> throw new IllegalArgumentException("Unknown fixture: " + args[0]);
        }
    }

    /** A snapshot that has replaced the start of the log, followed by a log tail over several epochs. */
    private void writeSnapshot() throws Exception {
        runAndClose(100, 250);
        runAndClose(FixtureCluster.NO_SNAPSHOTS, 10);
        runAndClose(FixtureCluster.NO_SNAPSHOTS, 10);
    }

    /** A log over several epochs and segments, without a snapshot. */
    private void writeSeveralEpochs() throws Exception {
        for (int run = 0; run < 4; run++) {
            runAndClose(FixtureCluster.NO_SNAPSHOTS, 30);
        }
    }

    /** The process halts with proposals in flight: locks are not released and the logs end above the recorded bound. */
    private void writeUncleanStop() throws Exception {
        runAndClose(40, 60);
        FixtureCluster cluster = new FixtureCluster(root, FixtureCluster.NO_SNAPSHOTS);
        cluster.startAll();
        write(cluster, 30);
        haltWithProposalsInFlight(cluster, 100);
    }

    /** An unclean stop in directory format 3: there are spares, and stale bytes follow the log in its reused files. */
    private void writeRecycledSegments() throws Exception {
        FixtureCluster cluster = new FixtureCluster(root, 150);
        cluster.startAll();
        // A node keeps no spare before its first check of the free space, which comes after a second.
        Thread.sleep(2000);
        write(cluster, 540);
        for (int id : FixtureCluster.IDS) {
            try (var log = Files.newDirectoryStream(cluster.dataDir(id).resolve("log"), "*-*-*.log")) {
                if (!log.iterator().hasNext()) {
                    throw new IllegalStateException(
                            "Node " + id + " has reused no segment. Check the disk's free space");
                }
            }
        }
        haltWithProposalsInFlight(cluster, 10);
    }

    /** The snapshot and the log hold writes of an observer that has left no files and has not signed off. */
    private void writeStatelessObserver() throws Exception {
        FixtureCluster cluster = new FixtureCluster(root, 40);
        cluster.admitObservers();
        cluster.startAll();
        cluster.start(FixtureCluster.OBSERVER).awaitReady(FixtureCluster.DEADLINE);
        for (int i = 0; i < 60; i++) {
            cluster.propose(FixtureCluster.OBSERVER, "observed-" + i).join();
        }
        write(cluster, 3);
        haltWithProposalsInFlight(cluster, 1);
    }

    /** The nodes have agreed once. Node 3 now has a wrong state in its snapshot, and is out of service. */
    private void writeSuspendedNode() throws Exception {
        try (FixtureCluster cluster = new FixtureCluster(root, 40)) {
            cluster.startAll();
            write(cluster, 10);
            cluster.node(1).admin().compareReplicas(FixtureCluster.DEADLINE).join();
            cluster.diverge(3);
            for (int i = 0; i < 100 || !Files.exists(cluster.dataDir(3).resolve("diverged")); i++) {
                if (i == 120) {
                    throw new IllegalStateException("Node 3 still serves after 20 comparisons");
                }
                cluster.propose(1, "diverging-" + i).join();
                if (i >= 100) {
                    cluster.node(1)
                            .admin()
                            .compareReplicas(FixtureCluster.DEADLINE)
                            .join();
                }
            }
            Files.write(root.resolve(TRANSACTIONS), cluster.transactions(1));
        }
    }

    private void haltWithProposalsInFlight(FixtureCluster cluster, int proposals) {
        List<CompletableFuture<?>> inFlight = new ArrayList<>();
        for (int i = 0; i < proposals; i++) {
            inFlight.add(proposeNext(cluster));
        }
        inFlight.get(0).join();
        Runtime.getRuntime().halt(0);
    }

    private void runAndClose(long snapshotEvery, int transactions) throws Exception {
        try (FixtureCluster cluster = new FixtureCluster(root, snapshotEvery)) {
            cluster.startAll();
            write(cluster, transactions);
        }
    }

    /** Commits transactions and records what a reader of the fixture must find. */
    private void write(FixtureCluster cluster, int transactions) throws Exception {
        for (int i = 0; i < transactions; i++) {
            proposeNext(cluster).join();
        }
        List<String> durable = new ArrayList<>();
        for (int id : FixtureCluster.IDS) {
            // The read also waits until this node has caught up.
            Files.write(root.resolve(TRANSACTIONS), cluster.transactions(id));
            durable.add(cluster.node(id).status().durableZxid().toString());
        }
        Files.write(root.resolve(DURABLE), durable);
    }

    private CompletableFuture<?> proposeNext(FixtureCluster cluster) {
        proposed++;
        return cluster.propose(1 + proposed % FixtureCluster.IDS.size(), "transaction-" + proposed + PADDING);
    }
}
