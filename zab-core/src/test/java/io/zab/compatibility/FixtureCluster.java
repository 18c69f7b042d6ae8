package io.zab.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Applied;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * The three-node cluster that writes and reads the data fixtures.
 *
 * <p>This class is also compiled against the baseline release, so it uses only that release's public API. The cluster
 * name, the node ids and the snapshot format are stored in the fixtures and must not change.
 */
final class FixtureCluster implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);
    static final long NO_SNAPSHOTS = 1_000_000;

    /** The id of an observer without a data directory. */
    static final int OBSERVER = 9;

    static final Duration DEADLINE = Duration.ofSeconds(30);

    private final Path root;
    private final long snapshotEvery;
    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, ZabNode> nodes = new TreeMap<>();
    private final Map<Integer, Recorder> recorders = new TreeMap<>();
    private boolean dynamic;

    FixtureCluster(Path root, long snapshotEvery) {
        this.root = root;
        this.snapshotEvery = snapshotEvery;
    }

    Path dataDir(int id) {
        return root.resolve("node-" + id);
    }

    /** Lets the nodes that start later admit observers. */
    void admitObservers() {
        dynamic = true;
    }

    /** Makes a node record further transactions wrongly. */
    void diverge(int id) {
        recorders.get(id).suffix = " (wrong)";
    }

    /** Starts one node without waiting for a leader. */
    ZabNode start(int id) {
        Recorder recorder = new Recorder();
        ZabNodeBuilder builder = id == OBSERVER
                ? ZabNode.builder().observer().scratchDir(root)
                : ZabNode.builder().dataDir(dataDir(id));
        if (dynamic) {
            builder.dynamicMembership();
        } else {
            builder.fixedVoters();
        }
        ZabNode node = builder.cluster("fixture")
                .id(id)
                .peers("1=a:7400,2=b:7400,3=c:7400")
                .transport(network.transport(id))
                .stateMachine(recorder)
                .snapshotEvery(snapshotEvery, 1L << 28)
                .segmentBytes(64 * 1024)
                .proposeTimeout(DEADLINE)
                .start();
        nodes.put(id, node);
        recorders.put(id, recorder);
        return node;
    }

    void startAll() throws InterruptedException, TimeoutException {
        IDS.forEach(this::start);
        for (ZabNode node : nodes.values()) {
            node.awaitReady(DEADLINE);
        }
    }

    ZabNode node(int id) {
        return nodes.get(id);
    }

    CompletableFuture<Applied> propose(int id, String payload) {
        return node(id).propose(payload.getBytes(UTF_8));
    }

    /** Returns one line per transaction that the node has applied, using a linearizable read. */
    List<String> transactions(int id) {
        Recorder recorder = recorders.get(id);
        return node(id).read(() -> List.copyOf(recorder.lines), DEADLINE).join();
    }

    @Override
    public void close() {
        nodes.values().forEach(ZabNode::close);
    }

    /** Records every field of every transaction. */
    private static final class Recorder implements StateMachine {
        private final List<String> lines = new ArrayList<>();
        private volatile String suffix = "";

        @Override
        public byte[] apply(Transaction transaction) {
            lines.add(transaction.zxid() + " " + transaction.proposer() + " " + transaction.leaderTime() + " "
                    + UTF_8.decode(transaction.payload()) + suffix);
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            List<String> view = List.copyOf(lines);
            return out -> {
                out.writeInt(view.size());
                for (String line : view) {
                    out.writeUTF(line);
                }
            };
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.of(1, snapshot());
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            lines.clear();
            for (int left = in.readInt(); left > 0; left--) {
                lines.add(in.readUTF());
            }
        }
    }
}
