package io.zab.spring;

import static io.zab.spring.ActuatorTest.health;
import static io.zab.spring.Contexts.DEADLINE;
import static io.zab.spring.Contexts.await;
import static io.zab.spring.Contexts.node;
import static io.zab.spring.Contexts.observer;
import static io.zab.spring.Contexts.peers;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.ClusterAdmin;
import io.zab.Members;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.transport.netty.Tls;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Observers, voter changes and backups, with one application context per node. */
@Tag("long")
class MembershipTest {
    private static final String WAIT_FOR_START = "zab.startup-timeout=1m";

    @TempDir
    Path directory;

    @Test
    void observersWithTheSameSettingsShareALockAndTakeABackup() throws Exception {
        Path key = directory.resolve("zab.key");
        Tls.createSharedKey(key);
        String peers = peers(1);
        String[] common = {"zab.tls.enabled=true", "zab.tls.shared-key=" + key, WAIT_FOR_START};
        var first = observer(peers, directory.resolve("a")).withPropertyValues(common);
        var second = observer(peers, directory.resolve("b")).withPropertyValues(common);

        voter(1, peers)
                .withPropertyValues(common)
                .run(voter -> first.run(a -> second.run(b -> {
                    try (Hold hold =
                            a.getBean(Coordination.class).lock("billing").acquireBlocking()) {
                        var rival =
                                b.getBean(Coordination.class).lock("billing").tryAcquire(Duration.ZERO);
                        assertThat(rival.get()).isEmpty();

                        Path file = directory.resolve("backup");
                        Zxid zxid = admin(b).backup(file, DEADLINE).get();
                        assertThat(Backups.verify(file)).isEqualTo(zxid);
                        assertThat(zxid.value()).isGreaterThanOrEqualTo(hold.token());
                    }
                    await(
                            "both are listed",
                            () -> admin(voter).members().observers().equals(Set.of(id(a), id(b))));
                    await(
                            "the observer is up",
                            () -> health(a, "zab").getStatus().equals(Status.UP));
                    assertThat(health(a, "zab").getDetails())
                            .containsEntry("id", id(a).value())
                            .containsEntry("observer", true)
                            .containsEntry("voters", List.of(1))
                            .containsEntry("featureLevel", 2)
                            .containsEntry("safeToRestart", true)
                            .doesNotContainKey("pendingVoters");
                    assertThat(health(voter, "zab").getDetails()).containsEntry("observer", false);
                })));
    }

    @Test
    void observerCanUseTheSettingsOfAVoterAndOpensNoPort() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            voter(1, peers(1))
                    .withPropertyValues(
                            "zab.priority=5",
                            "zab.recipes.release-on-disconnect=true",
                            "zab.transport.bind-host=127.0.0.1",
                            "zab.transport.bind-port=" + taken.getLocalPort())
                    .withPropertyValues("zab.observer=true", "zab.id=")
                    .run(context -> {
                        assertThat(id(context).value()).isGreaterThanOrEqualTo(32_768);
                        assertThat(health(context, "zab").getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
                        assertThat(health(context, "zabLiveness").getStatus()).isEqualTo(Status.UP);
                    });
        }
    }

    @Test
    void observerOfAFixedClusterNamesThePropertyThatTheVotersLack() {
        String peers = peers(1);
        node(1, peers, directory)
                .withPropertyValues("zab.dynamic-membership=false")
                .run(_ -> observer(peers, directory.resolve("a"))
                        .run(observer -> await(
                                "the reason names the property",
                                () -> String.valueOf(health(observer, "zab")
                                                .getDetails()
                                                .get("reason"))
                                        .contains("without zab.dynamic-membership=false"))));
    }

    @Test
    void directoryOfAVoterIsRefusedForAnObserver() {
        String peers = peers(1);
        voter(1, peers)
                .withPropertyValues(WAIT_FOR_START)
                .run(voter -> assertThat(voter).hasNotFailed());

        assertThat(PropertiesTest.failureOf(observer(peers, directory.resolve("node-1"))))
                .startsWith("zab.data-dir cannot be used")
                .doesNotContain("()", "(...)");
        assertThat(Files.exists(directory.resolve("node-1/identity"))).isTrue();
    }

    @Test
    void adminBeanGrowsOneVoterToThreeAndRemovesTheFirst() {
        String all = peers(3);
        String founder = all.substring(0, all.indexOf(','));

        voter(1, founder)
                .withPropertyValues(WAIT_FOR_START)
                .run(first -> voter(2, all)
                        .run(second -> voter(3, all).run(third -> {
                            List<ApplicationContext> nodes = List.of(first, second, third);

                            change(nodes, VoterChange.create().add(2, 3).settingsUpdated());
                            awaitDetails(second, false, List.of(1, 2, 3));

                            change(nodes, VoterChange.create().remove(1));
                            awaitDetails(first, true, List.of(2, 3));
                        })));
    }

    @Test
    void healthListsThePendingVotersDuringAChange() {
        List<PeerId> both = List.of(PeerId.of(1), PeerId.of(2));
        Members changing = Members.of(both.subList(0, 1), both, List.of(), 2);

        // A real change ends within milliseconds, so this replaces the members of a real node.
        voter(1, peers(1)).run(context -> {
            ZabNode real = context.getBean(ZabNode.class);
            ClusterAdmin admin = replacing(ClusterAdmin.class, real.admin(), "members", changing);

            assertThat(HealthReport.readiness(replacing(ZabNode.class, real, "admin", admin))
                            .details())
                    .containsEntry("voters", List.of(1))
                    .containsEntry("pendingVoters", List.of(1, 2));
        });
    }

    private static <T> T replacing(Class<T> type, T real, String name, Object result) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (_, method, arguments) -> method.getName().equals(name) ? result : method.invoke(real, arguments)));
    }

    private ApplicationContextRunner voter(int id, String peers) {
        return node(id, peers, directory);
    }

    /** Asks each node in turn, because any of them may lead. */
    private static void change(List<ApplicationContext> nodes, VoterChange change) throws Exception {
        await(change + " succeeds", () -> {
            for (ApplicationContext node : nodes) {
                try {
                    admin(node).change(change, DEADLINE).get();
                    return true;
                } catch (ExecutionException _) {
                    // This node does not lead.
                }
            }
            return false;
        });
    }

    private static void awaitDetails(ApplicationContext node, boolean observer, List<Integer> voters) throws Exception {
        await("node " + id(node) + " is up with the voters " + voters, () -> {
            var health = health(node, "zab");
            return health.getStatus().equals(Status.UP)
                    && health.getDetails().get("observer").equals(observer)
                    && health.getDetails().get("voters").equals(voters);
        });
    }

    private static ClusterAdmin admin(ApplicationContext context) {
        return context.getBean(ClusterAdmin.class);
    }

    private static PeerId id(ApplicationContext context) {
        return context.getBean(ZabNode.class).status().id();
    }
}
