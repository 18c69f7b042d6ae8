package io.zab.benchmarks.sqlite;

import io.zab.benchmarks.cluster.ZabMember;
import io.zab.benchmarks.support.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Three {@link SqliteNode} processes. */
final class SqliteCluster implements AutoCloseable {
    private static final List<Integer> IDS = List.of(1, 2, 3);

    private final Path root;
    private final SqliteNode.Machine machine;
    private final String peers = ZabMember.freePeers();
    private final Map<Integer, ChildJvm> nodes = new HashMap<>();
    private int leader = 1;

    SqliteCluster(Path root, SqliteNode.Machine machine) throws IOException {
        this.root = root;
        this.machine = machine;
    }

    void start() throws Exception {
        for (int id : IDS) {
            startEmpty(id);
        }
        for (int id : IDS) {
            receive(id);
            leader = ask(id, "leads") > 0 ? id : leader;
        }
    }

    private void startEmpty(int id) throws IOException {
        String directory = Files.createTempDirectory(root, "zab-").toString();
        nodes.put(
                id,
                new ChildJvm(
                        List.of("-Xmx256m", "-Djava.io.tmpdir=" + root),
                        SqliteNode.class,
                        List.of(String.valueOf(id), directory, peers, String.valueOf(machine))));
    }

    /** Returns the calls per second at the leader. The table is reset first, because dqlite also begins each turn anew. */
    double measure(String load, int threads, Duration duration) throws Exception {
        ask(leader, "reset");
        check();
        double rate = ask(leader, load + " " + threads + " " + duration);
        check();
        return rate;
    }

    void fill(int mib) throws Exception {
        for (int i = 0; i < mib; i++) {
            ask(leader, "insert " + (1 << 20) / Transfers.MEMO_BYTES);
        }
    }

    /** Wipes a follower, and returns the seconds until it is ready. */
    double catchUp() throws Exception {
        // A node keeps the log since its last checkpoint but one. Purging the log also discards the last full copy.
        for (int round = 0; round < 2; round++) {
            ask(leader, "insert 1");
            check();
            for (int id : IDS) {
                ask(id, "checkpoint");
            }
        }
        int follower = leader % IDS.size() + 1;
        node(follower).close();
        startEmpty(follower);
        double seconds = receive(follower);
        check();
        if (ask(follower, "applied") > 0) {
            throw new IllegalStateException(
                    "Node " + follower + " applied commands, so it did not only receive a full copy");
        }
        return seconds;
    }

    private void check() throws Exception {
        long expected = (long) ask(leader, "acknowledged");
        for (int id : IDS) {
            long found = (long) ask(id, "count");
            if (found != expected) {
                throw new IllegalStateException("Node " + id + " has " + found + " rows instead of " + expected);
            }
        }
    }

    private double ask(int id, String request) throws Exception {
        node(id).send(request);
        return receive(id);
    }

    private double receive(int id) throws Exception {
        return Double.parseDouble(node(id).receive(SqliteNode.LIMIT));
    }

    private ChildJvm node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    @Override
    public void close() {
        nodes.values().forEach(ChildJvm::close);
    }
}
