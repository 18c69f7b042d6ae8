package io.zab.examples.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.client.NodeClient;
import io.zab.testkit.history.Verdict;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Partitions real processes using network namespaces. Skipped with a message if those are unavailable. */
@Timeout(180)
@Tag("processes")
@Tag("long")
class PartitionTest {
    private static final int NODES = 3;

    @Test
    void partitionedLeaderServesNoStaleReadsWhileTheOthersContinue(@TempDir Path directory) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (Namespaces namespaces = Namespaces.create(NODES)) {
            HistorySummary summary = HistoryDemo.run(
                    new PrintStream(printed, true, StandardCharsets.UTF_8),
                    directory,
                    new HistoryDemo.Plan(NODES, 1, Duration.ofSeconds(3), 0, false),
                    new Unplugged(namespaces),
                    cluster(namespaces, directory));

            String output = printed.toString(StandardCharsets.UTF_8);
            assertThat(summary.report().verdict())
                    .as(summary.text() + "\n" + output)
                    .isEqualTo(Verdict.LINEARIZABLE);
            assertThat(summary.staleReads()).isZero();
            assertThat(summary.pauses()).hasSize(1);
        } catch (Namespaces.Missing e) {
            skip(e);
        }
    }

    @Test
    void repeatedlyPartitionedFollowerChangesNeitherLeaderNorEpoch(@TempDir Path directory) throws Exception {
        try (Namespaces namespaces = Namespaces.create(NODES)) {
            DemoCluster cluster = cluster(namespaces, directory);
            try {
                for (NodeProcess node : cluster.nodes()) {
                    node.start();
                }
                NodeView leader = cluster.awaitAllReady(RealNodes.PATIENCE);
                NodeProcess follower = cluster.node(leader.id() % NODES + 1);
                for (int time = 0; time < 3; time++) {
                    namespaces.unplug(follower.id());
                    awaitLooking(cluster, follower);
                    namespaces.plugIn(follower.id());

                    NodeView after = cluster.awaitAllReady(RealNodes.PATIENCE);

                    assertThat(after.id()).isEqualTo(leader.id());
                    assertThat(after.epoch()).isEqualTo(leader.epoch());
                }
            } finally {
                for (NodeProcess node : cluster.nodes()) {
                    node.kill();
                }
            }
        } catch (Namespaces.Missing e) {
            skip(e);
        }
    }

    private static void awaitLooking(DemoCluster cluster, NodeProcess node) throws InterruptedException {
        long until = System.nanoTime() + RealNodes.PATIENCE.toNanos();
        while (cluster.view(node).map(NodeView::ready).orElse(true)) {
            assertThat(System.nanoTime())
                    .as("node %s notices that it is cut off", node.id())
                    .isLessThan(until);
        }
    }

    private static void skip(Namespaces.Missing e) {
        System.out.println("SKIPPED(ip netns): " + e.getMessage());
        Assumptions.abort("SKIPPED(ip netns): " + e.getMessage());
    }

    private static DemoCluster cluster(Namespaces namespaces, Path directory) throws IOException {
        String cluster = IntStream.rangeClosed(1, NODES)
                .mapToObj(id -> id + "=" + namespaces.nodeHost(id) + ":7400")
                .collect(Collectors.joining(","));
        List<NodeProcess> nodes = IntStream.rangeClosed(1, NODES)
                .mapToObj(id -> new NodeProcess(
                        id,
                        cluster,
                        directory.resolve("node-" + id),
                        URI.create("http://" + namespaces.clientHost(id) + ":8080"),
                        namespaces.wrapper(id)))
                .toList();
        Path settings = Files.write(
                directory.resolve("zab.properties"), List.of("zab.tls.enabled=false", "zab.http.allow-anonymous=true"));
        nodes.forEach(node -> node.secureWith(List.of("--config", settings.toString())));
        return new DemoCluster(nodes, new NodeClient());
    }

    private record Unplugged(Namespaces namespaces) implements Absence {
        @Override
        public void begin(NodeProcess node) throws IOException, InterruptedException {
            namespaces.unplug(node.id());
        }

        @Override
        public void end(NodeProcess node) throws IOException, InterruptedException {
            namespaces.plugIn(node.id());
        }

        @Override
        public String toString() {
            return "partitioning";
        }
    }
}
