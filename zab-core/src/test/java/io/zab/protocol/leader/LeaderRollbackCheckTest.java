package io.zab.protocol.leader;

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
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.message.Sighting;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule B9: a directory that holds less than a voting member has observed is detected and excluded from quorums. */
class LeaderRollbackCheckTest {
    /** Peer 1 of five. It has accepted epoch 1 from itself, and its log ends at 1:5. */
    private final OnePeer leader = new OnePeer(1, 5, formed(1, 5, promise(1, 1), "1:5"));

    private static Zxid z(String zxid) {
        return Zxid.parse(zxid);
    }

    private static Message.AckEpoch ack(long session, long epoch, Sighting... observations) {
        return new Message.AckEpoch(session, epoch, range("1:5"), Place.NONE, Place.NONE, List.of(observations));
    }

    private static Sighting of(int peer, StorageId storage) {
        return Sighting.none(PeerId.of(peer), storage);
    }

    private List<Message.Reject> rejectsTo(int peer) {
        return leader.sentTo(peer, Message.Reject.class).stream()
                .filter(reject -> reject.reason() == Message.Rejection.ROLLED_BACK)
                .toList();
    }

    // ---- reports sent when a link comes up

    private static Message.Forgotten forgotten(int peer) {
        return new Message.Forgotten(of(peer, storage(peer)).holding(2, z("2:7")), "rolled back");
    }

    @Test
    void reportsRollbackOnEveryConnect() {
        hasAcknowledged();
        assertThat(leader.sent(Message.Forgotten.class)).isEmpty();
        for (int times = 1; times <= 2; times++) {
            leader.linkDown(2).linkUp(2, opening(2, 22, 1, "1:5"));
            assertThat(leader.sentTo(2, Message.Forgotten.class))
                    .hasSize(times)
                    .allSatisfy(word ->
                            assertThat(word.seen()).isEqualTo(of(2, storage(2)).holding(2, z("2:0"))));
        }
    }

    /** The peer has accepted a new epoch and is about to lead, but has not answered any client yet. */
    @Test
    void stopsOnReportOfOwnRollback() {
        leader.leading(2, 3).linkUp(4).receive(4, forgotten(1));
        assertThat(leader.ops).last().isInstanceOf(StoreOp.Condemn.class);
        assertThat(leader.reasons).last().isEqualTo(Reason.ROLLED_BACK);
        assertThat(leader.marks).contains(Mark.OWN_ROLLBACK_REPORTED);
    }

    @Test
    void ignoresForgottenThatProvesNoOwnRollback() {
        leader.linkUp(4).receive(4, new Message.Forgotten(of(1, storage(1)).holding(1, z("1:5")), "no"));
        leader.receive(4, forgotten(2))
                .receive(4, new Message.Forgotten(of(1, storage(11)).forgetful(), "no"));
        assertThat(leader.role()).isEqualTo(Role.LOOKING);
    }

    /** Others rely on what it has committed since, so a report from a returning peer must not stop it. */
    @Test
    void ignoresForgottenAfterServing() {
        leader.established(range("1:5"), 2, 3).linkUp(4).receive(4, forgotten(1));
        assertThat(leader.role()).isEqualTo(Role.LEADING);
    }

    // ---- the leader's own observations

    /** Peer 2 acknowledges 2:0 to this leader, and then its link goes down and comes back. */
    private void hasAcknowledged() {
        leader.established(range("1:5"), 2, 3).linkDown(2).linkUp(2);
    }

    @Test
    void rejectsFollowerThatLostAcceptedEpoch() {
        hasAcknowledged();
        leader.receive(2, info(8, promise(1, 1), "1:5"));
        assertThat(rejectsTo(2)).singleElement().satisfies(reject -> {
            assertThat(reject.session()).isEqualTo(8);
            assertThat(reject.why())
                    .contains("peer 2", storage(2).toString(), "accepted epoch 2", "2:0 acknowledged")
                    .contains("now shows accepted epoch 1", "ends at 1:5");
        });
        assertThat(leader.sentTo(2, Message.NewEpoch.class))
                .as("it is offered nothing")
                .hasSize(1);
        assertThat(leader.marks).contains(Mark.ROLLBACK_OBSERVED);
    }

