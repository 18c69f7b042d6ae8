package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.batch;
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
import io.zab.message.Ends;
import io.zab.message.FormationId;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.message.Sighting;
import io.zab.message.StoreOp;
import io.zab.message.SyncPlan;
import io.zab.protocol.OnePeer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Rule B9: no epoch starts without a record that was reported as committed, even if no rollback was detected. */
class LeaderCommitCheckTest {
    private static Zxid z(String zxid) {
        return Zxid.parse(zxid);
    }

    private static Message.AckEpoch ack(long session, long epoch, HistoryRange range, String knownCommit) {
        Place known = Ends.place(knownCommit);
        return range.lacks(known)
                ? new Message.AckEpoch(session, epoch, range, Place.NONE, known, List.of())
                : new Message.AckEpoch(session, epoch, range, known);
    }

    /** Peer 1 of five leads, with its log ending at {@code end} and links to peers 2 to {@code last}. */
    private static OnePeer leaderLinkedTo(String end, int last) {
        OnePeer leader = new OnePeer(1, 5, formed(1, 5, promise(1, 1), end));
        for (int follower = 2; follower <= last; follower++) {
            leader.linkUp(follower);
        }
        leader.peer.declareCandidate();
        return leader.round(1);
    }

    /**
     * Peer 1 of five, with its log ending at {@code end}, is about to lead epoch 3. Peers 2 and 3 have accepted epoch 2
     * from peer 5, and peer 2 has records of it.
     */
    private static OnePeer besideALaterHistory(String end) {
        return leaderLinkedTo(end, 4)
                .receive(2, info(2, promise(2, 5), "2:3"))
                .receive(3, info(3, promise(2, 5), "1:6"))
                .receive(4, info(4, promise(1, 1), "1:9"))
                .durable();
    }

    private static void allFollow(OnePeer leader, String endOfFour) {
        leader.receive(2, leader.notify(2, PeerState.FOLLOWING, "2:3", null, 1, 3))
                .receive(3, leader.notify(3, PeerState.FOLLOWING, "1:6", null, 1, 3))
                .receive(4, leader.notify(4, PeerState.FOLLOWING, endOfFour, null, 1, 3));
    }

    private static void allLook(OnePeer leader, String endOfFour) {
        leader.receive(2, leader.notify(2, PeerState.LOOKING, "2:3", null, null, 0))
                .receive(3, leader.notify(3, PeerState.LOOKING, "1:6", null, null, 0))
                .receive(4, leader.notify(4, PeerState.LOOKING, endOfFour, null, null, 0));
    }

    private static void sendsTheLaterHistory(OnePeer leader) {
        leader.receive(2, new Message.Sync(2, 3, new SyncPlan.Trunc(z("1:6")), null));
        leader.receive(2, new Message.Records(2, 3, batch("1:6", "2:0"), z("1:5"), 0));
        leader.receive(2, new Message.Records(2, 3, batch("2:0", "2:1", "a", "b", "c"), z("1:5"), 0));
        leader.durable().round(1);
    }

    private static void beginsNoEpoch(OnePeer leader) {
        assertThat(leader.reasons).last().isEqualTo(Reason.COMMIT_MISSING);
        assertThat(leader.ops).as("only the accepted epoch is stored").hasOnlyElementsOfType(StoreOp.SavePromise.class);
    }

    // ---- commits reported in an earlier attempt

    private final OnePeer leader = new OnePeer(1, 5, formed(1, 5, promise(1, 1), "1:5")).withEmptyReads();

    /** Peer 3 reports 1:9 as committed and disconnects before the leader can adopt its history. */
    private void receiveCommitReportAndStepDown() {
        for (int follower = 2; follower <= 4; follower++) {
            leader.linkUp(follower);
        }
        leader.peer.declareCandidate();
        leader.round(1);
        for (int follower = 2; follower <= 4; follower++) {
            leader.receive(follower, info(follower, promise(1, 1), "1:5"));
        }
        leader.durable();
        leader.receive(4, ack(4, 2, range("1:5"), "0:0")).receive(3, ack(3, 2, range("1:9"), "1:9"));
        leader.linkDown(3).round(1);
        assertThat(leader.reasons).last().isEqualTo(Reason.FOLLOWER_AHEAD);
    }

