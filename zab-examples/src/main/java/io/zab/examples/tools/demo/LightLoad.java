package io.zab.examples.tools.demo;

import io.zab.http.internal.page.TrafficHistory;
import io.zab.server.client.LockClient;
import io.zab.server.client.NodeClient;
import io.zab.server.client.NodeClient.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The clients of the web demo: writers, lock holders, workers and a queue. They use a fixed set of keys and names and
 * remember nothing, so they can run for any length of time.
 */
final class LightLoad {
    private static final int WRITERS = 3;
    private static final int KEYS = 100;
    private static final Duration WRITE_PAUSE = Duration.ofMillis(30);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration REQUEST = Duration.ofSeconds(2);
    private static final List<String> LOCKS = List.of("billing", "nightly-report");
    private static final Duration LOCK_TTL = Duration.ofSeconds(3);
    private static final String QUEUE = "/queues/emails";
    private static final int BACKLOG_MAX = 50;

    /** All consumers together are a little faster than the producer, so a backlog builds up while a node is down. */
    private static final Duration WORK_PER_MESSAGE_AND_NODE = Duration.ofMillis(200);

    private final List<ControlledNode> nodes;
    private final int founders;
    private final NodeClient client;
    private final RecipeRequests requests;
    private final TrafficHistory traffic;
    private final List<Background> clients = new ArrayList<>();

    /** @param founders how many of the nodes run from the start */
    LightLoad(List<ControlledNode> nodes, int founders, NodeClient client, TrafficHistory traffic) {
        this.nodes = nodes;
        this.founders = founders;
        this.client = client;
        this.requests = new RecipeRequests(client);
        this.traffic = traffic;
    }

    /** Starts the clients. The leader gets a head start on the first lock, so that the first failover moves it. */
    void start(int leader) {
        for (int writer = 0; writer < WRITERS; writer++) {
            int home = writer;
            run("writer", WRITE_PAUSE, () -> write(home));
        }
        DemoWorkers workers = new DemoWorkers(
                nodes.stream().map(ControlledNode::process).toList(),
                founders,
                requests,
                process -> nodes.get(process.id() - 1).view().serves());
        run("workers", PAUSE, workers::step);
        run("producer", PAUSE, this::produce);
        long started = System.nanoTime();
        for (ControlledNode node : nodes) {
            run("consumer", Duration.ofMillis(10), () -> consume(node));
            for (String lock : LOCKS) {
                boolean first = node.process().id() == (leader - 1 + LOCKS.indexOf(lock)) % founders + 1;
                run("lock-client", PAUSE, () -> {
                    if (first || System.nanoTime() - started > REQUEST.toNanos()) {
                        hold(node, lock);
                    }
                });
            }
        }
    }

    private void run(String name, Duration pause, Background.Step step) {
        Background thread = new Background(name, pause, step);
        clients.add(thread);
        thread.start();
    }

    void cancel() {
        clients.forEach(Background::cancel);
    }

    /** Returns the first node from the given index on that serves requests, and waits while there is none. */
    private NodeProcess servingNode(int from) throws InterruptedException {
        while (true) {
            for (int i = 0; i < nodes.size(); i++) {
                ControlledNode node = nodes.get((from + i) % nodes.size());
                if (node.view().serves()) {
                    return node.process();
                }
            }
            Thread.sleep(WRITE_PAUSE);
        }
    }

    /** Writes one key. A retry goes to the next node, and is safe because it writes the same value. */
    private void write(int home) throws InterruptedException {
        String key = "demo-" + ThreadLocalRandom.current().nextInt(KEYS);
        long started = System.nanoTime();
        byte[] value = Long.toString(System.currentTimeMillis()).getBytes(StandardCharsets.UTF_8);
        for (int next = home; !put(servingNode(next), key, value); next = (next + 1) % nodes.size()) {
            Thread.sleep(WRITE_PAUSE);
        }
        traffic.record(System.nanoTime() - started);
    }

    private boolean put(NodeProcess node, String key, byte[] value) throws InterruptedException {
        try {
            return client.put(node.http(), key, value, REQUEST).status() == 200;
        } catch (IOException _) {
            return false;
        }
    }

    private void produce() throws InterruptedException {
        NodeProcess node = servingNode(0);
        if (requests.send(node, "GET", QUEUE).json().get("ready") instanceof Number ready
                && ready.longValue() < BACKLOG_MAX) {
            requests.send(node, "POST", QUEUE, "welcome");
        }
    }

    private void consume(ControlledNode node) throws InterruptedException {
        if (node.view().serves()
                && requests.send(node.process(), "POST", QUEUE + "/take?lease=10000&wait=1000")
                                .json()
                                .get("receipt")
                        instanceof String receipt) {
            long present = nodes.stream()
                    .filter(each -> each.view().state() != ControlledNode.State.ABSENT)
                    .count();
            Thread.sleep(WORK_PER_MESSAGE_AND_NODE.toMillis() * present);
            requests.send(node.process(), "POST", QUEUE + "/ack/" + receipt);
        } else {
            Thread.sleep(PAUSE);
        }
    }

    /** Waits for a lock at one node, and keeps it until that node fails. */
    private void hold(ControlledNode node, String name) throws InterruptedException {
        if (!node.view().serves()) {
            return;
        }
        try {
            Answer answer = LockClient.request(client, node.process().http(), name, LOCK_TTL, null, REQUEST);
            if (answer.status() == 200 || answer.status() == 202) {
                hold(new LockClient(client, node.process().http(), name, LOCK_TTL, answer));
            }
        } catch (IOException _) {
            // The node is down. The next step asks again, and the abandoned request expires.
        }
    }

    private static void hold(LockClient lock) throws IOException, InterruptedException {
        try {
            while (lock.poll().status() == 202) {
                // The request is still queued.
            }
            while (!lock.isLost() && lock.remainingNanos() > 0) {
                Thread.sleep(PAUSE);
            }
        } finally {
            lock.release();
        }
    }
}
