package io.zab.testkit.cluster;

import io.zab.Backups;
import io.zab.Timeouts;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.protocol.DriverControl;
import io.zab.protocol.PeerSettings;
import io.zab.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Starts and ends the nodes of a {@link TestCluster}, which documents the operations. Changed under the cluster's lock;
 * read by any thread.
 */
final class ClusterNodes<T extends @Nullable Object> {
    private static final Timeouts TIMEOUTS =
            new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(2), Duration.ofMillis(1800));

    /** Numbers the clusters, so that the log lines and threads of parallel tests can be told apart. */
    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    private final String name = "test" + CLUSTERS.incrementAndGet();
    private final Roster roster;
    private final BiFunction<Integer, ZabNodeBuilder, T> setup;
    private final ClusterNetwork network;
    private final AppliedTransactions transactions = new AppliedTransactions();

    /** Each node's latest incarnation. Readable without the lock, because callbacks may run during a kill. */
    private final Map<Integer, Incarnation<T>> nodes = new ConcurrentSkipListMap<>();

    /** The highest zxid that an ended incarnation had applied. */
    private volatile Zxid appliedByEnded = Zxid.NONE;

    private volatile boolean closed;

    private @Nullable RestoredStorage restored;

    /** The voters before a restore that has not added them again yet, perhaps because it failed. */
    private @Nullable List<Integer> votersToRestore;

    ClusterNodes(Roster roster, ClusterNetwork network, BiFunction<Integer, ZabNodeBuilder, T> setup) {
        this.roster = roster;
        this.network = network;
        this.setup = setup;
        roster.ids().forEach(network::add);
    }

    List<Integer> voters() {
        learnVoters();
        return roster.voters();
    }

    List<Integer> add(Roster.Kind kind, int count) {
        requireOpen();
        List<Integer> added = roster.add(kind, count);
        added.forEach(network::add);
        try {
            added.forEach(this::start);
        } catch (RuntimeException | Error e) {
            added.stream().filter(id -> !nodes.containsKey(id)).forEach(this::forget);
            throw e;
        }
        return added;
    }

    void remove(int id) {
        requireOpen();
        if (voters().contains(id)) {
            throw new IllegalStateException("Cannot remove node " + id + ": it is a voter. Call changeVoters first");
        }
        if (!incarnation(id).hasEnded()) {
            stop(id);
        }
        forget(id);
    }

    private void forget(int id) {
        roster.remove(id);
        nodes.remove(id);
        network.remove(id);
    }

    private void learnVoters() {
        nodes.values().forEach(node -> roster.learnVoters(node.node()));
    }

    void kill(int id) {
        Incarnation<T> node = requireUp(id, "kill");
        node.kill();
        onEnded(id, node);
    }

    void stop(int id) {
        Incarnation<T> node = requireUp(id, "stop");
        if (node.isPaused()) {
            throw new IllegalStateException("Cannot stop node " + id + ": it is paused. Resume or kill it");
        }
        node.stop();
        onEnded(id, node);
    }

    void start(int id) {
        requireOpen();
        requireId(id);
        Incarnation<T> previous = nodes.get(id);
        if (previous != null && !previous.hasEnded()) {
            throw new IllegalStateException(
                    "Cannot start node " + id + ": it was not killed or stopped. Use restart(" + id + ")");
        }
        ZabNodeBuilder builder = ZabNode.builder()
                .cluster(name)
                .storage(roster.storage(id))
                .timeouts(TIMEOUTS)
                .proposeTimeout(ClusterWaits.WAIT);
        if (restored != null) {
            builder.diskReserve(0); // The temporary directory may be on a small disk.
        }
        T value = setup.apply(id, builder);
        Transport transport = network.transport(id);
        learnVoters();
        roster.configure(id, builder);
        ZabNode node = builder.transport(transport).start();
        ((DriverControl) node).observeTransactions(transactions::add);
        ((DriverControl) node).stopIfSnapshotThrows();
        nodes.put(id, new Incarnation<>(builder, node, transport, value));
    }

    /** Runs the setup function to get new state machines. */
    ZabNodeBuilder setUpUnstarted(int id) {
        ZabNodeBuilder builder = ZabNode.builder();
        var _ = setup.apply(id, builder);
        return builder;
    }

    void pause(int id) {
        Incarnation<T> node = requireUp(id, "pause");
        if (node.isPaused()) {
            throw new IllegalStateException("Cannot pause node " + id + ": it is paused already");
        }
        node.pause();
        network.pause(id);
    }

    void resume(int id) {
        Incarnation<T> node = requireUp(id, "resume");
        if (!node.isPaused()) {
            throw new IllegalStateException("Cannot resume node " + id + ": it is not paused");
        }
        network.resume(id);
        node.resume();
    }

    private void onEnded(int id, Incarnation<T> node) {
        network.resume(id);
        appliedByEnded = Zxid.max(appliedByEnded, node.node().status().appliedZxid());
    }

    /** Replaces all nodes with new ones, of which only the first voter has data. Returns the former voters. */
    List<Integer> restore(Path backup) {
        requireOpen();
        Zxid zxid = Backups.verify(backup);
        List<Integer> voters = votersToRestore == null
                ? voters()
                : votersToRestore.stream().filter(roster::contains).toList();
        if (voters.size() > PeerSettings.VOTERS_MAX) {
            throw new IllegalStateException("Cannot restore a cluster of " + voters.size()
                    + " voters: a restored cluster can have at most " + PeerSettings.VOTERS_MAX + ". Use fewer nodes");
        }
        int first = voters.getFirst();
        // The setup function may have changed the name.
        String cluster = incarnation(first).node().status().cluster();
        votersToRestore = voters;
        killAll();
        network.heal();
        RestoredStorage storage = RestoredStorage.create(backup, zxid, appliedByEnded, cluster, first);
        deleteRestored();
        restored = storage;
        roster.replaceStorage(first, storage.storage());
        roster.ids().forEach(this::start);
        return voters;
    }

    void onRestored() {
        votersToRestore = null;
    }

    private void killAll() {
        Map<Integer, Incarnation<T>> up = new TreeMap<>(nodes);
        up.values().removeIf(Incarnation::hasEnded);
        // Freeze all nodes first, so that none reacts to the others' deaths.
        up.values().forEach(Incarnation::requestPause);
        up.forEach((id, node) -> {
            node.kill();
            onEnded(id, node);
        });
    }

    private void deleteRestored() {
        RestoredStorage old = restored;
        restored = null;
        if (old != null) {
            old.delete();
        }
    }

    void close() {
        closed = true;
        killAll();
        roster.deleteDatabases();
        deleteRestored();
    }

    AppliedTransactions transactions() {
        return transactions;
    }

    Zxid appliedByEnded() {
        return appliedByEnded;
    }

    /** Throws an {@link AssertionError} if a node has stopped because of a failure. */
    void requireNoFailure() {
        nodes.forEach((id, node) -> {
            Throwable failure = node.node().status().failure();
            if (failure != null && !node.hasEnded()) {
                throw new AssertionError("Node " + id + " has failed and cannot converge\n" + this, failure);
            }
        });
    }

    List<ZabNode> running() {
        return nodes.values().stream()
                .filter(Incarnation::isRunning)
                .map(Incarnation::node)
                .toList();
    }

    @Override
    public String toString() {
        List<String> lines = new ArrayList<>();
        nodes.forEach((id, node) -> lines.add("node " + id + ": " + node));
        lines.add("network: " + network);
        return lines.stream().collect(Collectors.joining("\n  ", "Test cluster \"" + name + "\"\n  ", ""));
    }

    private Incarnation<T> requireUp(int id, String action) {
        requireOpen();
        Incarnation<T> node = incarnation(id);
        if (node.hasEnded()) {
            throw new IllegalStateException("Cannot " + action + " node " + id + ": it is down. Start it first");
        }
        return node;
    }

    Incarnation<T> incarnation(int id) {
        requireId(id);
        return Objects.requireNonNull(nodes.get(id));
    }

    void requireId(int id) {
        if (!roster.contains(id)) {
            throw new IllegalArgumentException(
                    "The test cluster has no node " + id + ". Its nodes are " + roster.ids());
        }
    }

    void requireOpen() {
        if (closed) {
            throw new IllegalStateException("The test cluster is closed. Start a new one");
        }
    }
}
