package io.zab.examples.tools.demo;

import io.zab.server.client.NodeClient.Answer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Offers and consumes queue messages through all nodes in turn, and finds the accepted ones that never arrive. */
final class QueueTraffic {
    private static final String QUEUE = "/queues/demo-messages";

    /** The number of messages to keep in the queue, so that each kill finds some there. */
    private static final int BACKLOG = 5;

    private final List<NodeProcess> nodes;
    private final RecipeRequests requests;
    private final Set<String> outstanding = new HashSet<>();
    private int steps;
    private int accepted;

    QueueTraffic(List<NodeProcess> nodes, RecipeRequests requests) {
        this.nodes = nodes;
        this.requests = requests;
    }

    /** Offers one message and consumes one. Called by one thread. */
    void step() throws InterruptedException {
        String message = "message-" + ++steps;
        if (requests.send(nodes.get(steps % nodes.size()), "POST", QUEUE, message)
                        .status()
                == 200) {
            outstanding.add(message);
            accepted++;
        }
        if (outstanding.size() > BACKLOG) {
            consume(nodes.get((steps + 1) % nodes.size()), 0);
        }
    }

    /** Takes a message and never acknowledges it, so that the cluster has to deliver it again. Any thread. */
    void abandonOneAt(NodeProcess node) throws InterruptedException {
        take(node, 0);
    }

    private Map<String, ?> take(NodeProcess node, int waitMillis) throws InterruptedException {
        return requests.send(node, "POST", QUEUE + "/take?lease=3000&wait=" + waitMillis)
                .json();
    }

    private boolean consume(NodeProcess node, int waitMillis) throws InterruptedException {
        Map<String, ?> delivery = take(node, waitMillis);
        if (!(delivery.get("value") instanceof String message)) {
            return false;
        }
        Answer ack = requests.send(node, "POST", QUEUE + "/ack/" + delivery.get("receipt"));
        // After an acknowledgement that was certainly not applied, the message must arrive again.
        if (ack.status() != RecipeRequests.NOT_SENT && !ack.notApplied()) {
            outstanding.remove(message);
        }
        return true;
    }

    /** Consumes the rest, once the steps have stopped. Returns the accepted messages that did not arrive. */
    List<String> drain(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        NodeProcess node = nodes.getFirst();
        while (!outstanding.isEmpty() && System.nanoTime() - deadline < 0) {
            if (!consume(node, 200) && isEmpty(node)) {
                break;
            }
        }
        return outstanding.stream().sorted().toList();
    }

    private boolean isEmpty(NodeProcess node) throws InterruptedException {
        Map<String, ?> stats = requests.send(node, "GET", QUEUE).json();
        return Stream.of("ready", "leased", "delayed")
                .allMatch(state -> Long.valueOf(0).equals(stats.get(state)));
    }

    int accepted() {
        return accepted;
    }
}
