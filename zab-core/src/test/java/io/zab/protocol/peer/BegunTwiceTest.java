package io.zab.protocol.peer;

import static io.zab.protocol.OnePeer.boot;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.info;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static io.zab.protocol.OnePeer.storage;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.BatchBuilder;
import io.zab.message.Ends;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.message.RecordKind;
import io.zab.message.Sighting;
import io.zab.message.SyncPlan;
import io.zab.protocol.OnePeer;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Rule B10. After a rollback that no running peer can detect, an epoch may be started twice. The two histories then
 * share zxids and differ only in their leadership ids.
 */
class BegunTwiceTest {
    /** Peer 1 of five. Its log ends in epoch 1, which has leadership id 7. */
    private final OnePeer leader = new OnePeer(1, 5, formed(1, 5, promise(1, 1), "1:5#7"));

    private static Message.AckEpoch ack(int session, String knownCommit, String... ends) {
        return new Message.AckEpoch(session, 2, range(ends), Ends.place(knownCommit));
    }

    private void assertRejectedWithReason(int peer) {
        assertThat(leader.sentTo(peer, Message.Reject.class)).singleElement().satisfies(reject -> {
            assertThat(reject.reason()).isEqualTo(Message.Rejection.FOREIGN_HISTORY);
            assertThat(reject.why()).contains("started twice", "older copy", "delete neither data directory");
        });
    }

    @Test
    void rejectsConflictingFollowerAndExcludesItFromQuorum() {
        leader.leading(2, 3).receive(2, ack(2, "0:0", "1:5#7")).receive(3, ack(3, "0:0", "1:5#8"));
        assertRejectedWithReason(3);
        assertThat(leader.ops).as("no epoch begins with two of five").hasSize(1);
    }

    /** The follower's log is longer, but adopting it would mix the two histories. */
    @Test
    void doesNotAdoptConflictingHistory() {
        leader.leading(2, 3, 4).receive(3, ack(3, "0:0", "1:9#8"));
        leader.receive(2, ack(2, "0:0", "1:5#7")).receive(4, ack(4, "0:0", "1:5#7"));
        assertRejectedWithReason(3);
        assertThat(leader.sent(Message.Pull.class)).isEmpty();
    }

    /** The reported commit has the zxid of a different record in the leader's log. */
    @Test
    void ignoresCommitReportedByConflictingFollower() {
        leader.leading(2, 3, 4)
                .receive(4, ack(4, "1:8#8", "1:9#8"))
                .receive(2, ack(2, "0:0", "1:5#7"))
                .receive(3, ack(3, "0:0", "1:5#7"));
        assertThat(leader.peer.status().committed()).isEqualTo(Zxid.of(1, 0));
        assertThat(leader.ops).as("the epoch begins").hasSize(2);
    }

    /** Otherwise the returning conflicting history would stop a majority that agrees. */
    @Test
    void ignoresRollbackReportFromConflictingFollower() {
        leader.established(range("1:5#7"), 2, 3).linkUp(4).receive(4, info(4, promise(1, 1), "1:5"));
        leader.receive(
                4,
                new Message.AckEpoch(
                        4,
                        2,
                        range("1:5#8"),
                        Place.NONE,
                        Place.NONE,
                        List.of(Sighting.none(PeerId.of(2), storage(2)).forgetful())));
        assertRejectedWithReason(4);
        assertThat(leader.sentTo(2, Message.Reject.class)).isEmpty();
    }

    /** This process has not offered the epoch yet, so an earlier process did before its directory was rolled back. */
    @Test
    void abandonsEpochAlreadyAcceptedFromItsEarlierProcess() {
        leader.leading(2, 3).linkUp(4).receive(4, info(4, promise(2, 1), "1:5"));
        assertThat(leader.reasons).last().isEqualTo(Reason.HIGHER_EPOCH_PROMISED);
    }

    @Test
    void followerMayRejoinWithEpochAcceptedFromThisProcess() {
        leader.leading(2, 3, 4).linkDown(2).linkUp(2).receive(2, info(22, promise(2, 1), "1:5"));
        assertThat(leader.role()).isEqualTo(Role.LEADING);
    }

    /** Peer 4 reports the rollback, along with a commit that the others lack. */
    private void reportRollbackOfPeer2() {
        leader.receive(
                4,
                new Message.AckEpoch(
                        4,
                        2,
                        range("1:9#7"),
                        Ends.place("1:9#7"),
                        Place.NONE,
                        List.of(Sighting.none(PeerId.of(2), storage(2)).forgetful())));
    }

