package io.zab.examples.demo;

import static io.zab.examples.demo.ClusterUnderLoad.CURRENT;
import static io.zab.examples.demo.ClusterUnderLoad.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.compatibility.BaselineRelease;
import io.zab.examples.kv.KvClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
    private static String baseline;

    @BeforeAll
    static void buildBaseline() throws Exception {
        baseline = BaselineRelease.exampleJar().toString();
    }

    @Test
    void upgradeUnderLoadLosesNoWriteAndFailsNoRequest(@TempDir Path directory) throws Exception {
        try (ClusterUnderLoad cluster = new ClusterUnderLoad(directory)) {
            cluster.start(baseline);
            upgrade(cluster);
            cluster.stopAndVerify();
        }
    }

    private static void upgrade(ClusterUnderLoad cluster) throws Exception {
        // An old leader synchronizes new followers.
        List<NodeProcess> old = new ArrayList<>(cluster.nodes());
        while (old.size() > 1) {
            NodeProcess leader = cluster.leader();
            NodeProcess follower = old.stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow();
            cluster.restart(follower, CURRENT);
            old.remove(follower);
        }

        // The old leader transfers leadership to a new node, which then synchronizes it as an old follower.
        NodeProcess last = old.get(0);
        cluster.restart(last, baseline);
        assertThat(cluster.leader().id())
                .as("leader after the last old node restarted")
                .isNotEqualTo(last.id());

        KvClient.Answer early = offer(cluster, cluster.leader());
        assertThat(early.error()).contains("not active yet");
        assertThat(early.notApplied()).isTrue();
        cluster.restart(last, CURRENT);

        // With the last old node gone, the recipes become active under the same load.
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (offer(cluster, last).status() != 200) {
            assertThat(deadline - System.nanoTime())
                    .as("time left for activation")
                    .isPositive();
            cluster.awaitProgress();
        }
        cluster.awaitProgress();
    }

    private static KvClient.Answer offer(ClusterUnderLoad cluster, NodeProcess node) throws Exception {
        return cluster.client.send(node.http(), "POST", "/queues/upgrade?timeout=30000", new byte[] {1}, DEADLINE);
    }
}