    /** Peers 2 and 4 announce that they are looking, with their log ends. */
    private void look() {
        leader.receive(2, leader.notify(2, PeerState.LOOKING, "1:5", null, null, 0))
                .receive(4, leader.notify(4, PeerState.LOOKING, "1:5", null, null, 0));
    }

    /** Leads again. Peer 3 has returned but has not accepted the epoch yet. */
    private void leadWithHolderJoined() {
        leader.durable().peer.declareCandidate();
        leader.round(1);
        for (int id = 2; id <= 4; id++) {
            leader.receive(id, info(12, promise(2, 1), id == 3 ? "1:9" : "1:5"));
        }
        leader.durable();
    }

    private void leadsAgain(long session, long epoch) {
        look();
        leader.durable().peer.declareCandidate();
        leader.round(1)
                .receive(2, info(session, promise(epoch - 1, 1), "1:5"))
                .receive(4, info(session, promise(epoch - 1, 1), "1:5"))
                .durable();
        leader.receive(2, ack(session, epoch, range("1:5"), "0:0"))
                .receive(4, ack(session, epoch, range("1:5"), "0:0"));
    }

    /** Another holder of the record may have been rolled back and have hidden that by accepting a later epoch. */
    @Test
    void startsNoEpochWithoutReportedCommit() {
        receiveCommitReportAndStepDown();
        leadsAgain(12, 3);
        beginsNoEpoch(leader);
        assertThat(leader.peer.status().notReadyReason())
                .contains("1:9 is known to be committed", "which ends at 1:5, lacks it")
                .contains("Start the peers that are down", "Do not delete any data directory");
    }