    private PeerStatus.Other statusOf(int peer) {
        return leader.peer.status().peers().stream()
                .filter(other -> other.peer().equals(PeerId.of(peer)))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void statusShowsRolledBackFollowerAsNonVoting() {
        hasAcknowledged();
        assertThat(statusOf(2).voter()).isTrue();
        leader.receive(2, info(8, promise(1, 1), "1:5"));
        assertThat(statusOf(2).connected()).isTrue();
        assertThat(statusOf(2).voter()).isFalse();
        leader.linkDown(2).linkUp(2);
        assertThat(statusOf(2).voter()).as("before it opens a new session").isFalse();
    }

    @Test
    void statusShowsUnregisteredDirectoryAsNonVotingBeforeItJoins() {
        hasAcknowledged();
        leader.linkDown(2).linkUp(2, storage(22));
        assertThat(statusOf(2).voter()).isFalse();
    }

    @Test
    void rejectsFollowerThatLostAcknowledgedRecords() {
        hasAcknowledged();
        leader.receive(2, info(8, promise(2, 1), "1:5"));
        assertThat(rejectsTo(2)).hasSize(1);
    }

    /** The follower may have missed the rejection, and a later accepted epoch would hide the rollback. */
    @Test
    void rejectsRolledBackFollowerAgainAfterItAcceptsLaterEpoch() {
        // Regression, found by the simulator: a rolled-back peer missed its rejection, and voted once it had accepted a
        // later epoch.
        hasAcknowledged();
        leader.receive(2, info(8, promise(2, 1), "1:5"));
        leader.receive(2, info(9, promise(3, 2), "1:5"));
        assertThat(rejectsTo(2)).hasSize(2);
    }

    private static Opening opening(int peer, int boot, long promise, String last) {
        return new Opening(storage(peer), OnePeer.boot(boot), promise(promise, 1), z(last));
    }

    /** By the time it joins, the follower has accepted a later epoch from another leader, which hides the rollback. */
    @Test
    void rejectsFollowerWhoseStartupStateShowedRollback() {
        hasAcknowledged();
        leader.linkDown(2).linkUp(2, opening(2, 12, 1, "1:5"));
        leader.receive(2, info(8, promise(3, 2), "1:5"));
        assertThat(rejectsTo(2)).hasSize(1);
    }

    /** A second process with the same id and an empty directory ran briefly. */
    @Test
    void admitsFollowerAfterAnotherProcessUsedItsId() {
        leader.linkUp(2, opening(2, 12, 1, "1:5")).established(range("1:5"), 3, 4);
        leader.receive(2, info(2, promise(1, 1), "1:5")).receive(2, ack(2, 2));
        leader.receive(2, new Message.Ack(2, 2, z("2:0"))).linkDown(2).linkUp(2, opening(22, 13, 0, "0:0"));
        leader.linkDown(2).linkUp(2, opening(2, 12, 1, "1:5")).receive(2, info(8, promise(2, 1), "2:0"));
        assertThat(rejectsTo(2)).isEmpty();
    }

    /** A process's startup state is normally less than its current state. */
    @Test
    void admitsSameProcessDespiteOlderStartupState() {
        leader.linkUp(2, opening(2, 12, 1, "1:5")).established(range("1:5"), 3, 4);
        leader.receive(2, info(2, promise(1, 1), "1:5")).receive(2, ack(2, 2));
        leader.receive(2, new Message.Ack(2, 2, z("2:0"))).linkDown(2).linkUp(2, opening(2, 12, 1, "1:5"));
        leader.receive(2, info(8, promise(2, 1), "2:0"));
        assertThat(rejectsTo(2)).isEmpty();
    }

    @Test
    void admitsFollowerThatLostNothing() {
        hasAcknowledged();
        leader.receive(2, info(8, promise(2, 1), "2:0"));
        assertThat(rejectsTo(2)).isEmpty();
        assertThat(leader.sentTo(2, Message.NewEpoch.class)).hasSize(2);
    }

    @Test
    void admitsFollowerWithNewEmptyDirectory() {
        hasAcknowledged();
        leader.linkDown(2).linkUp(2, storage(22)).receive(2, info(8, Promise.NONE, "0:0"));
        assertThat(rejectsTo(2)).isEmpty();
        assertThat(leader.sentTo(2, Message.NewEpoch.class)).hasSize(2);
    }

    /** The follower crashed before its acceptance was durable, so it never acknowledged the epoch. */
    @Test
    void admitsFollowerThatNeverAcceptedOfferedEpoch() {
        leader.leading(2, 3);
        leader.linkDown(2).linkUp(2);
        leader.receive(2, info(8, Promise.NONE, "0:0"));
        assertThat(rejectsTo(2)).isEmpty();
        assertThat(leader.marks).contains(Mark.ASKED_WHILE_LOOKING);
    }

    /** The leader of epoch 7 may have truncated the follower's records of epoch 2. */
    @Test
    void admitsShorterLogAfterLaterAcceptedEpoch() {
        hasAcknowledged();
        leader.receive(3, leader.notify(3, PeerState.LEADING_ESTABLISHED, "3:0", null, 3, 3));
        assertThat(leader.role()).isEqualTo(Role.LOOKING);
        leader.durable().peer.declareCandidate();
        leader.round(1);
        leader.receive(2, info(8, promise(7, 4), "1:2"));
        assertThat(rejectsTo(2)).isEmpty();
    }

    // ---- observations reported in AckEpoch

    /** Peers 2 to 4 join this leader of epoch 2. Peer 2 reports no accepted epoch. */
    private void leads() {
        for (int follower = 2; follower <= 4; follower++) {
            leader.linkUp(follower);
        }
        leader.peer.declareCandidate();
        leader.round(1).receive(2, info(2, Promise.NONE, "0:0"));
        for (int follower = 3; follower <= 4; follower++) {
            leader.receive(follower, info(follower, promise(1, 1), "1:5"));
        }
        leader.durable();
    }

    /** As {@link #leads}, and peer 2 accepts the epoch before any report about it arrives. */
    private void leadAndLetPeer2Accept() {
        leads();
        leader.receive(2, ack(2, 2));
        assertThat(leader.sentTo(2, Message.Sync.class))
                .as("no quorum has accepted the epoch")
                .isEmpty();
    }

    @Test
    void expelsReportedFollowerAndIgnoresItsAcceptance() {
        leads();
        leader.receive(2, ack(2, 2));
        leader.receive(3, ack(3, 2, of(2, storage(2)).promised(1)));
        assertThat(rejectsTo(2)).hasSize(1);
        assertThat(leader.ops)
                .as("1 and 3 are no quorum of five, so no epoch record is made")
                .hasSize(1);
        leader.receive(4, ack(4, 2));
        assertThat(leader.ops).as("1, 3 and 4 are a quorum").hasSize(2);
        assertThat(leader.marks).contains(Mark.ROLLBACK_REPORTED);
    }

    @Test
    void detectsRollbackReportedBeforeFollowerAccepts() {
        leads();
        leader.receive(3, ack(3, 2, of(2, storage(2)).promised(1)));
        leader.receive(2, ack(2, 2));
        assertThat(rejectsTo(2)).hasSize(1);
        assertThat(leader.ops).hasSize(1);
    }

    /** Ignoring its acceptance is not enough: in an open session its acknowledgements would still be counted. */
    @Test
    void expelsFollowerDetectedByAnotherLeader() {
        // Regression, found by the simulator: acknowledgements counted although another leader had detected the peer's
        // rollback.
        leads();
        leader.receive(3, ack(3, 2, of(2, storage(2)).forgetful())).receive(4, ack(4, 2));
        assertThat(leader.ops).as("1, 3 and 4 are a quorum").hasSize(2);
        leader.receive(2, ack(2, 2));
        assertThat(rejectsTo(2))
                .singleElement()
                .satisfies(reject -> assertThat(reject.why()).contains("was detected as rolled back", "now shows"));
    }

    @Test
    void rejectsRolledBackFollowerAfterReporterReconnects() {
        leads();
        leader.receive(3, ack(3, 2, of(2, storage(2)).forgetful()));
        leader.linkDown(3).linkUp(3).receive(3, info(8, promise(2, 1), "1:5"));
        leader.receive(3, ack(8, 2)).receive(2, ack(2, 2));
        assertThat(rejectsTo(2)).hasSize(1);
    }

    @Test
    void ignoresAcceptanceOfRolledBackFollowerAfterItsSessionEnds() {
        leadAndLetPeer2Accept();
        leader.linkDown(2);
        leader.receive(3, ack(3, 2, of(2, storage(2)).promised(1)));
        assertThat(leader.ops).hasSize(1);
    }

    /** Having accepted this epoch, the follower no longer shows any sign of the rollback. */
    @Test
    void rejectsExpelledFollowerWhenItRejoins() {
        leadAndLetPeer2Accept();
        leader.receive(3, ack(3, 2, of(2, storage(2)).promised(1)));
        leader.linkDown(2).linkUp(2).receive(2, info(8, promise(2, 1), "1:5"));
        assertThat(rejectsTo(2)).extracting(Message.Reject::session).containsExactly(2L, 8L);
    }

    @Test
    void establishedLeaderIgnoresAcksOfRolledBackFollower() {
        leader.established(range("1:5"), 2, 3);
        leader.linkUp(4).receive(4, info(4, promise(1, 1), "1:5"));
        leader.receive(4, ack(4, 2, of(2, storage(2)).holding(1, z("1:6"))));
        assertThat(rejectsTo(2)).hasSize(1);
        assertThat(leader.role()).isEqualTo(Role.LEADING);
        leader.receive(4, new Message.Ack(4, 2, z("2:0")));
        RequestBlock request = new RequestBlock.Builder(64)
                .add(RecordKind.TRANSACTION, 0, 3, 1, 1, OnePeer.bytes("x"))
                .build();
        leader.receive(3, new Message.Forward(3, 2, request)).round(1).durable();
        Zxid last = leader.peer.status().last();
        leader.receive(2, new Message.Ack(2, 2, last)).receive(3, new Message.Ack(3, 2, last));
        assertThat(leader.peer.status().committed())
                .as("1 and 3 hold it, and 2 is excluded")
                .isNotEqualTo(last);
        leader.receive(4, new Message.Ack(4, 2, last));
        assertThat(leader.peer.status().committed()).isEqualTo(last);
    }

    @Test
    void ignoresRollbackReportFromLearner() {
        leader.leading(2, 3).linkUp(4, storage(44)).receive(4, info(4, Promise.NONE, "0:0"));
        leader.receive(
                4, ack(4, 2, of(2, storage(2)).forgetful(), of(1, storage(1)).forgetful()));
        leader.receive(2, ack(2, 2));
        assertThat(rejectsTo(2)).isEmpty();
        assertThat(leader.role()).isEqualTo(Role.LEADING);
    }

    @Test
    void ignoresReportAboutPeersOtherDirectory() {
        leads();
        leader.receive(2, ack(2, 2)).receive(3, ack(3, 2, of(2, storage(22)).promised(1)));
        assertThat(rejectsTo(2)).isEmpty();
    }

    /** The peer may have left and accepted that epoch since, so the report is not conclusive. */
    @Test
    void doesNotRememberInconclusiveReportOfLaterEpoch() {
        leads();
        leader.receive(2, ack(2, 2)).receive(3, ack(3, 2, of(2, storage(2)).promised(5)));
        assertThat(rejectsTo(2)).as("the current session is still rejected").hasSize(1);
        leader.receive(2, info(8, promise(5, 4), "1:5"));
        assertThat(rejectsTo(2)).hasSize(1);
    }

    /** The second session reports the epoch accepted in the first, which hides the rollback. */
    @Test
    void checksFirstSessionOfFollowerThatAcceptedTwice() {
        leads();
        leader.receive(2, ack(2, 2)).linkDown(2).linkUp(2).receive(2, info(8, promise(2, 1), "1:5"));
        leader.receive(2, ack(8, 2)).receive(3, ack(3, 2, of(2, storage(2)).promised(1)));
        assertThat(rejectsTo(2)).hasSize(1);
        assertThat(leader.ops).hasSize(1);
    }

    /** The follower accepted the epoch in its first session, but the acknowledgement was lost with the link. */
    @Test
    void checksFirstSessionOfFollowerOfferedEpochTwice() {
        leads();
        leader.linkDown(2).linkUp(2).receive(2, info(8, promise(2, 1), "0:0"));
        leader.receive(2, new Message.AckEpoch(8, 2, range("1:0"), Place.NONE, Place.NONE, List.of()));
        leader.receive(3, ack(3, 2, of(2, storage(2)).promised(1)));
        assertThat(rejectsTo(2)).hasSize(1);
        assertThat(leader.ops).hasSize(1);
    }

    /** Between its sessions the follower accepted a lower epoch from another leader, which is not a rollback. */
    @Test
    void checksLastSessionBeforeAcceptance() {
        leader.linkUp(2).linkUp(3).linkUp(4).peer.declareCandidate();
        leader.round(1)
                .receive(2, info(2, promise(1, 1), "1:5"))
                .receive(3, info(3, promise(2, 5), "1:5"))
                .receive(4, info(4, promise(2, 5), "1:5"))
                .durable();
        long epoch = leader.peer.status().promisedEpoch();
        leader.linkDown(2).linkUp(2).receive(2, info(8, promise(epoch - 1, 5), "1:5"));
        leader.receive(2, new Message.AckEpoch(8, epoch, range("1:5"), Place.NONE, Place.NONE, List.of()));
        leader.receive(
                3,
                new Message.AckEpoch(
                        3,
                        epoch,
                        range("1:5"),
                        Place.NONE,
                        Place.NONE,
                        List.of(of(2, storage(2)).promised(epoch - 1))));
        assertThat(rejectsTo(2)).isEmpty();
    }

    /** The state of the peer's other directory says nothing about this one. */
    @Test
    void checksEachDirectoryAgainstItsOwnSession() {
        leader.linkUp(2).linkUp(3).linkUp(4).peer.declareCandidate();
        leader.round(1)
                .receive(2, info(2, promise(1, 1), "1:5"))
                .receive(3, info(3, promise(1, 1), "1:5"))
                .receive(4, info(4, promise(1, 1), "1:5"))
                .durable();
        long epoch = leader.peer.status().promisedEpoch();
        leader.linkDown(2).linkUp(2, storage(22)).receive(2, info(8, promise(epoch, 1), "1:6"));
        leader.receive(2, new Message.AckEpoch(8, epoch, range("1:6"), Place.NONE, Place.NONE, List.of()));
        leader.receive(
                3,
                new Message.AckEpoch(
                        3,
                        epoch,
                        range("1:5"),
                        Place.NONE,
                        Place.NONE,
                        List.of(of(2, storage(22)).promised(1).holding(1, z("1:6")))));
        assertThat(rejectsTo(2)).isEmpty();
    }

    // ---- the leader's own directory

    private void assertStoppedAsRolledBack() {
        assertThat(leader.role()).isEqualTo(Role.STOPPED);
        assertThat(leader.reasons).last().isEqualTo(Reason.ROLLED_BACK);
        assertThat(leader.ops)
                .last()
                .isInstanceOfSatisfying(
                        StoreOp.Condemn.class,
                        condemn -> assertThat(condemn.why())
                                .contains("peer 1", storage(1).toString(), "now shows accepted epoch 1"));
    }

    @Test
    void prospectiveLeaderStopsOnOwnRollback() {
        leader.leading(2, 3);
        leader.propose("a");
        leader.receive(2, ack(2, 2, of(1, storage(1)).holding(1, z("1:6"))));
        assertStoppedAsRolledBack();
        assertThat(leader.settled).as("the pending request is completed").hasSize(1);
        assertThat(leader.marks).contains(Mark.OWN_ROLLBACK_REPORTED);
    }

    @Test
    void establishedLeaderStopsOnOwnRollback() {
        leader.established(range("1:5"), 2, 3);
        leader.linkUp(4).receive(4, info(4, promise(1, 1), "1:5"));
        leader.receive(4, ack(4, 2, of(1, storage(1)).forgetful()));
        assertStoppedAsRolledBack();
    }

    /** A follower that was offered this epoch in an earlier session reports that the leader has accepted it. */
    @Test
    void leaderDoesNotTakeItsOwnOfferForRollback() {
        leader.leading(2, 3, 4);
        leader.linkDown(2).linkUp(2).receive(2, info(8, promise(1, 1), "1:5"));
        leader.receive(2, ack(8, 2, of(1, storage(1)).promised(2)));
        assertThat(leader.role()).isEqualTo(Role.LEADING);
        leader.receive(3, ack(3, 2));
        assertThat(leader.ops).as("the epoch begins").hasSize(2);
    }

    /** The reported epoch is later than the leader's own, so it cannot have accepted it since it began to lead. */
    @Test
    void leaderStopsIfObservedWithLaterAcceptedEpoch() {
        leader.leading(2, 3, 4);
        leader.receive(2, ack(2, 2, of(1, storage(1)).promised(3)));
        assertStoppedAsRolledBack();
    }

    // ---- the follower

    private final OnePeer follower = new OnePeer(2, 3, formed(2, 3, promise(1, 1), "1:5"));

    private Message.Reject reject(long session) {
        return new Message.Reject(session, Message.Rejection.ROLLED_BACK, "it is older", promise(2, 1));
    }

    @Test
    void followerReportsAcceptedEpochAndLogEnd() {
        follower.linkUp(1).receive(1, follower.notify(1, PeerState.LEADING_ESTABLISHED, "1:5", null, 1, 2));
        Message.FollowerInfo shown = follower.only(Message.FollowerInfo.class);
        assertThat(shown.promise()).isEqualTo(promise(1, 1));
        assertThat(shown.last()).isEqualTo(z("1:5"));
    }

    @Test
    void followerRejectedAsRolledBackMarksDirectoryAndStops() {
        long session = follower.followingIn(1, 2);
        follower.receive(1, reject(session));
        assertThat(follower.ops).endsWith(new StoreOp.Condemn("it is older"));
        assertThat(follower.role()).isEqualTo(Role.STOPPED);
        assertThat(follower.reasons).last().isEqualTo(Reason.ROLLED_BACK);
    }

    /** A rejection of an earlier session may describe a state that has since changed. */
    @Test
    void followerIgnoresRollbackRejectionOfEarlierSession() {
        long session = follower.followingIn(1, 2);
        follower.receive(1, reject(session - 1));
        assertThat(follower.role()).isEqualTo(Role.FOLLOWING);
        assertThat(follower.ops).noneMatch(StoreOp.Condemn.class::isInstance);
    }

    @Test
    void followerReportsFormerLeadersEpochToNextLeader() {
        follower.followingIn(1, 2);
        assertThat(follower.only(Message.AckEpoch.class).witnessed())
                .as("a leader's own offer is not reported back to it")
                .isEmpty();
        follower.linkDown(1).linkUp(3).round(1);
        follower.receive(3, follower.notify(3, PeerState.LEADING_ESTABLISHED, "1:5", null, 3, 3));
        Message.FollowerInfo second = follower.sent(Message.FollowerInfo.class).get(1);
        follower.receive(3, new Message.NewEpoch(second.session(), 3)).durable();
        assertThat(follower.sent(Message.AckEpoch.class).get(1).witnessed())
                .containsExactly(of(1, storage(1)).promised(2));
    }

    @Test
    void ackEpochIncludesRollbackDetectedDuringFsync() {
        follower.followingIn(1, 2);
        follower.linkDown(1).linkUp(3).round(1);
        follower.receive(3, follower.notify(3, PeerState.LEADING_ESTABLISHED, "1:5", null, 3, 3));
        Message.FollowerInfo second = follower.sent(Message.FollowerInfo.class).get(1);
        follower.receive(3, new Message.NewEpoch(second.session(), 3));

        follower.linkUp(1, opening(1, 11, 1, "1:5"));

        assertThat(reported()).containsExactly(of(1, storage(1)).forgetful());
    }

    /** A new process of peer 1, which found accepted epoch {@code found} on disk, offers {@code epoch}. */
    private void offers(int boot, long found, long epoch) {
        follower.linkDown(1).durable().linkUp(1, opening(1, boot, found, "1:5")).round(1);
        follower.receive(1, follower.notify(1, PeerState.LEADING_ESTABLISHED, "1:5", null, 1, epoch));
        List<Message.FollowerInfo> infos = follower.sent(Message.FollowerInfo.class);
        follower.receive(1, new Message.NewEpoch(infos.get(infos.size() - 1).session(), epoch));
    }

    /** The observations in the follower's latest {@code AckEpoch}, once its acceptance is durable. */
    private List<Sighting> reported() {
        List<Message.AckEpoch> answers = follower.durable().sent(Message.AckEpoch.class);
        return answers.get(answers.size() - 1).witnessed();
    }

    @Test
    void followerReportsRollbackToRolledBackLeader() {
        follower.followingIn(1, 2);
        offers(11, 1, 4);
        assertThat(reported()).containsExactly(of(1, storage(1)).forgetful());
    }

    /**
     * The first {@code AckEpoch} can be lost with its link. By then the leader has accepted an epoch that hides its
     * rollback.
     */
    @Test
    void followerRepeatsRollbackReportInLaterSessions() {
        // Regression, found by the simulator: a rolled-back leader kept leading because the report was lost with a
        // session.
        follower.followingIn(1, 2);
        offers(11, 1, 4);
        offers(11, 1, 4);
        assertThat(reported())
                .as("in its next session")
                .containsExactly(of(1, storage(1)).forgetful());
        offers(11, 1, 5);
        assertThat(reported())
                .as("in its next leadership")
                .containsExactly(of(1, storage(1)).forgetful());
    }

    /** The leader was rolled back to before that epoch and would start a second history of it. */
    @Test
    void followerReportsRollbackToLeaderThatReusesEpoch() {
        follower.followingIn(1, 2);
        offers(11, 1, 2);
        assertThat(reported()).containsExactly(of(1, storage(1)).forgetful());
    }

    @Test
    void followerReportsNoRollbackOfIntactLeader() {
        follower.followingIn(1, 2);
        offers(11, 2, 4);
        assertThat(reported()).containsExactly(of(1, storage(1)).promised(2));
        offers(11, 2, 4);
        assertThat(reported())
                .as("the leader's own earlier offer")
                .containsExactly(of(1, storage(1)).promised(4));
    }

    @Test
    void formerLeaderReportsItsObservationsToNextLeader() {
        leader.established(range("1:5"), 2, 3);
        leader.receive(3, leader.notify(3, PeerState.LEADING_ESTABLISHED, "3:0", null, 3, 3));
        leader.durable().round(1).receive(3, leader.notify(3, PeerState.LEADING_ESTABLISHED, "3:0", null, 3, 3));
        long session = leader.only(Message.FollowerInfo.class).session();
        leader.receive(3, new Message.NewEpoch(session, 3)).durable();
        assertThat(leader.only(Message.AckEpoch.class).witnessed())
                .containsExactly(
                        of(2, storage(2)).holding(2, z("2:0")),
                        of(3, storage(3)).holding(2, z("2:0")));
    }

    @Test
    void keepsReportAfterLeaderObservesLaterEpoch() {
        leads();
        leader.receive(2, info(8, promise(2, 1), "0:0"));
        leader.receive(3, ack(3, 2, of(2, storage(2)).promised(1)));
        leader.receive(3, info(9, promise(2, 1), "1:5")).receive(3, ack(9, 2));

        leader.receive(2, ack(8, 2));

        assertThat(rejectsTo(2)).hasSize(1);
        assertThat(leader.ops).noneMatch(StoreOp.Append.class::isInstance);
    }

    @Test
    void keepsReportAfterReporterObservesLaterEpoch() {
        leads();
        leader.receive(2, info(8, promise(2, 1), "0:0"));
        leader.receive(3, ack(3, 2, of(2, storage(2)).promised(1)));
        leader.receive(3, info(9, promise(2, 1), "1:5"))
                .receive(3, ack(9, 2, of(2, storage(2)).promised(2)));

        leader.receive(2, ack(8, 2));

        assertThat(rejectsTo(2)).hasSize(1);
    }

    @Test
    void remembersSuspectedRollbackOnceConfirmed() {
        leads();
        leader.receive(2, ack(2, 2)).receive(3, ack(3, 2, of(2, storage(2)).promised(5)));
        leader.receive(4, ack(4, 2, of(2, storage(2)).promised(1)));

        leader.receive(2, info(8, promise(5, 4), "1:5"));

        assertThat(rejectsTo(2)).hasSize(2);
    }

    @Test
    void keepsReportAfterReporterRestarts() {
        OnePeer ofFive = new OnePeer(1, 5, formed(1, 5, promise(1, 1), "1:5")).leading(2, 3);
        Sighting more = Sighting.none(PeerId.of(2), OnePeer.storage(2)).holding(1, Zxid.of(1, 9));
        ofFive.receive(3, new Message.AckEpoch(3, 2, range("1:5"), Place.NONE, Place.NONE, List.of(more)));
        ofFive.receive(3, OnePeer.info(1, promise(2, 1), "1:5"));
        ofFive.receive(3, new Message.AckEpoch(1, 2, range("1:5"), Place.NONE));

        ofFive.receive(2, new Message.AckEpoch(2, 2, range("1:5"), Place.NONE));

        assertThat(ofFive.ops).noneMatch(StoreOp.Append.class::isInstance);
        assertThat(ofFive.sentTo(2, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.ROLLED_BACK);
    }
}
