package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Node processes that are restarted, added and removed while clients write through every node. */
final class ClusterUnderLoad implements AutoCloseable {
    static final Duration DEADLINE = Duration.ofSeconds(60);
    static final String CURRENT = System.getProperty("java.class.path");

    private static final int WRITES_PER_STEP = 50;
    private static final int RELAUNCHES_MAX = 10;
    private static final String READ = "/kv/absent?timeout=" + DEADLINE.toMillis();

    private record Load(Writer writer, Thread thread) {}

    final NodeClient client = new NodeClient();
    final Ledger ledger = new Ledger();

    private final Map<NodeProcess, Load> loads = new HashMap<>();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final DemoCluster cluster = new DemoCluster(nodes, client);
    private final Throttle throttle = new Throttle(Duration.ofMillis(200));
    private final MachineStalls stalls = new MachineStalls();
    /** The class paths of the nodes that run a released version. */
    private final Map<NodeProcess, String> releases = new HashMap<>();
    /** Writes that were in flight on a closing node when a stall of the machine used up its time to finish them. */
    private final Set<Unknown> cutOffByStalls = new HashSet<>();

    private int writersStarted;
    private int relaunches;

    /** Prepares three nodes. */
    ClusterUnderLoad(Path directory) throws IOException {
        nodes.addAll(DemoCluster.prepare(3, directory, client).nodes());
    }

    /** Creates a cluster without nodes. */
    ClusterUnderLoad() {}

    /** Slows the writers until all nodes are ready again, which leaves a starting JVM some CPU time. */
    void throttleForStart() {
        throttle.engage();
    }

    /** Starts all nodes from a class path, and then the writers. */
    void start(String classPath) throws Exception {
        for (NodeProcess node : nodes) {
            launch(node, classPath);
        }
        awaitReadyAndLoad();
    }

    private void launch(NodeProcess node, String classPath) throws IOException {
        releases.compute(node, (_, _) -> classPath.equals(CURRENT) ? null : classPath);
        node.start(classPath);
    }

    /** Version 0.1.0 exits if it cannot bind its port within 2 s, so it is started again after that failure only. */
    private void awaitAllReady(Duration timeout) throws IOException, InterruptedException {
        try {
            cluster.awaitAllReady(timeout);
        } catch (DemoFailed e) {
            NodeProcess slow = releases.keySet().stream()
                    .filter(node -> !node.alive() && node.lastWords().contains("threads of its transport are held up"))
                    .findFirst()
                    .filter(_ -> ++relaunches <= RELAUNCHES_MAX)
                    .orElseThrow(() -> e);
            slow.start(releases.get(slow));
            awaitAllReady(timeout);
        }
    }

    /** Starts a further node without waiting for it. */
    void add(NodeProcess node) throws IOException {
        throttleForStart();
        include(node);
        node.start();
    }

    /** Adds a node that is already running. */
    void include(NodeProcess node) {
        nodes.add(node);
    }

    /** Waits until all nodes are ready, and starts a writer for each node that has none. */
    void awaitReadyAndLoad() throws Exception {
        // On an overloaded machine, a JVM that competes with several running nodes takes over a minute to start.
        awaitAllReady(DEADLINE.multipliedBy(3));
        throttle.release();
        nodes.forEach(node -> loads.computeIfAbsent(node, this::startWriter));
        awaitProgress();
    }

    /** Stops a node's writer and then the node, for good. */
    void retire(NodeProcess node) throws Exception {
        stopWriter(node);
        node.close();
        nodes.remove(node);
    }

    List<NodeProcess> nodes() {
        return List.copyOf(nodes);
    }

    /** Returns the value of {@code --server} for all nodes. */
    String servers() {
        return nodes.stream().map(node -> node.http().toString()).collect(Collectors.joining(","));
    }

    Map<String, ?> status(NodeProcess node) throws Exception {
        return client.get(node.http(), "/status", DEADLINE).json();
    }

