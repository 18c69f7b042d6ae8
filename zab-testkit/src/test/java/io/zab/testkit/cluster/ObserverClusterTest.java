package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.zab.NodeHealth;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.Timeouts;
import io.zab.VoterChange;
import io.zab.ZabNode;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ObserverClusterTest {
    private static boolean lacksBecause(ZabNode node, String reason) {
        return String.valueOf(node.status().notReadyReason()).contains(reason);
    }

    @Test
    @ZabCluster(observers = 2)
    void observersProposeAndReadThroughAFailover(TestCluster<Sum> cluster) {
        assertThat(cluster.ids()).containsExactly(1, 2, 3, 4, 5);
        assertThat(cluster.voters()).containsExactly(1, 2, 3);
        assertThat(cluster.get(4).add(1)).isEqualTo(1);

        cluster.kill(cluster.awaitLeader());

        assertThat(cluster.get(4).add(2)).isEqualTo(3);
        assertThat(cluster.get(5).mount().read(sum -> sum.total).join()).isEqualTo(3);
        assertThat(cluster.node(5).status().voter()).isFalse();
        assertThat(cluster.node(5).status().roleChanges()).noneMatch(change -> change.to() == Role.LEADING);
        assertThat(cluster.node(5).admin().members().observers()).containsExactly(PeerId.of(5));
        ZabNode leader = cluster.node(cluster.awaitLeader());
        cluster.await(() -> leader.admin().members().observers().size() == 2);
        assertThat(leader.status().peers()).hasSize(2);
    }

    @Test
    @ZabCluster(observers = 2)
    void observersAreHealthyButDoNotMakeAVoterSafeToRestart(TestCluster<Sum> cluster) {
        cluster.await(() -> cluster.ids().stream()
                .map(id -> cluster.node(id).health())
                .allMatch(
                        health -> health.ready().ok() && health.safeToRestart().ok()));

        cluster.kill(3);

        cluster.await(() -> cluster.node(1).health().safeToRestart().reason().contains("leaves 1 of 3"));
        cluster.kill(2);
        cluster.await(() -> !cluster.node(4).health().ready().ok());
        NodeHealth observer = cluster.node(4).health();
        assertThat(List.of(observer.live(), observer.safeToRestart())).allMatch(NodeHealth.Check::ok);
    }

    @Test
    void newObserverCatchesUpFromASnapshotAndIsNeverReportedGone() {
        try (TestCluster<Sum> cluster = TestCluster.start(
                1, builder -> Sum.addTo(builder.dynamicMembership().snapshotEvery(5, 1 << 20)))) {
            for (int round = 1; round <= 10; round++) {
                int observer = cluster.addObserver();
                assertThat(cluster.get(observer).add(1)).isEqualTo(round);
                cluster.await(() -> cluster.get(1).isFollowedBy(observer));
                assertThat(cluster.get(observer).isFollowedBy(1)).isFalse();
                cluster.kill(observer);
                cluster.await(() -> !cluster.get(1).isFollowedBy(observer));
                cluster.remove(observer);
            }

            cluster.await(() -> cluster.node(1).admin().members().observers().isEmpty());
            assertThat(cluster.get(1).peersGone).isEmpty();
            assertThat(cluster.ids()).containsExactly(1);
            assertThatIllegalArgumentException().isThrownBy(() -> cluster.node(2));
            assertThatIllegalStateException()
                    .isThrownBy(() -> cluster.remove(1))
                    .withMessageContaining("is a voter");
        }
    }

    @Test
    void partitionAlsoSeparatesNodesThatAreAddedLater() {
        try (TestCluster<Sum> cluster = TestCluster.start(
                3, builder -> Sum.addTo(builder.dynamicMembership().timeouts(Timeouts.fast())))) {
            cluster.isolate(3);
            int observer = cluster.addObserver();
            cluster.get(observer).add(1);

            assertThat(cluster.node(3).admin().members().observers()).isEmpty();
            cluster.heal();
            cluster.await(() -> cluster.node(3).admin().members().observers().contains(PeerId.of(observer)));
        }
    }

    @Test
    @ZabCluster(nodes = 1, observers = 1)
    void observerFollowsVotersThatItNeverListed(TestCluster<Sum> cluster) {
        cluster.addSpares(3);
        cluster.changeVoters(VoterChange.create().add(3, 4, 5).remove(1));
        cluster.await(() -> cluster.node(3).admin().members().observers().contains(PeerId.of(2)));
        cluster.kill(1);

        assertThat(cluster.get(2).add(7)).isEqualTo(7);
    }

    @Test
    void observerIsRefusedUntilTheLastVoterRunsAtLevelTwo() {
        AtomicBoolean upgraded = new AtomicBoolean();
        try (TestCluster<Sum> cluster = TestCluster.start(
                3, (id, builder) -> Sum.addTo(id == 3 && !upgraded.get() ? builder.fixedVoters() : builder))) {
            int observer = cluster.addObserver();
            cluster.await(() -> lacksBecause(cluster.node(observer), "node 3 has fixed voters"));
            assertThat(cluster.node(observer).status().ready()).isFalse();

            upgraded.set(true);
            cluster.restart(3);

            assertThat(cluster.get(observer).add(1)).isEqualTo(1);
        }
    }

    @Test
    void observerThatLacksAnActiveMountSkipsAndNamesIt() {
        try (TestCluster<?> cluster = TestCluster.start(1, (id, builder) -> {
            builder.dynamicMembership().stateMachine(new Tally());
            return id == 1 ? Sum.addTo(builder) : "no mount";
        })) {
            for (int id : List.of(cluster.addObserver(), cluster.addSpares(1).get(0))) {
                cluster.await(() -> cluster.node(id).admin().incompleteReason() != null);
                assertThat(cluster.node(id).admin().incompleteReason()).contains("\"sum\"", "was started without it");
                cluster.node(id).propose(new byte[0]).join();
            }
            cluster.node(1).propose(new byte[0]).join();
        }
    }
}
