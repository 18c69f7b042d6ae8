package io.zab.protocol.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.protocol.LocalCluster;
import io.zab.protocol.LocalCluster.Node;
import io.zab.protocol.OnePeer;
import org.junit.jupiter.api.Test;

/** A round takes 10 ms, and the heartbeat interval is 100 ms. */
class IdleDetectorTest {
    private static final long HEARTBEAT = OnePeer.TIMINGS.heartbeat().toNanos();

    private final LocalCluster cluster = idleCluster(3);
    private final Node leader = cluster.leader();
    private final Node follower = cluster.node(leader.id.value() % 3 + 1);

    private static LocalCluster idleCluster(int size) {
        LocalCluster started = new LocalCluster(size, 2);
        started.roundMillis = 10;
        started.runUntil(started::allReady);
        started.runRounds(50);
        return started;
    }

    private void assertIdle(Node... nodes) {
        for (int round = 0; round < 30; round++) {
            cluster.runRounds(1);
            assertThat(nodes)
                    .allSatisfy(node -> assertThat(node.peer.idleNanos()).isBetween(1L, HEARTBEAT));
        }
    }

    private void assertAwake(int rounds, Node... nodes) {
        for (int round = 0; round < rounds; round++) {
            cluster.runRounds(1);
            assertThat(nodes)
                    .allSatisfy(node -> assertThat(node.peer.idleNanos()).isZero());
        }
    }

    @Test
    void peersWithoutWorkSleepForAtMostAHeartbeat() {
        assertIdle(leader, follower);
    }

    @Test
    void soleVoterNeedsOneRoundPerHeartbeat() {
        LocalCluster alone = idleCluster(1);
        long began = alone.now();
        for (int round = 0; round < 11; round++) {
            alone.roundMillis = (int) Math.ceilDiv(alone.node(1).peer.idleNanos(), 1_000_000);
            alone.runRounds(1);
        }
        assertThat(alone.now() - began).isBetween(10 * HEARTBEAT, 11 * HEARTBEAT);
    }

    @Test
    void peerSendsNothingBeforeItsDueTime() {
        for (Node node : cluster.nodes.values()) {
            // A follower's pings leave with its leader's, so its sleeps begin with those too.
            int earlier = node.periodicMessages;
            cluster.runUntil(() -> node.periodicMessages > earlier);
            for (int sleep = 0; sleep < 4; sleep++) {
                long due = cluster.now() + Math.ceilDiv(node.peer.idleNanos(), 1_000_000) * 1_000_000;
                int before = node.periodicMessages;
                cluster.runUntil(() -> node.periodicMessages > before);
                assertThat(cluster.now()).isEqualTo(due);
            }
        }
    }

    @Test
    void peersSendInOneRoundPerIntervalAndFollowersInTheOneAfterTheirLeader() {
        int earlier = leader.periodicMessages;
        cluster.runUntil(() -> leader.periodicMessages > earlier);
        for (int round = 1; round <= 50; round++) {
            leader.periodicMessages = 0;
            follower.periodicMessages = 0;
            cluster.runRounds(1);

            assertThat(leader.periodicMessages).isEqualTo(round % 10 == 0 ? 4 : 0);
            assertThat(follower.periodicMessages).isEqualTo(round % 10 == 1 ? 2 : 0);
        }
    }

    @Test
    void silenceEndsTheSleepLongBeforeATimeout() {
        cluster.silent = true;
        cluster.runRounds(15);
        assertAwake(120, leader, follower);
    }

    @Test
    void leaderSleepsAgainAfterLosingAMinority() {
        cluster.stop(follower.id.value());
        assertAwake(3, leader);
        cluster.runRounds(5);
        assertIdle(leader);
    }

    @Test
    void unansweredWriteKeepsItsPeerAwake() {
        cluster.silent = true;
        follower.propose("lost");
        assertAwake(20, follower);
    }

    @Test
    void slowDiskKeepsItsPeerAndTheLeaderAwake() {
        follower.diskPaused = true;
        leader.propose("slow");
        cluster.runRounds(2);
        assertAwake(30, leader, follower);
        follower.diskPaused = false;
        cluster.runRounds(10);
        assertIdle(leader, follower);
    }

    @Test
    void readKeepsItsPeerAwakeUntilItHasRun() {
        long deadline = cluster.now() + 100 * HEARTBEAT;
        follower.peer.barrier(() -> deadline);
        assertAwake(30, follower);
        follower.peer.barriersDone(follower.reads);
        assertIdle(follower);
    }

    @Test
    void leadershipTransferKeepsTheLeaderAwake() {
        cluster.silent = true;
        leader.peer.transfer(() -> follower.id);
        assertAwake(20, leader);
    }

    @Test
    void closingPeerStaysAwake() {
        follower.peer.leave();
        assertAwake(1, follower);
    }

    @Test
    void frequentRoundsKeepAPeerAwake() {
        cluster.roundMillis = 1;
        cluster.runRounds(2 * IdleDetector.ROUNDS_MAX + 100);
        assertAwake(200, leader, follower);
    }
}