    /** Stops the writers, and checks that every node has every acknowledged write and that no request failed. */
    void stopAndVerify() throws Exception {
        stopWriters();
        Verdict verdict = Verifier.verify(ledger, finalStates());
        assertThat(verdict.good()).as("%s", verdict).isTrue();
        assertNoRequestFailed();
    }

    void assertNoRequestFailed() {
        assertThat(ledger.refused()).as("refused writes").isEmpty();
        assertThat(ledger.unknowns().notKilled())
                .as("writes with an unknown outcome")
                .filteredOn(write -> !cutOffByStalls.contains(write))
                .isEmpty();
    }

    @Override
    public void close() throws InterruptedException {
        stalls.close();
        loads.values().forEach(load -> load.writer().stop());
        for (NodeProcess node : nodes) {
            node.kill();
        }
    }

    NodeProcess leader() throws InterruptedException {
        int id = cluster.awaitAllReady(DEADLINE).id();
        return nodes.stream().filter(node -> node.id() == id).findFirst().orElseThrow();
    }

    /** Restarts a node on its existing data directory, which must still be that of a voting member. */
    void restart(NodeProcess node, String classPath) throws Exception {
        List<Unknown> earlier = ledger.unknowns().notKilled();
        int stallsBefore = stalls.count();
        node.close();
        boolean stalled = stalls.count() > stallsBefore;
        throttleForStart();
        launch(node, classPath);
        awaitAllReady(DEADLINE);
        if (stalled) {
            ledger.unknowns().notKilled().stream()
                    .filter(write -> write.node() == node.id() && !earlier.contains(write))
                    .forEach(cutOffByStalls::add);
        }
        throttle.release();
        node.serves();
        awaitProgress();
        Map<String, ?> status = status(node);
        assertThat(status.get("quarantine"))
                .as("quarantine of node %d", node.id())
                .isNull();
        assertThat(status.get("counts"))
                .as("node %d is a voting member", node.id())
                .isEqualTo(true);
    }

    private Load startWriter(NodeProcess node) {
        Writer writer = new Writer(
                ++writersStarted,
                nodes.indexOf(node),
                nodes(),
                client,
                ledger,
                new FailoverWatch(),
                new PauseWatch(),
                throttle);
        Thread thread = new Thread(writer, "writer-" + node.id());
        thread.setDaemon(true);
        thread.start();
        return new Load(writer, thread);
    }

    void stopWriters() throws InterruptedException {
        for (NodeProcess node : List.copyOf(loads.keySet())) {
            stopWriter(node);
        }
    }

    private void stopWriter(NodeProcess node) throws InterruptedException {
        Load load = loads.remove(node);
        load.writer().stop();
        load.thread().join(DEADLINE.toMillis());
        assertThat(load.thread().isAlive())
                .as("%s is still running", load.thread().getName())
                .isFalse();
    }

    /** Waits until the writers have made progress and every node has served linearizable reads meanwhile. */
    void awaitProgress() throws Exception {
        int target = ledger.acknowledged().size() + WRITES_PER_STEP;
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        do {
            assertThat(deadline - System.nanoTime())
                    .as("time left for %d more writes", WRITES_PER_STEP)
                    .isPositive();
            for (NodeProcess node : nodes) {
                NodeClient.Answer answer = client.get(node.http(), READ, DEADLINE);
                assertThat(answer.status())
                        .as("read at node %d: %s", node.id(), answer.text())
                        .isEqualTo(404);
            }
        } while (ledger.acknowledged().size() < target);
    }

    private List<NodeState> finalStates() throws Exception {
        List<NodeState> states = new ArrayList<>();
        for (NodeProcess node : nodes) {
            // A linearizable read returns only after the node has applied every acknowledged write.
            assertThat(client.get(node.http(), READ, DEADLINE).status()).isEqualTo(404);
            states.add(NodeState.of(node, client));
        }
        return states;
    }
}
