package io.zab.protocol.leader;

import static io.zab.protocol.TestChange.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.EpochEnds;
import io.zab.message.RecordKind;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.ChangeOutcome;
import io.zab.protocol.LocalCluster;
import io.zab.protocol.LocalCluster.Node;
import io.zab.protocol.LocalCluster.TextRequest;
import io.zab.protocol.LocalDisk;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.ReadRequest;
import io.zab.protocol.TestChange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules M1 to M6 in small clusters. The founder with the highest id is the first leader. */
class LeaderChangesTest {
    private LocalCluster cluster;

    private Node found(int size) {
        cluster = new LocalCluster(size, 2);
        cluster.runUntil(cluster::allReady);
        return cluster.leader();
    }

    private void succeed(SortedSet<PeerId> added, SortedSet<PeerId> removed) {
        cluster.runUntil(() -> cluster.leader() != null);
        TestChange change = cluster.leader().change(added, removed, true);
        cluster.runUntil(change::isDone);
        assertThat(change.outcome()).isInstanceOf(ChangeOutcome.Applied.class);
    }

    private Zxid write(int id, String text) {
        TextRequest request = cluster.node(id).propose(text);
        cluster.runUntil(() -> request.result != null);
        assertThat(request.result).isInstanceOf(Zxid.class);
        return (Zxid) request.result;
    }

    private void runUntilLogged(Node node, RecordKind kind, int count) {
        cluster.runUntil(() -> node.disk.count(kind) == count);
    }

    @Test
    void growsFromOneVoterToThreeInOneRecord() {
        Node founder = found(1);
        write(1, "before");
        cluster.start(2, 1, 2, 3);
        cluster.start(3, 1, 2, 3);
        succeed(ids(2, 3), ids());
        assertThat(founder.disk.count(RecordKind.CONFIGURATION)).isEqualTo(1);
        assertThat(founder.peer.status().members()).isEqualTo(new PeerMembers(ids(1, 2, 3), ids(), ids(), 2));

        cluster.stop(1);
        write(2, "after");
        assertThat(cluster.node(2).state).containsExactly("before", "after");
    }

    @Test
    void growsFromOneVoterToTwoAndBack() {
        found(1);
        cluster.start(2, 1, 2);
        succeed(ids(2), ids());
        succeed(ids(), ids(2));
        cluster.stop(2);
        write(1, "alone");
    }

    @Test
    void readsCompleteWhileTheLeaderBecomesTheOnlyVoter() {
        for (int rounds = 0; rounds < 12; rounds++) {
            Node leader = found(2);
            TestChange change = leader.change(ids(), ids(1), false);
            runUntilLogged(leader, RecordKind.CONFIGURATION, 1);
            cluster.runRounds(rounds);
            ReadRequest read = new OnePeer.Named("read", Long.MAX_VALUE / 2);
            leader.peer.barrier(read);
            cluster.runUntil(change::isDone);
            cluster.runRounds(20);
            assertThat(leader.reads).as("a read after %d rounds", rounds).containsExactly(read);
        }
    }

    @Test
    void changeNeedsMajorityOfOldVoters() {
        Node leader = found(3);
        cluster.start(4, 3, 4, 5);
        cluster.start(5, 3, 4, 5);
        TestChange change = leader.change(ids(4, 5), ids(1, 2), true);
        runUntilLogged(leader, RecordKind.CONFIGURATION, 1);
        cluster.node(1).diskPaused = true;
        cluster.node(2).diskPaused = true;
        cluster.runRounds(200);
        assertThat(leader.disk.count(RecordKind.SEAL)).isEqualTo(1);
        assertThat(leader.peer.status().members()).isEqualTo(new PeerMembers(ids(1, 2, 3), ids(3, 4, 5), ids(), 2));

        cluster.node(1).diskPaused = false;
        cluster.runUntil(change::isDone);
        assertThat(change.outcome())
                .isEqualTo(new ChangeOutcome.Applied(new PeerMembers(ids(3, 4, 5), ids(), ids(1, 2), 2)));
    }