    @Test
    void adoptsHistoryThatHasReportedCommit() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3);
        leader.durable().peer.declareCandidate();
        leader.round(1)
                .receive(2, info(12, promise(2, 1), "1:5"))
                .receive(3, info(13, promise(2, 1), "1:9"))
                .durable();
        leader.receive(2, ack(12, 3, range("1:5"), "0:0")).receive(3, ack(13, 3, range("1:9"), "1:9"));
        assertThat(leader.role()).isEqualTo(Role.LEADING);
        assertThat(leader.sentTo(3, Message.Pull.class)).isNotEmpty();
    }

    private boolean isCandidate() {
        return isCandidate(leader);
    }

    private static boolean isCandidate(OnePeer leader) {
        List<Message.Notify> sent = leader.sent(Message.Notify.class);
        return sent.get(sent.size() - 1).candidate();
    }

    /** Each attempt raises the epoch. After some days the record's holder would be too far behind to rejoin. */
    @Test
    void staysSuspendedUntilAnotherPeerConnects() {
        receiveCommitReportAndStepDown();
        leadsAgain(12, 3);
        look();
        leader.pass(60_000, 2, 4);
        assertThat(leader.peer.status().promisedEpoch()).isEqualTo(3);
        assertThat(isCandidate()).isFalse();
        leader.linkUp(3).receive(3, leader.notify(3, PeerState.LOOKING, "1:9", null, null, 0));
        leader.round(1);
        assertThat(isCandidate()).isTrue();
    }

    /** The holder may be slow, and connected only to this peer, so that it cannot lead itself. */
    @Test
    void waitsForLookingPeerThatMayHoldCommit() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3).receive(3, leader.notify(3, PeerState.LOOKING, "1:9", null, null, 0));
        leadsAgain(12, 3);
        leader.receive(3, info(13, promise(2, 1), "1:9")).receive(3, ack(13, 3, range("1:9"), "1:9"));
        assertThat(leader.sentTo(3, Message.Pull.class)).anyMatch(pull -> pull.epoch() == 3);
    }

    @Test
    void stepsDownForMissingCommitIfAwaitedPeerNeverJoins() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3).receive(3, leader.notify(3, PeerState.LOOKING, "1:9", null, null, 0));
        leadsAgain(12, 3);
        leader.pass(1_200, 2, 3, 4);
        beginsNoEpoch(leader);
    }

    @Test
    void waitsForPeerThatReturnsWithItsOriginalDirectory() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3, OnePeer.storage(33));
        leadWithHolderJoined();
        leader.receive(3, ack(12, 3, range(), "0:0"));
        leader.linkUp(3).receive(3, leader.notify(3, PeerState.LOOKING, "1:9", null, null, 0));
        leader.receive(2, ack(12, 3, range("1:5"), "0:0")).receive(4, ack(12, 3, range("1:5"), "0:0"));
        assertThat(leader.role()).isEqualTo(Role.LEADING);
    }

    @Test
    void staysSuspendedIfLookingPeerLacksCommit() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3).receive(3, leader.notify(3, PeerState.LOOKING, "1:5", null, null, 0));
        leadsAgain(12, 3);
        look();
        leader.pass(5_000, 2, 3, 4);
        assertThat(isCandidate()).isFalse();
    }

    /** The link came up while one of the two peers had no cluster identity yet. */
    @Test
    void staysSuspendedDespitePeerOfAnotherCluster() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3).receive(3, leader.notify(3, PeerState.FOLLOWING, "1:9", null, 1, 0));
        look();
        leader.durable().peer.declareCandidate();
        leader.round(1).receive(3, new Message.FollowerInfo(12, promise(1, 3), new FormationId(new UUID(6, 6))));
        leader.receive(2, info(12, promise(2, 1), "1:5"))
                .receive(4, info(12, promise(2, 1), "1:5"))
                .durable();
        leader.receive(2, ack(12, 3, range("1:5"), "0:0")).receive(4, ack(12, 3, range("1:5"), "0:0"));
        beginsNoEpoch(leader);
        leader.pass(5_000, 2, 3, 4);
        assertThat(isCandidate()).isFalse();
    }

    @Test
    void resumesCandidacyIfConnectedPeerFollowedAnotherLeader() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3).receive(3, leader.notify(3, PeerState.FOLLOWING, "1:9", null, 5, 0));
        leadsAgain(12, 3);
        assertThat(leader.reasons).last().isEqualTo(Reason.COMMIT_MISSING);
        look();
        leader.pass(5_000, 2, 3, 4);
        assertThat(isCandidate()).isTrue();
    }

    @Test
    void resumesCandidacyWhenAPeersLogChanges() {
        receiveCommitReportAndStepDown();
        leadsAgain(12, 3);
        look();
        leader.pass(5_000, 2, 4);
        assertThat(isCandidate()).isFalse();
        leader.receive(2, leader.notify(2, PeerState.LOOKING, "1:9", null, null, 0))
                .round(1);
        assertThat(isCandidate()).isTrue();
    }

    /** The peer with the newest history lacked the record and was the obstacle. */
    @Test
    void resumesCandidacyWhenAPeerDisconnects() {
        OnePeer leader = besideALaterHistory("1:9").withEmptyReads();
        allFollow(leader, "1:6");
        leader.receive(2, ack(2, 3, range("1:6", "2:3"), "1:5")).receive(3, ack(3, 3, range("1:6"), "1:5"));
        leader.receive(4, ack(4, 3, range("1:6"), "1:9"));
        beginsNoEpoch(leader);
        allLook(leader, "1:6");
        leader.pass(5_000, 2, 3, 4);
        assertThat(leader.sent(Message.Notify.class))
                .last()
                .matches(sent -> !sent.candidate(), "not a candidate while all are connected");
        leader.linkDown(2).pass(5_000, 3, 4);
        assertThat(leader.role()).as("with only peers 3 and 4 connected").isEqualTo(Role.LOOKING);
        assertThat(leader.sent(Message.Notify.class)).last().matches(Message.Notify::candidate);
    }

    /** An untracked condition may have changed. Retries this rare do not exhaust the epochs. */
    @Test
    void suspensionEventuallyExpires() {
        receiveCommitReportAndStepDown();
        leadsAgain(12, 3);
        look();
        leader.pass(590 * 1_000, 2, 4);
        assertThat(isCandidate()).isFalse();
        leader.pass(10 * 1_000, 2, 4);
        assertThat(isCandidate()).isTrue();
    }

    /** The holder may be slow, and connected only to this peer, so that it cannot lead itself. */
    @Test
    void waitsForFollowerThatMayHoldCommit() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3);
        leadWithHolderJoined();
        leader.receive(2, ack(12, 3, range("1:5"), "0:0")).receive(4, ack(12, 3, range("1:5"), "0:0"));
        assertThat(leader.role()).isEqualTo(Role.LEADING);
        assertThat(leader.peer.status().last()).isEqualTo(z("1:5"));
        leader.receive(3, ack(12, 3, range("1:9"), "1:9"));
        assertThat(leader.sentTo(3, Message.Pull.class)).last().matches(pull -> pull.epoch() == 3);
    }

    /** A learner's history is never adopted. */
    @Test
    void doesNotWaitForLearner() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3, storage(33));
        leadWithHolderJoined();
        leader.receive(2, ack(12, 3, range("1:5"), "0:0")).receive(4, ack(12, 3, range("1:5"), "0:0"));
        assertThat(leader.reasons).last().isEqualTo(Reason.COMMIT_MISSING);
    }

    @Test
    void doesNotWaitForRolledBackPeer() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3);
        leadWithHolderJoined();
        Sighting older = Sighting.none(PeerId.of(3), storage(3)).forgetful();
        leader.receive(2, new Message.AckEpoch(12, 3, range("1:5"), new Place(z("0:0"), 0), Place.NONE, List.of(older)))
                .receive(4, ack(12, 3, range("1:5"), "0:0"));
        assertThat(leader.reasons).last().isEqualTo(Reason.COMMIT_MISSING);
    }

    /** The adopted history may make other peers, which hold the missing record, voting members. */
    @Test
    void adoptsHistoryWithoutCommitIfNothingIsTruncated() {
        OnePeer leader = besideALaterHistory("1:6").linkDown(2);
        leader.receive(4, ack(4, 3, range("1:8"), "1:9")).receive(3, ack(3, 3, range("1:6"), "1:5"));
        assertThat(leader.sentTo(4, Message.Pull.class)).hasSize(1);
        leader.receive(4, new Message.Sync(4, 3, new SyncPlan.Diff(z("1:6")), null));
        leader.receive(4, new Message.Records(4, 3, batch("1:6", "1:7", "a", "b"), z("1:5"), 0));
        leader.durable().round(1);
        assertThat(leader.reasons).last().isEqualTo(Reason.COMMIT_MISSING);
    }

    // ---- the last copy

    @Test
    void refusesToTruncateForHistoryWithoutCommit() {
        OnePeer leader = besideALaterHistory("1:8");
        leader.receive(4, ack(4, 3, range("1:9"), "1:9")).receive(2, ack(2, 3, range("1:6", "2:3"), "1:5"));
        assertThat(leader.sentTo(2, Message.Pull.class)).isEmpty();
        beginsNoEpoch(leader);
        assertThat(leader.peer.status().notReadyReason())
                .contains("which ends at 2:3, lacks it", "Peers [4] hold it, and peers [2] have continued without it")
                .contains("Start the peers that are down", "Do not delete any data directory");
    }

    @Test
    void abortsAdoptionOnLateCommitReport() {
        OnePeer leader = besideALaterHistory("1:9");
        leader.receive(2, ack(2, 3, range("1:6", "2:3"), "1:5")).receive(3, ack(3, 3, range("1:6"), "1:5"));
        assertThat(leader.sentTo(2, Message.Pull.class)).hasSize(1);
        leader.receive(4, ack(4, 3, range("1:8"), "1:9"));
        sendsTheLaterHistory(leader);
        beginsNoEpoch(leader);
    }

    /** The earlier history was lost when the later one committed. Its holder is rejected with a reason. */
    @Test
    void laterOfTwoHistoriesWithCommitsWins() {
        OnePeer leader = besideALaterHistory("1:6");
        leader.receive(4, ack(4, 3, range("1:9"), "1:9")).receive(2, ack(2, 3, range("1:6", "2:3"), "2:3"));
        leader.receive(2, new Message.Sync(2, 3, new SyncPlan.Diff(z("1:6")), null));
        leader.receive(2, new Message.Records(2, 3, batch("1:6", "2:0"), z("1:5"), 0));
        leader.receive(2, new Message.Records(2, 3, batch("2:0", "2:1", "a", "b", "c"), z("1:5"), 0));
        leader.durable().round(1);
        assertThat(leader.role()).isEqualTo(Role.LEADING);
        assertThat(leader.sentTo(4, Message.Reject.class)).singleElement().satisfies(reject -> {
            assertThat(reject.reason()).isEqualTo(Message.Rejection.FOREIGN_HISTORY);
            assertThat(reject.why()).contains("1:9");
        });
    }

    /** Otherwise the epoch would start and fail immediately. */
    @Test
    void excludesHolderOfEarlierHistoryFromQuorum() {
        OnePeer leader = new OnePeer(1, 5, formed(1, 5, promise(2, 5), "1:6", "2:3")).leading(2, 3, 4);
        leader.receive(2, ack(2, 3, range("1:6", "2:3"), "2:3")).receive(4, ack(4, 3, range("1:9"), "1:9"));
        assertThat(leader.sentTo(4, Message.Reject.class))
                .singleElement()
                .satisfies(reject -> assertThat(reject.why())
                        .contains("it knows 1:9 to be committed", "delete neither data directory"));
        assertThat(leader.ops).as("only the accepted epoch is stored").hasOnlyElementsOfType(StoreOp.SavePromise.class);
        leader.receive(3, ack(3, 3, range("1:6"), "0:0"));
        assertThat(leader.ops).as("the epoch begins with three of five").hasSize(2);
    }

    /** The leader holds the earlier history itself. It steps down and stays suspended while nothing changes. */
    @Test
    void neverTruncatesOwnCommitsForLaterHistory() {
        OnePeer leader = besideALaterHistory("1:9").withEmptyReads();
        allFollow(leader, "1:9");
        leader.receive(4, ack(4, 3, range("1:9"), "1:8")).receive(2, ack(2, 3, range("1:6", "2:3"), "2:3"));
        assertThat(leader.sentTo(2, Message.Pull.class)).isEmpty();
        beginsNoEpoch(leader);
        assertThat(leader.peer.status().notReadyReason())
                .contains(
                        "1:8 is known to be committed",
                        "Peers [1, 4] hold it, and peers [2] have continued without it");
        allLook(leader, "1:9");
        leader.pass(5_000, 2, 3, 4);
        assertThat(isCandidate(leader)).isFalse();
    }

    /**
     * Peer 4's log is older than the log that lacks the record, so it cannot change which history is newest.
     */
    @Test
    void doesNotWaitForPeerWithOlderHistory() {
        OnePeer leader = leaderLinkedTo("1:8", 4);
        leader.receive(2, info(2, promise(2, 5), "2:3"))
                .receive(3, info(3, promise(2, 5), "1:6"))
                .receive(4, info(4, promise(2, 5), "2:1"))
                .durable();
        leader.receive(3, ack(3, 3, range("1:6"), "1:9")).receive(2, ack(2, 3, range("1:6", "2:3"), "1:5"));
        assertThat(leader.sentTo(2, Message.Pull.class)).isEmpty();
        beginsNoEpoch(leader);
    }

    /** The awaited peer may have both the record and the newest history. */
    @Test
    void defersAdoptionWhilePeerWithNewerHistoryIsAwaited() {
        OnePeer leader = leaderLinkedTo("1:8", 4);
        leader.receive(2, info(2, promise(2, 5), "2:3"))
                .receive(3, info(3, promise(2, 5), "1:6"))
                .receive(4, info(4, promise(2, 5), "2:4"))
                .durable();
        leader.receive(3, ack(3, 3, range("1:6"), "1:9")).receive(2, ack(2, 3, range("1:6", "2:3"), "1:5"));
        assertThat(leader.role()).isEqualTo(Role.LEADING);
        assertThat(leader.sent(Message.Pull.class)).isEmpty();
        leader.receive(4, ack(4, 3, range("1:9", "2:4"), "1:9"));
        assertThat(leader.sentTo(4, Message.Pull.class)).hasSize(1);
    }

    @Test
    void abortsAdoptionOnLateCommitReportEvenIfAPeerIsAwaited() {
        OnePeer leader = leaderLinkedTo("1:8", 5);
        leader.receive(2, info(2, promise(2, 5), "2:3"))
                .receive(3, info(3, promise(2, 5), "1:6"))
                .receive(4, info(4, promise(1, 1), "1:8"))
                .receive(5, info(5, promise(2, 5), "2:4"))
                .durable();
        leader.receive(2, ack(2, 3, range("1:6", "2:3"), "1:5")).receive(3, ack(3, 3, range("1:6"), "1:5"));
        assertThat(leader.sentTo(2, Message.Pull.class)).hasSize(1);
        leader.receive(4, ack(4, 3, range("1:8"), "1:9"));
        leader.receive(2, new Message.Sync(2, 3, new SyncPlan.Trunc(z("1:6")), null));
        beginsNoEpoch(leader);
    }

    /** The reporter holds the record, is a voting member and has the newest history, so the next attempt succeeds. */
    @Test
    void stepsDownAsFollowerAheadIfHolderJoinsDuringAdoption() {
        OnePeer leader = leaderLinkedTo("1:8", 5);
        leader.receive(2, info(2, promise(2, 5), "2:3"))
                .receive(3, info(3, promise(2, 5), "1:6"))
                .receive(5, info(5, promise(2, 5), "2:6"))
                .durable();
        leader.receive(2, ack(2, 3, range("1:6", "2:3"), "1:5")).receive(3, ack(3, 3, range("1:6"), "1:5"));
        assertThat(leader.sentTo(2, Message.Pull.class)).hasSize(1);
        leader.receive(5, ack(5, 3, range("1:6", "2:6"), "2:5"));
        assertThat(leader.reasons).last().isEqualTo(Reason.FOLLOWER_AHEAD);
        assertThat(leader.ops).as("only the accepted epoch is stored").hasOnlyElementsOfType(StoreOp.SavePromise.class);
        assertThat(leader.peer.status().notReadyReason()).doesNotContain("are not voting members");
    }

    /** No remaining peer can supply the record. */
    @Test
    void stopsWaitingForPeerThatDisconnects() {
        receiveCommitReportAndStepDown();
        leader.linkUp(3);
        leadWithHolderJoined();
        leader.receive(2, ack(12, 3, range("1:5"), "0:0")).receive(4, ack(12, 3, range("1:5"), "0:0"));
        leader.linkDown(3).round(1);
        assertThat(leader.reasons).last().isEqualTo(Reason.COMMIT_MISSING);
        assertThat(leader.peer.status().notReadyReason()).contains("1:9 is known to be committed");
    }

    /** The local copy was truncated before the commit was reported. */
    @Test
    void statusDoesNotListHolderOfTruncatedRecord() {
        OnePeer leader = besideALaterHistory("1:9");
        leader.receive(2, ack(2, 3, range("1:6", "2:3"), "1:5")).receive(3, ack(3, 3, range("1:6"), "1:5"));
        leader.receive(2, new Message.Sync(2, 3, new SyncPlan.Trunc(z("1:6")), null));
        leader.receive(4, ack(4, 3, range("1:8"), "1:9"));
        leader.receive(2, new Message.Records(2, 3, batch("1:6", "2:0"), z("1:5"), 0));
        leader.receive(2, new Message.Records(2, 3, batch("2:0", "2:1", "a", "b", "c"), z("1:5"), 0));
        leader.durable().round(1);
        assertThat(leader.reasons).last().isEqualTo(Reason.COMMIT_MISSING);
        assertThat(leader.peer.status().notReadyReason()).doesNotContain("[1]");
    }

    // ---- how followers pass on commits

    /** Ends the first session, joins the leader of epoch 3 and returns the {@code AckEpoch} sent to it. */
    private static Message.AckEpoch ackEpochForNextLeader(OnePeer follower) {
        follower.linkDown(1).linkUp(3).round(1);
        follower.receive(3, follower.notify(3, PeerState.LEADING_ESTABLISHED, "3:0", null, 3, 3));
        Message.FollowerInfo second = follower.sent(Message.FollowerInfo.class).get(1);
        follower.receive(3, new Message.NewEpoch(second.session(), 3)).durable();
        return follower.sent(Message.AckEpoch.class).get(1);
    }

    @Test
    void followerReportsCommitItsLogLacksToNextLeader() {
        OnePeer follower = new OnePeer(2, 3, formed(2, 3, promise(1, 1), "1:5"));
        long session = follower.followingIn(1, 2);
        follower.receive(1, new Message.Heartbeat(session, 2, 1, z("1:7"), 0, 0));
        assertThat(ackEpochForNextLeader(follower).heardCommit()).isEqualTo(Ends.place("1:7"));
    }

    /** The log holds 1:9 but not the epoch record, so it may be truncated. 1:9 is committed regardless. */
    @Test
    void followerReportsCommitItMayStillTruncateToNextLeader() {
        OnePeer follower = new OnePeer(2, 3, formed(2, 3, promise(1, 1), "1:9"));
        long session = follower.followingIn(1, 2);
        follower.receive(1, new Message.Heartbeat(session, 2, 1, z("1:9"), 0, 0));
        assertThat(ackEpochForNextLeader(follower).heardCommit()).isEqualTo(Ends.place("1:9"));
    }
}
