package io.zab.protocol.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.protocol.LocalCluster;
import io.zab.protocol.TransferRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Measures how long writes pause during a leadership transfer. Time is simulated, so machine speed does not matter: a
 * message takes one millisecond and a disk write takes none. Waiting for a timer would show, because the shortest is
 * the 100 ms heartbeat.
 */
class LeaderTransferPauseTest {
    private static final int ROUNDS = 21;
    private static final int AFTERWARDS_MS = 50;
    private static final long MS = 1_000_000;

    private record TransferTo(@Nullable PeerId target) implements TransferRequest {}

    /** Keeps one request in flight at each peer until that peer is closed. */
    private static final class Load {
        final LocalCluster cluster;
        private final TreeMap<PeerId, LocalCluster.TextRequest> open = new TreeMap<>();
        private LocalCluster.@Nullable Node leaving;
        private int number;
        private long lastAt;
        private long longest;

        Load(LocalCluster cluster) {
            this.cluster = cluster;
            cluster.nodes.values().forEach(node -> open.put(node.id, node.propose("first of " + node.id)));
            lastAt = cluster.now();
        }

        /** Advances one millisecond and replaces each completed request with a new one. */
        void pass() {
            cluster.runRounds(1);
            for (LocalCluster.Node node : cluster.nodes.values()) {
                LocalCluster.TextRequest request = open.get(node.id);
                if (request != null && request.result != null) {
                    assertThat(request.result).as("no request fails").isInstanceOf(Zxid.class);
                    open.remove(node.id);
                    if (node != leaving) {
                        open.put(node.id, node.propose("request " + ++number));
                    }
                    longest = Math.max(longest, cluster.now() - lastAt);
                    lastAt = cluster.now();
                }
            }
        }

        void pass(int millis) {
            for (int i = 0; i < millis; i++) {
                pass();
            }
        }

        /** Closes a node as an application does: stops submitting and waits for the graceful shutdown. */
        void close(LocalCluster.Node node) {
            leaving = node;
            node.peer.leave();
            while (!node.peer.hasLeft()) {
                pass();
            }
            cluster.isolate(node.id.value());
            node.peer.close(Reason.CLOSED);
            cluster.nodes.remove(node.id);
        }

        long takeLongestMillis() {
            long was = longest / MS;
            longest = 0;
            return was;
        }
    }

    @Test
    void transferPausesWritesForLessThanAnyTimer() {
        LocalCluster cluster = new LocalCluster(3);
        cluster.runUntil(cluster::allReady);
        Load load = new Load(cluster);
        List<Long> pauses = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            load.pass(AFTERWARDS_MS);
            assertThat(load.takeLongestMillis()).as("without a transfer").isBetween(1L, 20L);
            LocalCluster.Node leader = cluster.leader();
            PeerId target = PeerId.of(leader.id.value() % 3 + 1);
            leader.peer.transfer(new TransferTo(target));
            while (leader.transferred.isEmpty()) {
                load.pass();
            }
            assertThat(leader.transferred).containsExactly(target + " leads");
            leader.transferred.clear();
            assertThat(cluster.leader().id).isEqualTo(target);
            load.pass(AFTERWARDS_MS);
            pauses.add(load.takeLongestMillis());
        }
        assertShort(pauses);
        cluster.nodes
                .values()
                .forEach(node -> assertThat(node.reasons)
                        .as("reasons of peer %s", node.id)
                        .contains(Reason.HANDED_OVER)
                        .doesNotContain(Reason.LEADER_TIMEOUT, Reason.LEADER_LINK_LOST, Reason.QUORUM_LOST));
        assertThat(cluster.nodes.values().stream().flatMap(node -> node.reasons.stream()))
                .filteredOn(Reason.ELECTED::equals)
                .as("the first leader only")
                .hasSize(1);
    }

    /** Closes the leader at different points of the heartbeat interval. */
    @Test
    void closingLeaderPausesWritesForLessThanAnyTimer() {
        List<Long> pauses = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            LocalCluster cluster = new LocalCluster(3);
            cluster.runUntil(cluster::allReady);
            Load load = new Load(cluster);
            load.pass(AFTERWARDS_MS + 5 * round);
            assertThat(load.takeLongestMillis()).as("before it is closed").isBetween(1L, 20L);

            load.close(cluster.leader());
            load.pass(AFTERWARDS_MS);

            pauses.add(load.takeLongestMillis());
            assertThat(cluster.leader().reasons).last().isEqualTo(Reason.HANDED_OVER);
        }
        assertShort(pauses);
    }

    private static void assertShort(List<Long> pauses) {
        Collections.sort(pauses);
        assertThat(pauses.get(ROUNDS / 2)).as("median of %s", pauses).isLessThanOrEqualTo(25);
        assertThat(pauses).allMatch(pause -> pause <= 100);
    }
}
