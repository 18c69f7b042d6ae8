package io.zab.protocol.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Zxid;
import io.zab.protocol.LocalCluster;
import io.zab.protocol.OnePeer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests rule L8 in virtual time, with the default timeouts. The peer with the highest id leads at first. */
class SlowDisksTest {
    private static final int ROUND_MILLIS = 20;

    private final SplittableRandom random = new SplittableRandom(1);
    private LocalCluster cluster;

    private void start(int size) {
        cluster = new LocalCluster(size);
        cluster.runUntil(cluster::allReady);
        cluster.roundMillis = ROUND_MILLIS;
        pass(200);
        assertThat(cluster.leader()).isSameAs(cluster.node(size));
        cluster.nodes.values().forEach(node -> node.reasons.clear());
    }

    private void slow(String ids, int millisMin, int millisMax) {
        for (String id : ids.split(" ", -1)) {
            cluster.node(Integer.parseInt(id)).fsyncMillis = () -> random.nextInt(millisMin, millisMax + 1);
        }
    }

    private void pass(int millis) {
        cluster.runRounds(millis / ROUND_MILLIS);
    }

    private long millisUntil(BooleanSupplier condition) {
        long began = cluster.now();
        cluster.runUntil(condition);
        return (cluster.now() - began) / OnePeer.MS;
    }

    private long millisToWrite() {
        LocalCluster.TextRequest request = cluster.node(1).propose("x");
        return millisUntil(() -> request.result instanceof Zxid);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 2000, 4000, 8200",
        "2, 2, 2000, 4000, 8200",
        "3, 3, 2000, 4000, 200",
        "3, 1 2, 2000, 4000, 8200",
        "3, 2 3, 2000, 4000, 8200",
        "3, 1 2 3, 2000, 4000, 8200",
        "5, 3 4 5, 2000, 4000, 8200",
        "1, 1, 9000, 9000, 18200",
        "3, 2 3, 4000, 9000, 18200",
        "3, 1 2 3, 4000, 9000, 18200"
    })
    void slowFsyncsDelayWritesButChangeNoRole(int size, String ids, int millisMin, int millisMax, int latencyMax) {
        start(size);
        slow(ids, millisMin, millisMax);
        for (int i = 0; i < 8; i++) {
            for (int earlier = 0; earlier < i % 3; earlier++) {
                cluster.node(1).propose("keeps the disks busy");
                pass(300);
            }
            assertThat(millisToWrite()).isLessThan(latencyMax);
        }
        assertThat(cluster.nodes.values()).allMatch(node -> node.reasons.isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"3, 1, 4000", "3, 2, 4000", "3, 1 2, 4000", "3, 1 2, 9000", "5, 1 2 3 4, 4000"})
    void electionOutlastsSlowFsyncs(int size, String ids, int millis) {
        start(size);
        slow(ids, millis, millis);
        cluster.stop(size);
        // The leader stores the epoch, then its followers do, and then all store the epoch record.
        assertThat(millisUntil(() -> cluster.leader() != null)).isLessThan(3L * millis + 2000);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 4000", "3, 1 2 3, 4000", "3, 1 2 3, 9000"})
    void clusterBootstrapsAndRestartsOnSlowDisks(int size, String ids, int millis) {
        cluster = new LocalCluster(size);
        cluster.roundMillis = ROUND_MILLIS;
        slow(ids, millis, millis);
        assertThat(millisUntil(cluster::allReady)).isLessThan(7L * millis);

        List<LocalCluster.Node> stopped = new ArrayList<>(cluster.nodes.values());
        stopped.forEach(node -> cluster.stop(node.id.value()));
        stopped.forEach(cluster::restart);
        slow(ids, millis, millis);
        assertThat(millisUntil(cluster::allReady)).isLessThan(10L * millis);
    }

    @Test
    void followerJoinsASlowLeaderAtTheFirstAttempt() {
        start(3);
        slow("2 3", 4000, 4000);
        cluster.node(3).propose("x");
        LocalCluster.Node restarted = cluster.restart(cluster.node(1));
        cluster.runUntil(cluster::allReady);
        assertThat(restarted.reasons).containsExactly(Reason.STARTUP, Reason.FOUND_LEADER);
    }

    @ParameterizedTest
    @CsvSource({"0, 400", "3000, 16000"})
    void hungLeaderGivesWayWhileWritesContinue(int followerMillis, int latencyMax) {
        start(3);
        slow("1 2", followerMillis, followerMillis);
        cluster.node(3).diskPaused = true;
        long end = cluster.now() + (5500 + 4L * followerMillis) * OnePeer.MS;
        while (cluster.now() < end) {
            assertThat(millisToWrite()).isLessThan(latencyMax);
        }
        assertThat(cluster.node(3).reasons).containsExactly(Reason.DISK_STALLED);
    }

    @Test
    void hungLeaderGivesWayOnceTheOtherDisksRecover() {
        start(3);
        cluster.node(3).diskPaused = true;
        cluster.disksPaused = true;
        cluster.node(1).propose("x");
        pass(20_000);
        assertThat(cluster.node(3).reasons).isEmpty();
        cluster.disksPaused = false;
        pass(6000);
        assertThat(cluster.leader()).isSameAs(cluster.node(2));
    }

    @Test
    void hungLeaderGivesWayOnceAMissingVoterReturns() {
        start(3);
        LocalCluster.Node missing = cluster.stop(2);
        cluster.node(3).diskPaused = true;
        cluster.node(1).propose("x");
        pass(40_000);
        assertThat(cluster.node(3).reasons).isEmpty();
        cluster.restart(missing);
        assertThat(millisToWrite()).isLessThan(3000);
    }

    @Test
    void hungLeaderGivesWayToAMajorityThatItCannotReach() {
        start(3);
        cluster.disconnect(PeerId.of(2), PeerId.of(3));
        cluster.node(3).diskPaused = true;
        assertThat(millisToWrite()).isLessThan(7000);
    }

    @Test
    void hungCandidateDelaysAFailoverByOneLimit() {
        start(5);
        cluster.node(4).diskPaused = true;
        cluster.stop(5);
        assertThat(millisToWrite()).isLessThan(2000);
        assertThat(cluster.node(4).reasons).endsWith(Reason.ELECTED, Reason.DISK_STALLED);
    }
}
