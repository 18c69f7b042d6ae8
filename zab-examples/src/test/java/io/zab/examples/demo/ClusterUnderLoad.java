package io.zab.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.kv.KvClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Three node processes that are restarted while clients write through every node. */
final class ClusterUnderLoad implements AutoCloseable {
    static final Duration DEADLINE = Duration.ofSeconds(60);
    static final String CURRENT = System.getProperty("java.class.path");

    private static final int WRITES_PER_STEP = 50;

    final KvClient client = new KvClient();

    private final Ledger ledger = new Ledger();
    private final List<Writer> writers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final DemoCluster cluster;

    ClusterUnderLoad(Path directory) throws IOException {
        cluster = DemoCluster.prepare(3, directory, client);
    }

    /** Starts all nodes from a class path, and then the writers. */
    void start(String classPath) throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            node.start(classPath);
        }
        cluster.awaitAllReady(DEADLINE);
        startWriters();
        awaitProgress();
    }

    List<NodeProcess> nodes() {
        return cluster.nodes();
    }

    Map<String, ?> status(NodeProcess node) throws Exception {
        return client.get(node.http(), "/status", DEADLINE).json();
    }

    /** Stops the writers, and checks that every node has every acknowledged write and that no request failed. */
    void stopAndVerify() throws Exception {
        stopWriters();
        Verdict verdict = Verifier.verify(ledger, finalStates());
        assertThat(verdict.good()).as("%s", verdict).isTrue();
        assertThat(ledger.failed())
                .as("failed requests: refused %s, unknown %s", ledger.refused(), ledger.unknowns())
                .isZero();
    }

    @Override
    public void close() throws InterruptedException {
        writers.forEach(Writer::stop);
        for (NodeProcess node : cluster.nodes()) {
            node.kill();
        }
    }

    NodeProcess leader() throws InterruptedException {
        return cluster.node(cluster.awaitAllReady(DEADLINE).id());
    }

    /** Restarts a node on its existing data directory, which must still be that of a voting member. */
    void restart(NodeProcess node, String classPath) throws Exception {
        node.close();
        node.start(classPath);
        cluster.awaitAllReady(DEADLINE);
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

    private void startWriters() {
        for (NodeProcess node : cluster.nodes()) {
            Writer writer = new Writer(
                    node.id(),
                    node.id() - 1,
                    cluster.nodes(),
                    client,
                    ledger,
                    new FailoverWatch(),
                    new PauseWatch(),
                    new Throttle(Duration.ZERO));
            Thread thread = new Thread(writer, "writer-" + node.id());
            thread.setDaemon(true);
            writers.add(writer);
            threads.add(thread);
            thread.start();
        }
    }

    private void stopWriters() throws InterruptedException {
        writers.forEach(Writer::stop);
        for (Thread thread : threads) {
            thread.join(DEADLINE.toMillis());
            assertThat(thread.isAlive())
                    .as("%s is still running", thread.getName())
                    .isFalse();
        }
    }

    /** Waits until the writers have made progress and every node has served linearizable reads meanwhile. */
    void awaitProgress() throws Exception {
        int target = ledger.acknowledged().size() + WRITES_PER_STEP;
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        do {
            assertThat(deadline - System.nanoTime())
                    .as("time left for %d more writes", WRITES_PER_STEP)
                    .isPositive();
            for (NodeProcess node : cluster.nodes()) {
                KvClient.Answer answer = client.get(node.http(), "/kv/absent", DEADLINE);
                assertThat(answer.status())
                        .as("read at node %d: %s", node.id(), answer.text())
                        .isEqualTo(404);
            }
        } while (ledger.acknowledged().size() < target);
    }

    private List<NodeState> finalStates() throws Exception {
        List<NodeState> states = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            // A linearizable read returns only after the node has applied every acknowledged write.
            assertThat(client.get(node.http(), "/kv/absent", DEADLINE).status()).isEqualTo(404);
            states.add(NodeState.of(node, client));
        }
        return states;
    }
}
