package io.zab.examples.tools.demo;

import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.client.NodeClient;
import io.zab.transport.netty.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The demo's node processes, observed through their HTTP status. */
final class DemoCluster {
    private static final Duration ASK = Duration.ofSeconds(2);
    private static final long POLL_MILLIS = 100;

    private final List<NodeProcess> nodes;
    private final NodeClient client;

    DemoCluster(List<NodeProcess> nodes, NodeClient client) {
        this.nodes = nodes;
        this.client = client;
    }

    /** Chooses ports for the nodes without starting them. */
    static DemoCluster prepare(int count, Path directory, NodeClient client) throws IOException {
        List<Integer> ports = FreePorts.find(2 * count);
        String cluster = IntStream.rangeClosed(1, count)
                .mapToObj(id -> id + "=127.0.0.1:" + ports.get(id - 1))
                .collect(Collectors.joining(","));
        List<NodeProcess> nodes = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            nodes.add(new NodeProcess(id, cluster, directory.resolve("node-" + id), ports.get(count + id - 1)));
        }
        return new DemoCluster(List.copyOf(nodes), client);
    }

    /** Like {@link #prepare(int, Path, NodeClient)}. If {@code tls} is set, the nodes share a new key. */
    static DemoCluster prepare(int count, Path directory, NodeClient client, boolean tls) throws IOException {
        Path key = directory.resolve("cluster.key");
        if (tls) {
            Tls.createSharedKey(key);
        }
        DemoCluster cluster = prepare(count, directory, client);
        cluster.nodes.forEach(node -> node.secureWith(tls ? List.of("--shared-key", key.toString()) : List.of()));
        return cluster;
    }

    /** Returns a cluster of the first nodes. */
    DemoCluster first(int count) {
        return new DemoCluster(nodes.subList(0, count), client);
    }

    List<NodeProcess> nodes() {
        return nodes;
    }

    NodeProcess node(int id) {
        return nodes.get(id - 1);
    }

    /** Returns the current status of each node that responds. */
    List<NodeView> views() throws InterruptedException {
        List<NodeView> views = new ArrayList<>();
        for (NodeProcess node : nodes) {
            view(node).ifPresent(views::add);
        }
        return views;
    }

    Optional<NodeView> view(NodeProcess node) throws InterruptedException {
        try {
            NodeClient.Answer answer = client.get(node.http(), "/status", ASK);
            return answer.status() == 200 ? Optional.of(NodeView.of(answer.json())) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * Waits until every node is ready and one is the leader.
     *
     * @return the leader
     * @throws DemoFailed if a node exits or the timeout expires
     */
    NodeView awaitAllReady(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        List<NodeProcess> order = new ArrayList<>(nodes);
        while (true) {
            // A status is costly to build and parse, so poll only one node that is not ready, and then all again.
            List<NodeView> views = new ArrayList<>();
            for (NodeProcess node : List.copyOf(order)) {
                Optional<NodeView> view = view(node).filter(NodeView::ready);
                if (view.isEmpty()) {
                    Collections.swap(order, 0, order.indexOf(node));
                    break;
                }
                views.add(view.get());
            }
            Optional<NodeView> leader = NodeView.leaderAmong(views);
            if (leader.isPresent() && views.size() == nodes.size()) {
                return leader.get();
            }
            for (NodeProcess node : nodes) {
                if (!node.alive()) {
                    throw new DemoFailed("Node " + node.id() + " exited unexpectedly. The end of its log:"
                            + System.lineSeparator() + node.lastWords());
                }
            }
            if (System.nanoTime() > deadline) {
                throw new DemoFailed(
                        "Not all nodes are ready after " + timeout.toSeconds() + " s: " + missing(views()));
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static String missing(List<NodeView> views) {
        return views.stream()
                .map(view -> "node " + view.id() + ": " + (view.ready() ? "ready" : view.missing()))
                .collect(Collectors.joining("; "));
    }
}