    @Test
    void changeWithoutMajorityOfNewVotersHasUnknownOutcomeAndCanBeRepeated() {
        Node leader = found(1);
        Node joiner = cluster.start(2, 1, 2);
        TestChange change = leader.change(ids(2), ids(), true);
        runUntilLogged(leader, RecordKind.CONFIGURATION, 1);
        joiner.diskPaused = true;
        cluster.runUntil(change::isDone);
        assertThat(change.outcome()).isInstanceOf(ChangeOutcome.Unknown.class);
        assertThat(leader.disk.count(RecordKind.SEAL)).isEqualTo(1);

        joiner.diskPaused = false;
        succeed(ids(2), ids());
        assertThat(leader.disk.count(RecordKind.CONFIGURATION)).isEqualTo(1);
    }

    @Test
    void changeSucceedsOnlyWhenItsSealIsCommitted() {
        Node leader = found(3);
        TestChange change = leader.change(ids(), ids(1), false);
        runUntilLogged(leader, RecordKind.SEAL, 2);
        cluster.node(2).diskPaused = true;
        cluster.runRounds(200);
        assertThat(change.isDone()).isFalse();
        assertThat(leader.peer.status().members().pendingVoters()).isEqualTo(ids(2, 3));

        cluster.node(2).diskPaused = false;
        cluster.runUntil(change::isDone);
        assertThat(change.outcome()).isInstanceOf(ChangeOutcome.Applied.class);
    }

    @Test
    void secondChangeWaitsUntilFirstSealIsCommitted() {
        Node leader = found(5);
        TestChange first = leader.change(ids(), ids(1), false);
        TestChange second = leader.change(ids(), ids(2), false);
        cluster.runUntil(() -> first.isDone() || leader.disk.count(RecordKind.CONFIGURATION) == 2);
        assertThat(first.outcome())
                .isEqualTo(new ChangeOutcome.Applied(new PeerMembers(ids(2, 3, 4, 5), ids(), ids(1), 2)));
        cluster.runUntil(second::isDone);
        assertThat(second.outcome())
                .isEqualTo(new ChangeOutcome.Applied(new PeerMembers(ids(3, 4, 5), ids(), ids(1, 2), 2)));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void removedLeaderHandsOverAndNoWriteFails(int size) {
        Node leader = found(size);
        TestChange change = leader.change(ids(), ids(size), false);
        List<TextRequest> writes = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            writes.add(leader.propose("own " + i));
            writes.add(cluster.node(1).propose("forwarded " + i));
            cluster.runRounds(1);
        }
        cluster.runUntil(() -> writes.stream().allMatch(write -> write.result != null) && cluster.allReady());
        assertThat(change.outcome()).isInstanceOf(ChangeOutcome.Applied.class);
        assertThat(writes).allMatch(write -> write.result instanceof Zxid);
        assertThat(leader.reasons).contains(Reason.HANDED_OVER);
        assertThat(leader.peer.status().role()).isEqualTo(Role.FOLLOWING);
        assertThat(leader.peer.status().voter()).isFalse();

        cluster.stop(size);
        write(1, "without the old leader");
    }

    @Test
    void removedLeaderStepsDownIfNoVoterTakesOver() {
        Node leader = found(2);
        TestChange change = leader.change(ids(), ids(2), false);
        runUntilLogged(leader, RecordKind.SEAL, 2);
        leader.propose("keeps the transfer from completing");
        cluster.runRounds(1);
        cluster.node(1).diskPaused = true;
        cluster.runUntil(() -> leader.peer.status().role() != Role.LEADING);
        assertThat(change.outcome()).isInstanceOf(ChangeOutcome.Applied.class);
        assertThat(leader.reasons).last().isEqualTo(Reason.DOES_NOT_COUNT);
    }

    /** Covers every round between the request and the transfer, for a change that keeps no voter. */
    @Test
    void changeCanBeRepeatedAfterLeaderCrashesAtAnyPoint() {
        for (int rounds = 0; rounds < 12; rounds++) {
            Node leader = found(1);
            write(1, "kept");
            for (int id = 2; id <= 4; id++) {
                cluster.start(id, 1, 2, 3, 4);
            }
            leader.change(ids(2, 3, 4), ids(1), false);
            runUntilLogged(leader, RecordKind.CONFIGURATION, 1);
            cluster.runRounds(rounds);
            cluster.restart(leader);
            cluster.runUntil(cluster::allReady);
            cluster.runRounds(50);
            succeed(ids(2, 3, 4), ids(1));
            cluster.stop(1);
            write(2, "later");
            assertThat(cluster.node(2).state).containsExactly("kept", "later");
        }
    }

