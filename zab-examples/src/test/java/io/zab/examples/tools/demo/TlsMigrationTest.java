package io.zab.examples.tools.demo;

import static io.zab.examples.tools.demo.ClusterUnderLoad.CURRENT;
import static io.zab.examples.tools.demo.ClusterUnderLoad.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.compatibility.BaselineRelease;
import io.zab.transport.netty.Tls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Migrates three plaintext processes of the last release to TLS under load. See docs/operate/secure.md. */
@Tag("long")
@Timeout(400)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGTERM and Bash")
class TlsMigrationTest {
    private static String baseline;

    @BeforeAll
    static void buildBaseline() throws Exception {
        baseline = BaselineRelease.exampleJar().toString();
    }

    @Test
    void migrationUnderLoadLosesNoWriteAndFailsNoRequest(@TempDir Path directory) throws Exception {
        Path key = directory.resolve("cluster.key");
        Tls.createSharedKey(key);
        try (ClusterUnderLoad cluster = new ClusterUnderLoad(directory)) {
            cluster.start(baseline);

            List<Long> plaintextNodes = new ArrayList<>(List.of(1L, 2L, 3L));
            for (NodeProcess node : cluster.nodes()) {
                node.secureWith(List.of("--shared-key", key.toString(), "--allow-plaintext"));
                cluster.restart(node, CURRENT);
                plaintextNodes.remove(0);
                awaitLinks(cluster, node, true, plaintextNodes);
            }
            for (NodeProcess node : cluster.nodes()) {
                awaitLinks(cluster, node, true, List.of());
            }

            for (NodeProcess node : cluster.nodes()) {
                node.secureWith(List.of("--shared-key", key.toString()));
                cluster.restart(node, CURRENT);
                awaitLinks(cluster, node, false, List.of());
            }

            cluster.stopAndVerify();
        }
    }

    /** Waits until the node is connected to both others, and checks what it reports about these links. */
    private static void awaitLinks(
            ClusterUnderLoad cluster, NodeProcess node, boolean plaintextAllowed, List<Long> plaintextLinks)
            throws Exception {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (true) {
            Map<String, ?> status = cluster.status(node);
            Map<?, ?> security = (Map<?, ?>) status.get("security");
            assertThat(security.get("tlsEnabled")).isEqualTo(true);
            assertThat(security.get("plaintextAllowed")).isEqualTo(plaintextAllowed);
            long connected = ((List<?>) status.get("peers"))
                    .stream()
                            .filter(peer -> ((Map<?, ?>) peer).get("connected").equals(true))
                            .count();
            if (connected == 2 && security.get("plaintextLinks").equals(plaintextLinks)) {
                return;
            }
            assertThat(deadline - System.nanoTime())
                    .as("time left for plaintext links to exactly %s: %s", plaintextLinks, status)
                    .isPositive();
            cluster.awaitProgress();
        }
    }
}
