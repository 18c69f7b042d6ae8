package io.zab.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.compatibility.BaselineRelease;
import io.zab.examples.kv.KvClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades three processes from the baseline release to the current code, one at a time, while clients write through
 * every node. Each version leads followers of the other version and synchronizes one of them after a restart.
 */
@Tag("long")
@Timeout(300)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGTERM and Bash")
class RollingUpgradeTest {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final int WRITES_PER_STEP = 50;

    private static String baseline;

    private final KvClient client = new KvClient();
    private final Ledger ledger = new Ledger();
    private final List<Writer> writers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private DemoCluster cluster;

    @BeforeAll
    static void buildBaseline() throws Exception {
        baseline = BaselineRelease.exampleJar().toString();
    }

    @AfterEach
    void stopEverything() throws InterruptedException {
        writers.forEach(Writer::stop);
        if (cluster != null) {
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
            }
        }
    }

    @Test
    void upgradeUnderLoadLosesNoWriteAndFailsNoRequest(@TempDir Path directory) throws Exception {
        String current = System.getProperty("java.class.path");
        cluster = DemoCluster.prepare(3, directory, client);
        for (NodeProcess node : cluster.nodes()) {
            node.start(baseline);
        }
        cluster.awaitAllReady(DEADLINE);
        startWriters();
        awaitProgress();

        // An old leader synchronizes new followers.
        List<NodeProcess> old = new ArrayList<>(cluster.nodes());
        while (old.size() > 1) {
            NodeProcess leader = leader();
            NodeProcess follower = old.stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow();
            restart(follower, current);
            old.remove(follower);
        }

        // The old leader transfers leadership to a new node, which then synchronizes it as an old follower.
        NodeProcess last = old.get(0);
        restart(last, baseline);
        assertThat(leader().id()).as("leader after the last old node restarted").isNotEqualTo(last.id());

        KvClient.Answer early = offer(leader());
        assertThat(early.error()).contains("not active yet");
        assertThat(early.notApplied()).isTrue();
        restart(last, current);

        // With the last old node gone, the recipes become active under the same load.
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (offer(last).status() != 200) {
            assertThat(deadline - System.nanoTime())
                    .as("time left for activation")
                    .isPositive();
            awaitProgress();
        }
        awaitProgress();

        stopWriters();

        Verdict verdict = Verifier.verify(ledger, finalStates());
        assertThat(verdict.good()).as("%s", verdict).isTrue();
        assertThat(ledger.failed())
                .as("failed requests: refused %s, unknown %s", ledger.refused(), ledger.unknowns())
                .isZero();
    }

    private KvClient.Answer offer(NodeProcess node) throws Exception {
        return client.send(node.http(), "POST", "/queues/upgrade?timeout=30000", new byte[] {1}, DEADLINE);
    }

    private NodeProcess leader() throws InterruptedException {
        return cluster.node(cluster.awaitAllReady(DEADLINE).id());
    }

    /** Restarts a node on its existing data directory, which must still be that of a voting member. */
    private void restart(NodeProcess node, String classPath) throws Exception {
        node.close();
        node.start(classPath);
        cluster.awaitAllReady(DEADLINE);
        node.serves();
        awaitProgress();
        Map<String, ?> status = client.get(node.http(), "/status", DEADLINE).json();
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
    private void awaitProgress() throws Exception {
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
