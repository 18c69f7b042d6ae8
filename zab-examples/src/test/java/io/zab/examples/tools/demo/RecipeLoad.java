package io.zab.examples.tools.demo;

import static io.zab.examples.tools.demo.ClusterUnderLoad.DEADLINE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.compatibility.EqualState;
import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Uses a lock, queues, the configuration store and a work group through each node in turn, on its own thread. Some
 * deliveries and all workers are left to expire, so that timers fire throughout.
 */
final class RecipeLoad implements AutoCloseable {
    private static final int ITEMS = 5;

    private final NodeClient client = new NodeClient();
    private final List<NodeProcess> nodes;
    /** Held for each round, and by a caller that needs the recipes to be quiet. */
    private final Semaphore turn = new Semaphore(1, true);

    private final Set<NodeProcess> served = ConcurrentHashMap.newKeySet();
    private final FutureTask<Void> rounds = new FutureTask<>(this::run);
    private final Thread thread = new Thread(rounds, "recipe-load");
    private volatile boolean stopped;
    private volatile String lastFailure = "none";

    // Read by other threads only after the rounds have ended.
    private final List<Long> tokens = new ArrayList<>();
    private final Set<String> keys = new HashSet<>();
    private final Set<String> offered = new HashSet<>();
    private final Set<String> delivered = new HashSet<>();

    RecipeLoad(List<NodeProcess> nodes) {
        this.nodes = nodes;
        thread.setDaemon(true);
        thread.start();
    }

    private Void run() throws InterruptedException {
        for (int round = 0; !stopped; round++) {
            NodeProcess node = nodes.get(round % nodes.size());
            turn.acquire();
            try {
                useRecipes(node, round);
                served.add(node);
            } catch (IOException e) {
                // The node may be restarting. awaitRoundOnEachNode() fails if it never serves again.
                lastFailure = "node " + node.id() + ": " + e;
            } finally {
                turn.release();
            }
        }
        return null;
    }

    private void useRecipes(NodeProcess node, int round) throws IOException, InterruptedException {
        String name = "round-" + round;
        call(node, "PUT", "/config/keys/" + name, name);
        keys.add(name);

        call(node, "POST", "/queues/later?delay=3600000", name);
        call(node, "POST", "/queues/jobs?delay=50", name);
        offered.add(name);
        take(node, round % 4 != 0);

        call(node, "PUT", "/work/shards/items/item-" + round % ITEMS + "?weight=" + (1 + round % 2), "");
        call(node, "POST", "/work/shards/workers?ttl=500", "");

        Map<String, ?> lock = call(node, "POST", "/locks/lock?ttl=500&wait=1000", "");
        tokens.add((Long) lock.get("token"));
        call(node, "DELETE", "/locks/lock/" + lock.get("request"), "");
    }

    private void take(NodeProcess node, boolean acknowledge) throws IOException, InterruptedException {
        Map<String, ?> message = call(node, "POST", "/queues/jobs/take?lease=500&wait=200", "");
        if (message.get("id") != null) {
            delivered.add((String) message.get("value"));
            if (acknowledge) {
                call(node, "POST", "/queues/jobs/ack/" + message.get("receipt"), "");
            }
        }
    }

    private Map<String, ?> call(NodeProcess node, String method, String path, String body)
            throws IOException, InterruptedException {
        NodeClient.Answer answer = client.send(node.http(), method, path, body.getBytes(UTF_8), DEADLINE);
        if (answer.status() != 200) {
            throw new IOException(method + " " + path + ": " + answer.error());
        }
        return answer.json();
    }

    /** Waits until every node has served a further round without a failure. */
    void awaitRoundOnEachNode() throws Exception {
        served.clear();
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (served.size() < nodes.size()) {
            if (rounds.isDone()) {
                rounds.get();
            }
            assertThat(deadline - System.nanoTime())
                    .as("time left for a round on each node; last failure: %s", lastFailure)
                    .isPositive();
            turn.acquire();
            turn.release();
        }
    }

    /**
     * Pauses the rounds and compares backups of all nodes at one zxid. They hold the whole replicated state, including
     * sessions and timers. Stop all other writers first.
     */
    void assertEqualState() throws Exception {
        turn.acquire();
        try {
            EqualState.assertOn(
                    nodes.size(),
                    id -> EqualState.backup(client, nodes.get(id - 1).http()));
        } finally {
            turn.release();
        }
    }

    /** Stops the rounds, and checks that tokens only grew and that no acknowledged key or message is lost. */
    void stopAndVerify() throws Exception {
        stopped = true;
        rounds.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
        assertThat(tokens).isSorted().doesNotHaveDuplicates();

        NodeProcess node = nodes.get(0);
        for (String key : keys) {
            assertThat(call(node, "GET", "/config/keys/" + key + "?timeout=" + DEADLINE.toMillis(), "")
                            .get("value"))
                    .isEqualTo(key);
        }
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (!delivered.containsAll(offered) && deadline - System.nanoTime() > 0) {
            try {
                take(node, true);
            } catch (IOException e) {
                lastFailure = e.toString();
            }
        }
        assertThat(delivered)
                .as("delivered messages; last failure: %s", lastFailure)
                .containsAll(offered);
    }

    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
    }
}
