package io.zab.examples.tools.demo;

import static io.zab.examples.tools.demo.ClusterUnderLoad.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.compatibility.BaselineRelease;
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
 * Upgrades three processes from a released version to the current code, one at a time, while clients write through
 * every node. Each version leads followers of the other version and synchronizes one of them after a restart.
 */
@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGTERM and Bash")
class RollingUpgradeTest {
    private static final int RESTARTS_MAX = 5;

    private static String baseline;

    @BeforeAll
    static void buildRelease() throws Exception {
        baseline = BaselineRelease.exampleJar().toString();
    }

    @Test
    void upgradeFromTheBaselineKeepsEqualStateAndLosesNoWrite(@TempDir Path directory) throws Exception {
        try (ClusterUnderLoad cluster = new ClusterUnderLoad(directory)) {
            cluster.start(baseline);
            try (RecipeLoad recipes = new RecipeLoad(cluster.nodes())) {
                recipes.awaitRoundOnEachNode();
                upgrade(cluster, recipes, baseline);
                recipes.stopAndVerify();
                cluster.stopAndVerify();
            }
        }
    }

    private static void upgrade(ClusterUnderLoad cluster, RecipeLoad recipes, String release) throws Exception {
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
            assertEqualState(cluster, recipes);
        }

        NodeProcess last = old.get(0);
        restartAsFollower(cluster, last, release);
        assertEqualState(cluster, recipes);

        cluster.restart(last, CURRENT);
        assertEqualState(cluster, recipes);
    }

    /**
     * An old leader transfers leadership to a new node, which then synchronizes it as an old follower. A stall of the
     * machine can cause a further election, which the old node may win.
     */
    private static void restartAsFollower(ClusterUnderLoad cluster, NodeProcess node, String release) throws Exception {
        int restarts = 0;
        do {
            assertThat(restarts++)
                    .as("restarts after which node %d led", node.id())
                    .isLessThan(RESTARTS_MAX);
            cluster.restart(node, release);
        } while (cluster.leader().equals(node));
    }

    private static void assertEqualState(ClusterUnderLoad cluster, RecipeLoad recipes) throws Exception {
        recipes.awaitRoundOnEachNode();
        cluster.stopWriters();
        recipes.assertEqualState();
        cluster.awaitReadyAndLoad();
    }
}
