package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Members;
import io.zab.NodeHealth;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.Zxid;
import io.zab.runtime.status.HealthChecks;
import io.zab.runtime.status.ReplicaTracker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("integration")
class HealthTest {
    private static final Zxid COMMIT = Zxid.of(4, 100);
    private static final Duration NOW = Duration.ZERO;
    private static final HealthChecks CHECKS = new HealthChecks(Timeouts.defaults(), true, _ -> null, _ -> false);
    private static final Members NO_OBSERVERS = Members.of(List.of(), List.of(), List.of(), 1);

    private static void awaitSafe(RuntimeCluster cluster, List<Integer> ids) {
        ids.forEach(id -> cluster.await(
                "peer " + id + " is safe to restart",
                () -> cluster.node(id).health().safeToRestart().ok()));
    }

    private static void awaitUnsafe(RuntimeCluster cluster, int id, String reason) {
        cluster.await("peer " + id + " reports: " + reason, () -> {
            NodeHealth.Check check = cluster.node(id).health().safeToRestart();
            return !check.ok() && check.reason().contains(reason);
        });
    }

    @Test
    void nodeThatWaitsForTheFirstStartIsLiveButNotReady() {
        try (RuntimeCluster cluster = new RuntimeCluster("first", 3)) {
            NodeHealth health = cluster.start(1).health();

            assertThat(health.live().ok()).isTrue();
            assertThat(health.ready().ok()).isFalse();
            assertThat(health.safeToRestart().ok()).isFalse();
            assertThat(health.safeToRestart().reason()).contains("cannot tell");
        }
    }

    @Test
    void noOtherNodeIsSafeToRestartUntilAStoppedOneHasReturned() {
        try (RuntimeCluster cluster = RuntimeCluster.ready("rolling")) {
            awaitSafe(cluster, cluster.ids());
            cluster.close(2);

            NodeHealth closed = cluster.node(2).health();
            assertThat(closed.live().ok()).isFalse();
            assertThat(closed.safeToRestart().ok()).isTrue();
            for (int id : List.of(1, 3)) {
                awaitUnsafe(cluster, id, "peer 2 is not connected");
                cluster.await("ready", () -> cluster.node(id).health().ready().ok());
            }

            cluster.start(2);
            awaitSafe(cluster, cluster.ids());
        }
    }

    @Test
    void followerDoesNotCountAConnectedPeerThatHasLostTheLeader() {
        try (RuntimeCluster cluster = RuntimeCluster.ready("cut")) {
            awaitSafe(cluster, cluster.ids());
            int leader = cluster.leader();
            List<Integer> others =
                    cluster.ids().stream().filter(id -> id != leader).toList();
            cluster.network.cut(leader, others.get(0));

            // If the leadership moves to the node in the middle, all three nodes are up to date again.
            cluster.await("the follower notices", () -> {
                NodeHealth.Check check = cluster.node(others.get(1)).health().safeToRestart();
                return !check.ok() || cluster.node(others.get(1)).status().role() == Role.LEADING;
            });
        }
    }

    @Test
    void onlyNodeThatConnectsTheOtherTwoIsNotSafeToRestart() {
        try (RuntimeCluster cluster = RuntimeCluster.ready("bridge")) {
            awaitSafe(cluster, cluster.ids());
            int leader = cluster.leader();
            List<Integer> others =
                    cluster.ids().stream().filter(id -> id != leader).toList();
            cluster.network.cut(others.get(0), others.get(1));

            // If the leadership has moved, the other follower is cut off from its leader, which is unsafe too.
            awaitUnsafe(cluster, leader, "");

            cluster.network.heal();
            awaitSafe(cluster, cluster.ids());
        }
    }

    @Test
    void upToDatePeersMustHearEachOtherBothWays() {
        NodeStatus status = status(true, peer(2, NOW, null), peer(3, NOW, null));
        PeerId two = PeerId.of(2);
        PeerId three = PeerId.of(3);
        ReplicaTracker.Progress oneWay = new ReplicaTracker.Progress(
                COMMIT.epoch(),
                Map.of(two, COMMIT, three, COMMIT),
                COMMIT,
                Map.of(two, Set.of(status.id(), three), three, Set.of(status.id())));

        NodeHealth.Check check =
                CHECKS.check(status, NO_OBSERVERS, NOW, oneWay, false).safeToRestart();

        assertThat(check.ok()).isFalse();
        assertThat(check.reason()).contains("Check the links between them");
    }

    @Test
    void failedNodeIsNotLiveAndGivesTheCause() {
        try (RuntimeCluster cluster = new RuntimeCluster("failed", 1)) {
            Journal broken = new Journal() {
                @Override
                public synchronized byte[] apply(Transaction transaction) {
                    throw new IllegalStateException("broken on purpose");
                }
            };
            cluster.start(1, broken, _ -> {});
            awaitUnsafe(cluster, 1, "a cluster of 1 needs every node");
            var _ = cluster.node(1).propose(bytes("x"));

            cluster.await("not live", () -> !cluster.node(1).health().live().ok());
            assertThat(cluster.node(1).health().live().reason()).contains("broken on purpose");
        }
    }