    @Test
    void voterThatMissedChangeElectsVoterThatItDoesNotKnow() {
        found(3);
        Node stale = cluster.stop(1);
        cluster.start(4, 1, 4, 5);
        cluster.start(5, 1, 4, 5);
        succeed(ids(4, 5), ids(2, 3));
        write(4, "missed");
        List.of(2, 3, 5).forEach(cluster::stop);
        cluster.restart(cluster.node(4));
        cluster.restart(stale);
        write(1, "later");
        assertThat(cluster.node(1).state).containsExactly("missed", "later");
    }

    @Test
    void removedVoterWithOldLogFollowsWithoutNewEpochOrPromotion() {
        Node leader = found(3);
        Node removed = cluster.stop(1);
        succeed(ids(), ids(1));
        long epoch = leader.peer.status().epoch();
        cluster.restart(removed);
        write(1, "as an observer");
        cluster.runRounds(200);
        assertThat(leader.peer.status().epoch()).isEqualTo(epoch);
        assertThat(leader.peer.status().members()).isEqualTo(new PeerMembers(ids(2, 3), ids(), ids(1), 2));
    }

    @Test
    void addedVoterIsPromotedAgainAfterLosingItsDirectory() {
        found(1);
        cluster.start(2, 1, 2, 3);
        cluster.start(3, 1, 2, 3);
        succeed(ids(2, 3), ids());
        Node wiped = cluster.start(3, 1, 2, 3);
        runUntilLogged(wiped, RecordKind.SEAL, 3);
        cluster.stop(1);
        write(3, "with the new directory");
    }

    @Test
    void addedVoterIsStoppedWhenItsDirectoryIsRolledBack() {
        found(1);
        Node added = cluster.start(2, 1, 2, 3);
        cluster.start(3, 1, 2, 3);
        cluster.runUntil(cluster::allReady);
        LocalDisk older = added.disk.copy();
        succeed(ids(2, 3), ids());
        Node rolledBack = cluster.start(2, 2, ids(1, 2, 3), older);
        cluster.runUntil(() -> rolledBack.peer.status().role() == Role.STOPPED);
        assertThat(rolledBack.reasons).last().isEqualTo(Reason.ROLLED_BACK);
    }

    @Test
    void deposedLeaderDoesNotConfirmChangeThatIsAlreadyInEffect() {
        Node leader = found(3);
        cluster.isolate(3);
        TestChange change = leader.change(ids(1), ids(4), false);
        cluster.runUntil(change::isDone);
        assertThat(change.outcome()).isInstanceOf(ChangeOutcome.Unknown.class);
    }

    @Test
    void levelOneVoterThatMissedChangeStops() {
        found(3);
        Node old = cluster.stop(1);
        cluster.start(4, 1, 2, 3, 4);
        succeed(ids(4), ids());
        Node restarted = cluster.start(1, 1, ids(1, 2, 3), old.disk);
        cluster.runUntil(() -> restarted.peer.status().role() == Role.STOPPED);
        assertThat(restarted.reasons).last().isEqualTo(Reason.CONFIGURATION_REFUSED);
    }

    @Test
    void restoredDirectoryLeadsAndGrows() {
        long promise = 1L << 28;
        Zxid at = Zxid.of(7, 1234);
        Configuration sole = OnePeer.configuration(1);
        SnapshotHeader header =
                new SnapshotHeader(at, EpochEnds.of(at, 5), List.of(new ConfigurationEntry(at, sole, at)), List.of());
        cluster = new LocalCluster(0);
        cluster.start(2, 1, 2, 3);
        cluster.start(3, 1, 2, 3);
        cluster.runRounds(100);
        cluster.start(1, 2, ids(1, 2, 3), new LocalDisk(OnePeer.storage(1), OnePeer.promise(promise, 1), header));
        succeed(ids(2, 3), ids());
        cluster.stop(1);
        assertThat(write(2, "restored").epoch()).isGreaterThan(promise);
    }
}