    /** The reporter knows of a commit that the majority lacks. Its report about peer 2 must not stop that majority. */
    @Test
    void establishedLeaderIgnoresRollbackReportFromPeerThatCannotFollow() {
        leader.established(range("1:5#7"), 2, 3).linkUp(4).receive(4, info(4, promise(1, 1), "1:9"));
        reportRollbackOfPeer2();
        assertThat(leader.sentTo(4, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.FOREIGN_HISTORY);
        assertThat(leader.sentTo(2, Message.Reject.class)).isEmpty();
    }

    /** No client relies on the history yet, because no quorum holds the epoch record. */
    @Test
    void prospectiveLeaderUsesRollbackReportFromPeerThatCannotFollow() {
        leader.leading(2, 3, 4).receive(2, ack(2, "0:0", "1:5#7")).receive(3, ack(3, "0:0", "1:5#7"));
        assertThat(leader.durable().ops).as("the epoch begins").hasSize(2);
        reportRollbackOfPeer2();
        assertThat(leader.sentTo(2, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.ROLLED_BACK);
    }

    @Test
    void ignoresCommitOfConflictingHistoryInVote() {
        leader.linkUp(2).receive(2, knowing("1:4#8"));
        assertThat(leader.peer.status().committed()).isEqualTo(Zxid.of(1, 0));
        leader.receive(2, knowing("1:4#7"));
        assertThat(leader.peer.status().committed()).isEqualTo(Zxid.of(1, 4));
    }

    private Message.Notify knowing(String committed) {
        Message.Notify none = leader.notifyWithCommit(2, "1:9", "0:0");
        return new Message.Notify(none.state(), none.own(), null, false, none.heard(), null, 0, Ends.place(committed));
    }

    /** An earlier process of the leader led it before a rollback. Nothing is lost unless the epoch is started again. */
    @Test
    void abandonsEpochOfWhichFollowerHasRecords() {
        leader.leading(2, 3).linkUp(4).receive(4, info(4, promise(2, 1), "2:7"));
        assertThat(leader.reasons).last().isEqualTo(Reason.HIGHER_EPOCH_PROMISED);
        assertThat(leader.ops).as("only the accepted epoch is stored").hasSize(1);
    }

    @Test
    void choosesEpochAboveLearnersRecords() {
        leader.linkUp(4, storage(44)).linkUp(2).linkUp(3).peer.declareCandidate();
        leader.round(1).receive(4, info(4, promise(2, 1), "2:7"));
        leader.receive(2, info(2, promise(1, 1), "1:5")).receive(3, info(3, promise(1, 1), "1:5"));
        assertThat(leader.durable().sent(Message.NewEpoch.class)).hasSize(3).allMatch(offer -> offer.epoch() == 3);
    }

    @Test
    void choosesEpochAboveOneThatLearnerAcceptedFromThisPeer() {
        leader.linkUp(4, storage(44)).linkUp(2).linkUp(3).peer.declareCandidate();
        leader.round(1).receive(4, info(4, promise(2, 1), "1:5"));
        leader.receive(2, info(2, promise(1, 1), "1:5")).receive(3, info(3, promise(1, 1), "1:5"));
        assertThat(leader.durable().sent(Message.NewEpoch.class)).hasSize(3).allMatch(offer -> offer.epoch() == 3);
    }

    @Test
    void rejectsFollowerWithConflictingRecordsOfCurrentEpoch() {
        leader.established(range("1:5#7"), 2, 3).linkUp(4).receive(4, info(4, promise(2, 1), "2:7"));
        leader.receive(4, ack(4, "0:0", "1:5#7", "2:7#8"));
        assertRejectedWithReason(4);
    }

    @Test
    void acceptsFollowerWithThisLeadersRecordsOfCurrentEpoch() {
        leader.established(range("1:5#7"), 2, 3).linkDown(2).linkUp(2).receive(2, info(8, promise(2, 1), "2:0"));
        leader.receive(2, ack(8, "0:0", "1:5#7", "2:0#" + boot(1).leadership()));
        assertThat(leader.sent(Message.Reject.class)).isEmpty();
        assertThat(leader.sentTo(2, Message.Sync.class)).last().matches(sync -> sync.session() == 8);
    }

    /**
     * The others may share a history and be able to serve, so the peer stays suspended while only they are connected.
     */
    @Test
    void suspendsCandidacyWhenItsHistoryConflictsWithTheOthers() {
        leader.withEmptyReads().leading(2, 3);
        leader.receive(2, ack(2, "0:0", "1:3#8")).receive(3, ack(3, "0:0", "1:3#8"));
        leader.receive(2, leader.notify(2, PeerState.LOOKING, "1:3", null, null, 0));
        leader.receive(3, leader.notify(3, PeerState.LOOKING, "1:3", null, null, 0));
        leader.pass(1200, 2, 3);
        assertThat(leader.reasons).last().isEqualTo(Reason.DISCOVERY_TIMEOUT);
        assertThat(leader.peer.status().notReadyReason()).contains("started twice");
        leader.pass(5000, 2, 3);
        assertThat(leader.role()).isEqualTo(Role.LOOKING);
        assertThat(leader.sent(Message.Notify.class)).last().matches(notify -> !notify.candidate());
    }

    /**
     * The reporter heard of the commit while leading and has since adopted another history. The stale report must not
     * block the peers that now share its history.
     */
    @Test
    void ignoresCommitThatConflictsWithReportersOwnHistory() {
        leader.leading(2, 3, 4)
                .receive(4, ack(4, "1:9#8", "1:5#7"))
                .receive(2, ack(2, "0:0", "1:5#7"))
                .receive(3, ack(3, "0:0", "1:5#7"));
        assertThat(leader.ops).as("the epoch begins").hasSize(2);
    }

    // ---- the follower

    @Test
    void followerNeverAppendsConflictingRecords() {
        OnePeer follower = new OnePeer(2, 3, formed(2, 3, promise(1, 1), "1:5#7"));
        long session = follower.followingIn(1, 2);
        follower.receive(1, new Message.Sync(session, 2, new SyncPlan.Diff(Zxid.of(1, 5)), null));
        BatchBuilder other = new BatchBuilder(Zxid.of(1, 5), Zxid.of(1, 6), 0, 8);
        other.add(RecordKind.SEAL, ByteBuffer.allocate(Long.BYTES));
        follower.receive(1, new Message.Records(session, 2, other.build(), Zxid.NONE, 0));
        assertThat(follower.reasons).last().isEqualTo(Reason.PROTOCOL_VIOLATION);
        assertThat(follower.peer.status().last()).isEqualTo(Zxid.of(1, 5));
    }

    /**
     * The leader leads the epoch a second time, and reports a commit point before it has compared the two histories.
     */
    @Test
    void followerIgnoresCommitPointBeforeSyncPlan() {
        OnePeer follower = new OnePeer(2, 3, formed(2, 3, promise(2, 1), "1:5#7", "2:7#8"));
        long session = follower.followingIn(1, 2);
        follower.receive(1, new Message.Heartbeat(session, 2, 1, Zxid.of(2, 5), 0, 0));
        assertThat(follower.peer.status().committed()).isEqualTo(Zxid.of(1, 0));
        follower.receive(1, new Message.Sync(session, 2, new SyncPlan.Diff(Zxid.of(2, 7)), null));
        follower.receive(1, new Message.Heartbeat(session, 2, 2, Zxid.of(2, 5), 0, 0));
        assertThat(follower.peer.status().committed()).isEqualTo(Zxid.of(2, 5));
    }

    @Test
    void leaderSendsNoCommitPointBeforeSyncPlan() {
        leader.leading(2, 3, 4).receive(2, ack(2, "1:4#7", "1:5#7")).pass(200, 2, 3, 4);
        assertThat(leader.peer.status().committed()).isEqualTo(Zxid.of(1, 4));
        assertThat(leader.sent(Message.Heartbeat.class))
                .isNotEmpty()
                .allMatch(heartbeat -> heartbeat.commit().equals(Zxid.NONE));
    }

    @Test
    void rejectedFollowerShowsReasonInStatus() {
        OnePeer follower = new OnePeer(2, 3, formed(2, 3, promise(1, 1), "1:5#7"));
        long session = follower.followingIn(1, 2);
        follower.receive(
                1, new Message.Reject(session, Message.Rejection.FOREIGN_HISTORY, "since it is Monday", promise(2, 1)));
        assertThat(follower.peer.status().notReadyReason()).contains("rejected this peer: since it is Monday");
    }
}
