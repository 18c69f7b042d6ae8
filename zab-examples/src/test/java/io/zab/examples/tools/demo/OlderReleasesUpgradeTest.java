package io.zab.examples.tools.demo;

import static io.zab.examples.tools.demo.ClusterUnderLoad.CURRENT;
import static io.zab.examples.tools.demo.ClusterUnderLoad.DEADLINE;
import static io.zab.server.cli.CommandRun.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.examples.compatibility.BaselineRelease;
import io.zab.examples.tools.machine.FreePorts;
import io.zab.server.cli.CommandRun;
import io.zab.server.client.NodeClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Like {@link RollingUpgradeTest}, from the releases before the baseline. */
@Tag("long")
@Timeout(600)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGTERM and Bash")
class OlderReleasesUpgradeTest {
    static final List<String> VERSIONS = List.of(
            "0.13.0", "0.12.0", "0.11.0", "0.10.0", "0.9.0", "0.8.0", "0.7.0", "0.6.0", "0.5.0", "0.4.0", "0.3.0",
            "0.2.0");

    private static String first;

    @BeforeAll
    static void buildReleases() throws Exception {
        first = BaselineRelease.exampleJar("0.1.0").toString();
        for (String version : VERSIONS) {
            BaselineRelease.exampleJar(version);
        }
    }

    @ParameterizedTest
    @FieldSource("VERSIONS")
    void upgradeKeepsEqualStateAndLosesNoWrite(String version, @TempDir Path directory) throws Exception {
        RollingUpgradeTest.upgradeAndVerify(BaselineRelease.exampleJar(version).toString(), directory);
    }

    @Test
    void upgradeFromTheFirstReleaseEnablesRecipesAndMembershipWithTheLastNode(@TempDir Path directory)
            throws Exception {
        try (ClusterUnderLoad cluster = new ClusterUnderLoad(directory)) {
            cluster.start(first);
            String servers = cluster.servers();
            NodeProcess last = cluster.leader();
            List<NodeProcess> others = new ArrayList<>(cluster.nodes());
            others.remove(last);
            for (NodeProcess node : others) {
                upgradeNode(cluster, node);
            }
            int removed = others.get(0).id();
            NodeProcess observer = observerOf(last, directory);
            try {
                // The old node still leads, unless load has caused an election. The refusals hold in both cases.
                cluster.throttleForStart();
                observer.start();
                assertRefused(cluster, servers, observer, last, removed);
                // The leader would admit the observer while the old node is down.
                observer.kill();
                cluster.throttleForStart();
                RollingUpgradeTest.restartAsFollower(cluster, last, first);
                assertRecipesAreNotActive(cluster, others.get(0));
                cluster.throttleForStart();
                observer.start();
                // The new leader is asked first, and the others only if it has lost its leadership.
                assertRefused(cluster, cluster.leader().http() + "," + servers, observer, last, removed);

                upgradeNode(cluster, last);
                awaitActiveRecipes(cluster, last);
                cluster.include(observer);
                cluster.awaitReadyAndLoad();
                assertThat(expect(0, "members", "--remove", removed, "--server", servers)
                                .out())
                        .containsPattern("observers  " + removed + ",[0-9]{5}");
                cluster.awaitProgress();
                expect(0, "members", "--add", removed, "--server", servers);
                cluster.stopAndVerify();
            } finally {
                observer.kill();
            }
        }
    }

    private static void upgradeNode(ClusterUnderLoad cluster, NodeProcess node) throws Exception {
        cluster.throttleForStart();
        cluster.restart(node, CURRENT);
    }

    private static NodeProcess observerOf(NodeProcess voter, Path directory) throws Exception {
        String peers = voter.membership().get(voter.membership().indexOf("--cluster") + 1);
        NodeProcess observer = new NodeProcess(
                9, peers, directory.resolve("observer"), FreePorts.find(1).get(0));
        observer.joinWith(List.of("--observer", "--cluster", peers, "--name", "demo"));
        return observer;
    }

    private static void assertRefused(
            ClusterUnderLoad cluster, String servers, NodeProcess observer, NodeProcess old, int removed)
            throws Exception {
        assertThat(expect(1, "members", "--remove", removed, "--server", servers)
                        .err())
                .containsIgnoringCase("upgrade")
                .contains("--dynamic");

        // The line that says why the observer is not ready must name the old node and the remedy.
        Pattern refusal = Pattern.compile("(?m)^ready +no: .*\\b" + old.id() + "\\b.*level 1.*--dynamic");
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        for (String status = ""; !refusal.matcher(status).find(); ) {
            assertThat(status).doesNotContainPattern("ready +yes");
            assertThat(deadline - System.nanoTime())
                    .as("time left for the refusal in %s", status)
                    .isPositive();
            cluster.awaitProgress();
            CommandRun run =
                    new CommandRun("status", "--server", observer.http().toString());
            status = run.status() == 0 ? run.out() : run.err();
        }
    }

    private static void assertRecipesAreNotActive(ClusterUnderLoad cluster, NodeProcess node) throws Exception {
        NodeClient.Answer early = offer(cluster, node);
        assertThat(early.error()).contains("not active yet");
        assertThat(early.notApplied()).isTrue();
    }

    private static void awaitActiveRecipes(ClusterUnderLoad cluster, NodeProcess node) throws Exception {
        long deadline = System.nanoTime() + DEADLINE.toNanos();
        while (offer(cluster, node).status() != 200) {
            assertThat(deadline - System.nanoTime())
                    .as("time left for activation")
                    .isPositive();
            cluster.awaitProgress();
        }
    }

    private static NodeClient.Answer offer(ClusterUnderLoad cluster, NodeProcess node) throws Exception {
        return cluster.client.send(node.http(), "POST", "/queues/upgrade?timeout=30000", new byte[] {1}, DEADLINE);
    }
}
