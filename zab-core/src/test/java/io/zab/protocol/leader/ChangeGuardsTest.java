package io.zab.protocol.leader;

import static io.zab.protocol.TestChange.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.message.RecordKind;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.LocalCluster;
import io.zab.protocol.LocalCluster.Node;
import io.zab.protocol.TestChange;
import java.util.SortedSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule M7: each refusal names the peer and the remedy, and appends nothing. Peer 3 leads voters 1 to 3. */
class ChangeGuardsTest {
    private final LocalCluster cluster = new LocalCluster(3, 2);
    private final Node leader = cluster.node(3);

    @BeforeEach
    void elect() {
        cluster.runUntil(cluster::allReady);
    }

    @AfterEach
    void nothingWasAppended() {
        assertThat(leader.disk.count(RecordKind.CONFIGURATION)).isZero();
    }

    private String refusedAtOnce(SortedSet<PeerId> added, SortedSet<PeerId> removed) {
        TestChange change = leader.change(added, removed, false);
        cluster.runRounds(1);
        return change.refusal();
    }

    private String refusedAtDeadline(SortedSet<PeerId> added, SortedSet<PeerId> removed) {
        TestChange change = leader.change(added, removed, false);
        cluster.runUntil(change::isDone);
        assertThat(cluster.now()).isGreaterThanOrEqualTo(change.deadlineNanos());
        return change.refusal();
    }

    @Test
    void followerNamesTheLeader() {
        assertThat(cluster.node(1).change(ids(), ids(2), false).outcome())
                .isEqualTo(new ChangeOutcome.NotApplied(
                        "peer 1 is not the leader; send the request to peer 3", ChangeOutcome.Redirect.LEADER));
    }

    @Test
    void refusesPeerThatIsBothAddedAndRemoved() {
        assertThat(refusedAtOnce(ids(4), ids(4))).contains("name each peer only once");
    }

    @Test
    void refusesEmptyAndOversizedVoterSets() {
        assertThat(refusedAtOnce(ids(), ids(1, 2, 3))).contains("would leave 0 voters", "Keep a voter");
        assertThat(refusedAtOnce(ids(4, 5, 6, 7, 8, 9, 10), ids())).contains("would leave 10 voters", "1 to 9");
    }

    @Test
    void refusesWhileLevelOneVoterIsConnected() {
        Node old = cluster.start(1, 1, ids(1, 2, 3), cluster.node(1).disk);
        assertThat(refusedAtOnce(ids(), ids(2))).contains("nodes [1] have fixed voters", "fixedVoters()");
        assertThat(old.change(ids(), ids(2), false).refusal()).contains("nodes [1] have fixed voters");
        assertThat(leader.peer.status().members().level()).isEqualTo(1);
    }

    @Test
    void refusesDialOnlyPeer() {
        cluster.start(4, 1, 2, 3);
        assertThat(refusedAtOnce(ids(4), ids())).contains("peer 4 was started with observer()", "Restart it");
    }

    @Test
    void refusesAddedPeerThatDoesNotListAllVoters() {
        cluster.start(4, 2, 3, 4);
        assertThat(refusedAtOnce(ids(4), ids())).contains("peer 4 lists [2, 3, 4]", "all of [1, 2, 3, 4]");
    }

    @Test
    void refusesVoterWhoseListIsNoMajorityOfNewVoters() {
        cluster.start(4, 3, 4);
        assertThat(refusedAtOnce(ids(4), ids(1, 2))).contains("peer 3 lists [1, 2, 3]", "settingsUpdated()");
    }

    @Test
    void refusesRemovalThatLosesTheLiveMajority() {
        cluster.stop(1);
        assertThat(refusedAtOnce(ids(), ids(2)))
                .contains("the new voters [1, 3] have no working majority: peer 1 is not connected", "Start or");
    }

    @Test
    void refusesChangeWithoutMajorityOfCurrentVoters() {
        cluster.stop(1);
        cluster.stop(2);
        assertThat(refusedAtOnce(ids(), ids(1, 2))).contains("the current voters [1, 2, 3] have no working majority");
    }

    @Test
    void waitsForAbsentPeerUntilDeadline() {
        assertThat(refusedAtDeadline(ids(4), ids())).contains("peer 4 is not connected. Start it");
    }

    @Test
    void waitsForPeerThatDoesNotCatchUpUntilDeadline() {
        cluster.start(4, 1, 2, 3, 4).diskPaused = true;
        assertThat(refusedAtDeadline(ids(4), ids())).contains("peer 4 is still being synchronised");
    }

    @Test
    void waitsUntilAddedPeerHoldsWhatWasCommitted() {
        Node joiner = cluster.start(4, 1, 2, 3, 4);
        cluster.runUntil(cluster::allReady);
        joiner.diskPaused = true;
        leader.propose("not durable at the joiner");
        cluster.runRounds(10);
        assertThat(refusedAtDeadline(ids(4), ids())).contains("peer 4");
    }

    @Test
    void waitsForVoterWithSlowDiskThatTheNewMajorityNeeds() {
        cluster.node(1).diskPaused = true;
        leader.propose("not durable at peer 1");
        cluster.runRounds(700);
        assertThat(refusedAtDeadline(ids(), ids(2))).contains("the disk of peer 1 is slow");
    }

    @Test
    void doesNotCountVoterThatFailedJustAfterTheRequest() {
        TestChange change = leader.change(ids(), ids(2), false);
        cluster.runRounds(1);
        cluster.stop(1);
        cluster.runRounds(1);
        assertThat(change.refusal()).contains("peer 1 is not connected");
    }

    @Test
    void waitsForTransferAndNamesItsEnd() {
        leader.peer.transfer(() -> PeerId.of(1));
        TestChange change = leader.change(ids(), ids(2), false);
        cluster.runUntil(change::isDone);
        assertThat(change.outcome())
                .isEqualTo(new ChangeOutcome.NotApplied(
                        "peer 3 stopped leading; repeat the request at the next leader",
                        ChangeOutcome.Redirect.NEXT_LEADER));
    }

    @Test
    void boundsWaitingRequestsAndCompletesThemOnClose() {
        TestChange first = leader.change(ids(4), ids(), false);
        for (int i = 1; i < 16; i++) {
            leader.change(ids(4), ids(), false);
        }
        assertThat(refusedAtOnce(ids(4), ids())).contains("16 voter changes are already waiting");
        leader.peer.close(Reason.CLOSED);
        assertThat(first.refusal()).contains("stopped leading");
    }
}