    @Test
    void fiveNodesTolerateARestartBesideOneLaggingNodeButNotTwo() {
        NodeStatus status =
                status(true, peer(2, NOW, null), peer(3, NOW, null), peer(4, NOW, null), peer(5, NOW, null));
        Zxid behind = Zxid.of(4, 99);

        assertThat(safe(status, Map.of(2, COMMIT, 3, COMMIT, 4, COMMIT, 5, behind))
                        .ok())
                .isTrue();
        NodeHealth.Check two = safe(status, Map.of(2, COMMIT, 3, COMMIT, 5, behind));
        assertThat(two.ok()).isFalse();
        assertThat(two.reason()).contains("peer 4 is not known to be a voting member", "peer 5 has reported zxid 4:99");
    }

    @Test
    void peerThatIsSilentOrWaitsForItsDiskIsNotCounted() {
        Map<Integer, Zxid> stored = Map.of(2, COMMIT, 3, COMMIT);

        assertThat(safe(status(true, peer(2, NOW, null), peer(3, Duration.ofMillis(600), null)), stored)
                        .toString())
                .startsWith("no")
                .contains("peer 3 has been silent for 600 ms");
        assertThat(safe(status(true, peer(2, NOW, null), peer(3, NOW, Duration.ofSeconds(2))), stored)
                        .toString())
                .startsWith("no")
                .contains("peer 3 has been waiting for its disk");
    }

    @Test
    void learnerAndClosingNodeAreLiveButNotReady() {
        NodeHealth learner = CHECKS.check(status(false), NO_OBSERVERS, NOW, progress(Map.of()), false);
        NodeHealth closing = CHECKS.check(status(true), NO_OBSERVERS, NOW, progress(Map.of()), true);

        assertThat(List.of(learner, closing))
                .allMatch(health -> health.live().ok() && !health.ready().ok());
        assertThat(learner.ready().reason()).contains("learner");
    }

    @Test
    void voterIsNotSafeToRestartDuringAChange() {
        List<PeerId> three = List.of(PeerId.of(1), PeerId.of(2), PeerId.of(3));
        Members changing = Members.of(three, List.of(PeerId.of(1)), List.of(), 2);
        NodeStatus status = status(true, peer(2, NOW, null), peer(3, NOW, null));

        NodeHealth health = CHECKS.check(status, changing, NOW, progress(Map.of(2, COMMIT, 3, COMMIT)), false);

        assertThat(health.safeToRestart()).hasToString("no: the voters are changing from [1, 2, 3] to [1]");
    }

    @Test
    void blockedProtocolThreadFailsReadinessLongBeforeLiveness() {
        NodeHealth soon = CHECKS.check(status(true), NO_OBSERVERS, Duration.ofSeconds(6), progress(Map.of()), false);
        NodeHealth late = CHECKS.check(status(true), NO_OBSERVERS, Duration.ofSeconds(61), progress(Map.of()), false);

        assertThat(soon.ready().ok()).isFalse();
        assertThat(soon.live().ok()).isTrue();
        assertThat(late.live().ok()).isFalse();
    }

    private static NodeHealth.Check safe(NodeStatus status, Map<Integer, Zxid> stored) {
        return CHECKS.check(status, NO_OBSERVERS, NOW, progress(stored), false).safeToRestart();
    }

    private static ReplicaTracker.Progress progress(Map<Integer, Zxid> stored) {
        Map<PeerId, Zxid> byPeer = new HashMap<>();
        stored.forEach((id, zxid) -> byPeer.put(PeerId.of(id), zxid));
        Map<PeerId, Set<PeerId>> heard = new HashMap<>();
        byPeer.keySet().forEach(id -> heard.put(id, byPeer.keySet()));
        return new ReplicaTracker.Progress(COMMIT.epoch(), byPeer, COMMIT, heard);
    }

    private static NodeStatus.Peer peer(int id, Duration silence, @Nullable Duration diskWait) {
        return new NodeStatus.Peer(PeerId.of(id), true, silence, null, true, diskWait, null);
    }

    private static NodeStatus status(boolean votes, NodeStatus.Peer... peers) {
        return new NodeStatus(
                "test",
                PeerId.of(1),
                Role.FOLLOWING,
                PeerId.of(2),
                COMMIT.epoch(),
                COMMIT,
                COMMIT,
                COMMIT,
                COMMIT,
                true,
                votes,
                null,
                true,
                null,
                0,
                0,
                0,
                Long.MAX_VALUE,
                false,
                List.of(peers),
                List.of(),
                List.of(),
                null);
    }
}
