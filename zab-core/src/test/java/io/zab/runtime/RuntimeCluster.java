package io.zab.runtime;

import io.zab.FailoverStep;
import io.zab.NodeListener;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.transport.InMemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A test cluster in one JVM, with an in-memory network, storage that survives restarts, and a {@link Journal} per node.
 * It waits for conditions instead of sleeping, and dumps the nodes' state on a timeout.
 */
final class RuntimeCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    final InMemoryNetwork network = new InMemoryNetwork();
    private final String name;
    private final int size;
    private final Map<Integer, Storage> storages = new TreeMap<>();
    private final Map<Integer, Journal> journals = new TreeMap<>();
    private final Map<Integer, ZabNode> nodes = new ConcurrentSkipListMap<>();
    private final Map<Integer, Recorder> recorders = new TreeMap<>();
    private final Object events = new Object();

    /** Every change to the leader role on any node, as reported to the listeners. */
    final List<RoleChange> leaderships = new CopyOnWriteArrayList<>();

    /** Records a node's listener events in order. */
    final class Recorder implements NodeListener {
        final List<RoleChange> roles = new CopyOnWriteArrayList<>();
        final List<FailoverStep> steps = new CopyOnWriteArrayList<>();
        final List<Boolean> ready = new CopyOnWriteArrayList<>();
        final List<Throwable> fatal = new CopyOnWriteArrayList<>();

        @Override
        public void onRoleChange(RoleChange change) {
            roles.add(change);
            if (change.to() == Role.LEADING) {
                leaderships.add(change);
            }
            happened();
        }

        @Override
        public void onFailoverStep(FailoverStep step) {
            steps.add(step);
            happened();
        }

        @Override
        public void onReady(boolean is) {
            ready.add(is);
            happened();
        }

        @Override
        public void onFatalError(Throwable cause) {
            fatal.add(cause);
            happened();
        }
    }

    RuntimeCluster(String name, int size) {
        this.name = name;
        this.size = size;
    }

    /** Three peers, started and ready. */
    static RuntimeCluster ready(String name) {
        RuntimeCluster cluster = new RuntimeCluster(name, 3);
        try {
            cluster.startAll();
            cluster.awaitAllReady();
            return cluster;
        } catch (Throwable t) {
            cluster.close();
            throw t;
        }
    }

    void startAll() {
        ids().forEach(id -> start(id));
    }

    ZabNode start(int id) {
        return start(id, _ -> {});
    }

    /** Starts a peer on its previous storage, with a new, empty state machine. */
    ZabNode start(int id, Consumer<ZabNodeBuilder> change) {
        return start(id, new Journal(), change);
    }

    ZabNode start(int id, Journal journal, Consumer<ZabNodeBuilder> change) {
        Recorder recorder = new Recorder();
        ZabNodeBuilder builder = ZabNode.builder()
                .cluster(name)
                .id(id)
                .peers(peers())
                .storage(storages.computeIfAbsent(id, _ -> Storage.inMemory()))
                .transport(network.transport(id))
                .stateMachine(journal)
                .listener(recorder);
        change.accept(builder);
        ZabNode node = builder.start();
        nodes.put(id, node);
        journals.put(id, journal);
        recorders.put(id, recorder);
        return node;
    }

    private String peers() {
        return ids().stream().map(id -> id + "=memory-" + id + ":1").collect(Collectors.joining(","));
    }

    List<Integer> ids() {
        return IntStream.rangeClosed(1, size).boxed().toList();
    }

    ZabNode node(int id) {
        return nodes.get(id);
    }

    Journal journal(int id) {
        return journals.get(id);
    }

    Recorder recorder(int id) {
        return recorders.get(id);
    }

    void close(int id) {
        nodes.get(id).close();
    }

    /** Waits for a ready leader and returns its id. */
    int leader() {
        int[] found = new int[1];
        await("a leader", () -> {
            for (int id : nodes.keySet()) {
                NodeStatus status = nodes.get(id).status();
                if (status.role() == Role.LEADING && status.ready()) {
                    found[0] = id;
                }
            }
            return found[0] != 0;
        });
        return found[0];
    }

    int follower() {
        int leader = leader();
        return ids().stream().filter(id -> id != leader).findFirst().orElseThrow();
    }

    List<Integer> followers() {
        int leader = leader();
        return ids().stream().filter(id -> id != leader).toList();
    }

    void awaitAllReady() {
        await(
                "all ready",
                () -> nodes.values().stream().allMatch(node -> node.status().ready()));
    }

    void awaitReady(Integer... ids) {
        await(
                "ready " + List.of(ids),
                () -> List.of(ids).stream()
                        .allMatch(id -> nodes.get(id).status().ready()));
    }

    /** Waits until listeners have seen at least {@code count} leaderships. They lag behind the status. */
    void awaitLeaderships(int count) {
        await(count + " leaderships", () -> leaderships.size() >= count);
    }

    /** Waits until the given peers have applied at least {@code lines} lines. */
    void awaitLines(int lines, Integer... ids) {
        await(
                lines + " lines applied at " + List.of(ids),
                () -> List.of(ids).stream()
                        .allMatch(id -> journals.get(id).lines().size() >= lines));
    }

    /** Waits until the leader has the follower's acknowledgement of {@code zxid}, so that a rollback is detectable. */
    void awaitAcknowledged(int follower, Zxid zxid) {
        await(
                "peer " + follower + " has acknowledged " + zxid,
                () -> node(leader()).status().peers().stream()
                        .filter(peer -> peer.id().equals(PeerId.of(follower)))
                        .anyMatch(peer -> peer.acknowledged() != null
                                && !peer.acknowledged().isBefore(zxid)));
    }

    void happened() {
        synchronized (events) {
            events.notifyAll();
        }
    }

    /**
     * Waits until {@code condition} holds, checking after each event and every few milliseconds. The condition runs
     * without the monitor, because it may wait for a future that completes on a listener's thread.
     */
    void await(String what, BooleanSupplier condition) {
        long until = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - until > 0) {
                throw new AssertionError("Timed out waiting for: " + what + "\n" + dump());
            }
            synchronized (events) {
                try {
                    TimeUnit.MILLISECONDS.timedWait(events, 5);
                } catch (InterruptedException e) {
                    throw new AssertionError("interrupted", e);
                }
            }
        }
    }

    String dump() {
        List<String> seen = new ArrayList<>();
        nodes.forEach((id, node) -> {
            NodeStatus status = node.status();
            seen.add("peer " + id + ": " + status.role() + " epoch " + status.epoch() + " leader " + status.leader()
                    + " ready "
                    + status.ready() + " last " + status.lastZxid() + " durable " + status.durableZxid() + " committed "
                    + status.committedZxid() + " applied "
                    + status.appliedZxid() + " lines "
                    + journals.get(id).lines().size() + " outstanding "
                    + status.outstandingRequests() + " missing " + status.notReadyReason() + " failure "
                    + status.failure());
            status.roleChanges().forEach(change -> seen.add("    " + change));
            status.failoverSteps().stream()
                    .skip(Math.max(0, status.failoverSteps().size() - 12))
                    .forEach(step -> seen.add("    " + step));
        });
        return String.join("\n", seen);
    }

    @Override
    public void close() {
        nodes.values().forEach(ZabNode::close);
    }
}
