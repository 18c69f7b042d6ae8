package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.client.NodeClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/** A cluster of three node processes, for tests that alter a stopped node's data directory. */
final class RealNodes implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration ANSWER = Duration.ofSeconds(5);

    private final NodeClient client = new NodeClient();
    private final Path directory;
    private final DemoCluster cluster;

    private RealNodes(Path directory) throws IOException {
        this.directory = directory;
        cluster = DemoCluster.prepare(3, directory, client);
    }

    static RealNodes start(Path directory) throws Exception {
        RealNodes nodes = new RealNodes(directory);
        try {
            for (NodeProcess node : nodes.cluster.nodes()) {
                node.start();
            }
            nodes.cluster.awaitAllReady(PATIENCE);
            return nodes;
        } catch (Exception | Error e) {
            nodes.close();
            throw e;
        }
    }

    NodeProcess node(int id) {
        return cluster.node(id);
    }

    /** Waits until all nodes are ready and returns the leader's id. */
    int leader() throws InterruptedException {
        return cluster.awaitAllReady(PATIENCE).id();
    }

    Path data(int id) {
        return directory.resolve("node-" + id).resolve("data");
    }

    /** Returns the file with a node's output and log. */
    Path log(int id) {
        return directory.resolve("node-" + id).resolve("node.log");
    }

    /** Writes through a node, retrying until the write succeeds. */
    void put(int at, String key) throws Exception {
        long until = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            NodeClient.Answer answer = client.put(node(at).http(), key, key.getBytes(StandardCharsets.UTF_8), ANSWER);
            if (answer.status() == 200) {
                return;
            }
            assertThat(System.nanoTime()).as("put %s: %s", key, answer.error()).isLessThan(until);
        }
    }

    /** Reads a key from the node's local state. */
    String local(int at, String key) throws Exception {
        return client.get(node(at).http(), "/kv/" + key + "?local=true", ANSWER).text();
    }

    /** Waits until a node is ready and is a voting member, and returns its status. */
    Map<String, ?> awaitCounting(int id) throws Exception {
        long until = System.nanoTime() + PATIENCE.toNanos();
        Map<String, ?> status = Map.of();
        while (!Stream.of("ready", "formed", "counts").map(status::get).allMatch(Boolean.TRUE::equals)) {
            assertThat(System.nanoTime())
                    .as("node %s reports %s; end of its log: %s", id, status, node(id).lastWords())
                    .isLessThan(until);
            try {
                status = client.get(node(id).http(), "/status", Duration.ofSeconds(2))
                        .json();
            } catch (IOException _) {
                Thread.onSpinWait();
            }
        }
        return status;
    }

    @Override
    public void close() throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            node.kill();
        }
    }
}
