package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.CLUSTER_ID;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.Credentials;
import io.zab.message.Message;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.message.StoreOp;
import io.zab.protocol.LocalCluster;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.TransferRequest;
import io.zab.protocol.state.ApplyHealth;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peer 3 is the established leader of epoch 2, with followers 1 and 2. All logs end at 2:0. */
class LeaderTransferTest {
    private OnePeer peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"));
    private long sequence;

    private record TransferTo(@Nullable PeerId target) implements TransferRequest {}

    @BeforeEach
    void established() {
        peer.established(range("1:5"), 1, 2).durable();
        peer.sent.clear();
        peer.reasons.clear();
    }

    private void forward(String text) {
        RequestBlock block = new RequestBlock.Builder(64)
                .add(RecordKind.TRANSACTION, 0, 1, 9, ++sequence, OnePeer.bytes(text))
                .build();
        peer.receive(1, new Message.Forward(1, 2, block)).round(1);
    }

    private void ack(int from, String zxid) {
        peer.receive(from, new Message.Ack(from, 2, Zxid.parse(zxid))).round(1);
    }

    private OnePeer transferTo(@Nullable Integer target) {
        peer.peer.transfer(new TransferTo(target == null ? null : PeerId.of(target)));
        return peer.round(1);
    }

    /** Lets time pass while both followers answer heartbeats and report these disk delays. */
    private void beat(long millis, long diskWaitOf1, long diskWaitOf2) {
        for (long passed = 0; passed < millis && peer.role() == Role.LEADING; passed += 10) {
            peer.receive(1, new Message.HeartbeatAck(1, 2, 1, diskWaitOf1 * OnePeer.MS))
                    .receive(2, new Message.HeartbeatAck(2, 2, 1, diskWaitOf2 * OnePeer.MS))
                    .round(10);
        }
    }

    private Zxid last() {
        return peer.peer.status().last();
    }

    private static Message.HandOver handOver(int session, int target, String commit) {
        return new Message.HandOver(session, 2, PeerId.of(target), Zxid.parse(commit));
    }

    // ---- to another peer

    @Test
    void sendsHandOverAtOnceIfTargetIsCaughtUp() {
        transferTo(1);
        assertThat(peer.sentTo(1, Message.HandOver.class)).containsExactly(handOver(1, 1, "2:0"));
        assertThat(peer.sentTo(2, Message.HandOver.class)).containsExactly(handOver(2, 1, "2:0"));
        assertThat(peer.reasons).containsExactly(Reason.HANDED_OVER);
        assertThat(peer.role()).isEqualTo(Role.LOOKING);
    }

    @Test
    void proposesUntilTargetCatchesUpThenDrains() {
        forward("a");
        transferTo(1);
        forward("b");
        assertThat(last()).as("b is proposed").isEqualTo(Zxid.of(2, 2));
        ack(1, "2:1");
        forward("c");
        assertThat(last()).as("c waits").isEqualTo(Zxid.of(2, 2));
        ack(1, "2:2");
        assertThat(peer.sent(Message.HandOver.class)).as("no quorum holds b").isEmpty();
        ack(2, "2:2");
        assertThat(peer.sentTo(1, Message.HandOver.class)).containsExactly(handOver(1, 1, "2:2"));
        assertThat(last()).as("c was never proposed").isEqualTo(Zxid.of(2, 2));
    }

    @Test
    void abandonsTransferIfTargetDoesNotCatchUpInTime() {
        forward("a");
        transferTo(1);
        ack(2, "2:1");
        beat(320, 0, 0);
        assertThat(peer.transferred)
                .singleElement()
                .asString()
                .contains("1: peer 1 had not caught up after 30")
                .contains("ms: it holds 2:0, the log ends at 2:1");
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        forward("b");
        assertThat(last()).isEqualTo(Zxid.of(2, 2));
    }

    @Test
    void abandonsTransferWhenTargetDisconnects() {
        forward("a");
        transferTo(1);
        peer.linkDown(1).round(1);
        assertThat(peer.transferred).containsExactly("1: the session of peer 1 has ended");
        assertThat(peer.role()).isEqualTo(Role.LEADING);
    }

    @Test
    void rejectsUnsuitableTargets() {
        transferTo(9);
        peer.linkDown(2);
        transferTo(2);
        peer.linkUp(2, OnePeer.storage(22)).receive(2, new Message.FollowerInfo(2, promise(2, 3), CLUSTER_ID));
        transferTo(2);
        beat(10, 600, 0);
        transferTo(1);
        transferTo(null);
        assertThat(peer.transferred)
                .containsExactly(
                        "9: peer 9 is not one of the voters [1, 2, 3]",
                        "2: peer 2 does not follow this leader",
                        "2: peer 2 is a learner, not a voting member",
                        "1: the disk of peer 1 is slow: a write has been waiting for 600 ms",
                        "null: no follower is an up-to-date voting member with a responsive disk");
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        assertThat(peer.marks).contains(Mark.TRANSFER_TARGET_UNSUITABLE);
    }

    @Test
    void rejectsTargetThatIsStillSynchronising() {
        peer.receive(2, OnePeer.info(2, promise(2, 3), "2:0")).durable();
        transferTo(2);
        assertThat(peer.transferred).containsExactly("2: peer 2 is still being synchronised");
    }

    @Test
    void prefersTargetWithFastestDisk() {
        beat(10, 40, 90);
        transferTo(null);
        assertThat(peer.sent(Message.HandOver.class).get(0).target()).isEqualTo(PeerId.of(1));
    }

    @Test
    void secondRequestJoinsSameTargetAndFailsForAnother() {
        forward("a");
        transferTo(1);
        transferTo(1);
        transferTo(2);
        assertThat(peer.transferred).containsExactly("2: a leadership transfer to peer 1 is in progress");
        peer.linkDown(1).round(1);
        assertThat(peer.transferred).hasSize(3);
    }

    // ---- transfer results

    private void leads(int id, long epoch) {
        peer.receive(id, peer.notify(id, PeerState.LEADING_ESTABLISHED, epoch + ":0", null, id, epoch))
                .round(1);
    }

    @Test
    void transferSucceedsWhenTargetIsEstablished() {
        transferTo(1);
        assertThat(peer.transferred).isEmpty();
        leads(1, 3);
        assertThat(peer.transferred).containsExactly("1 leads");
    }

    @Test
    void transferFailsWhenAnotherPeerIsEstablished() {
        transferTo(1);
        leads(2, 4);
        assertThat(peer.transferred).containsExactly("1: peer 2 leads instead of peer 1");
    }

    @Test
    void transferFailsWhenNoLeaderIsEstablishedInTime() {
        transferTo(1).pass(1400, 1, 2);
        assertThat(peer.transferred)
                .containsExactly("1: peer 1 was named as the next leader, but was not established in time");
    }

    @Test
    void transferFailsWhenNodeIsClosed() {
        transferTo(1).peer.close(Reason.CLOSED);
        assertThat(peer.transferred).containsExactly("1: this peer stopped before peer 1 was established");
        established2();
        forward("a");
        transferTo(1).peer.close(Reason.CLOSED);
        assertThat(peer.transferred).containsExactly("1: this peer is no longer the leader");
    }

    private void established2() {
        peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"));
        established();
    }

    @Test
    void transferAtNonLeaderFailsAndNamesLeader() {
        peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"));
        transferTo(1);
        peer.followingIn(2, 2);
        transferTo(1);
        assertThat(peer.transferred)
                .containsExactly(
                        "1: peer 3 is not the leader", "1: peer 3 is not the leader; send the request to peer 2");
    }

    @Test
    void transferToCurrentLeaderSucceedsAtOnce() {
        transferTo(3);
        assertThat(peer.transferred).containsExactly("3 leads");
        assertThat(peer.role()).isEqualTo(Role.LEADING);
    }

    // ---- to itself

    @Test
    void startsNewEpochForVoterWithHigherAcceptedEpoch() {
        peer.receive(2, new Message.FollowerInfo(22, promise(7, 2), CLUSTER_ID));
        assertThat(peer.sentTo(1, Message.HandOver.class)).containsExactly(handOver(1, 3, "2:0"));
        peer.round(1);
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        assertThat(peer.reasons).containsExactly(Reason.HIGHER_EPOCH_PROMISED, Reason.HANDED_OVER);
        peer.receive(1, OnePeer.info(11, promise(2, 3), "2:0"));
        assertThat(peer.ops).last().isEqualTo(new StoreOp.SavePromise(promise(8, 3)));
    }

    /** The locked-out peer has no session and would not receive {@code HandOver}, but the quorum needs it. */
    @Test
    void selfTransferFallsBackToElectionWithoutFollowerQuorum() {
        peer.linkDown(1);
        peer.receive(2, new Message.FollowerInfo(22, promise(7, 2), CLUSTER_ID)).round(1);
        assertThat(peer.reasons).containsExactly(Reason.HIGHER_EPOCH_PROMISED);
        assertThat(peer.sent(Message.HandOver.class)).isEmpty();
        assertThat(peer.role()).isEqualTo(Role.LOOKING);
    }

    @Test
    void beginsANewEpochBeforeTheCounterEnds() {
        PeerSettings.Limits limits =
                new PeerSettings.Limits(1000, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 20_000, 100, 10, 2);
        peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"), limits);
        established();
        forward("a");
        forward("b");
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        forward("c");
        forward("d");
        peer.durable().round(1);
        assertThat(peer.reasons).as("before all is committed").isEmpty();
        assertThat(peer.peer.status().last()).as("d waits").isEqualTo(Zxid.parse("2:3"));
        ack(1, "2:3");
        peer.round(1).round(1);
        assertThat(peer.reasons).containsExactly(Reason.EPOCH_EXHAUSTED, Reason.HANDED_OVER);
        assertThat(peer.sentTo(2, Message.HandOver.class)).containsExactly(handOver(2, 3, "2:3"));
        assertThat(peer.role()).isEqualTo(Role.LEADING);
    }

    // ---- a stalled disk

    @Test
    void aLeaderWithAStalledDiskHandsOverToAHealthyFollower() {
        forward("a");
        ack(1, "2:1");
        ack(2, "2:1");
        beat(990, 600, 0);
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        beat(30, 600, 0);
        assertThat(peer.reasons).containsExactly(Reason.DISK_STALLED);
        assertThat(peer.sentTo(1, Message.HandOver.class)).containsExactly(handOver(1, 2, "2:1"));
    }

    @Test
    void aLeaderWithAStalledDiskStepsDownAtTwiceTheLimitWithoutSuitableTarget() {
        forward("a");
        ack(1, "2:1");
        ack(2, "2:1");
        beat(1990, 600, 600);
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        beat(30, 600, 600);
        assertThat(peer.reasons).containsExactly(Reason.DISK_STALLED);
        assertThat(peer.sent(Message.HandOver.class)).isEmpty();
    }

    @Test
    void noSecondTransferForStalledDiskDuringCoolDown() {
        aLeaderWithAStalledDiskHandsOverToAHealthyFollower();
        peer.durable().pass(400, 1, 2);
        peer.peer.declareCandidate();
        peer.round(1);
        peer.receive(1, OnePeer.info(1, promise(2, 3), "2:1"));
        peer.receive(2, OnePeer.info(2, promise(2, 3), "2:1")).durable();
        peer.receive(1, new Message.AckEpoch(1, 3, range("1:5", "2:1"), Place.NONE));
        peer.receive(2, new Message.AckEpoch(2, 3, range("1:5", "2:1"), Place.NONE));
        peer.receive(1, new Message.Ack(1, 3, Zxid.of(3, 0)));
        peer.receive(2, new Message.Ack(2, 3, Zxid.of(3, 0))).round(1);
        assertThat(peer.peer.status().established()).isTrue();
        peer.sent.clear();
        for (int i = 0; i < 190; i++) {
            peer.receive(1, new Message.HeartbeatAck(1, 3, i, 0))
                    .receive(2, new Message.HeartbeatAck(2, 3, i, 0))
                    .round(10);
        }
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        assertThat(peer.sent(Message.HandOver.class)).isEmpty();
    }

    // ---- graceful shutdown

    @Test
    void shutdownTransfersLeadershipAndWaitsForSuccessor() {
        peer.peer.leave();
        peer.round(1);
        assertThat(peer.sentTo(1, Message.HandOver.class)).hasSize(1);
        assertThat(peer.peer.hasLeft()).isFalse();
        leads(2, 3);
        peer.pass(80, 1, 2);
        assertThat(peer.peer.hasLeft()).as("its acknowledgements may be needed").isFalse();
        peer.pass(30, 1, 2);
        assertThat(peer.peer.hasLeft()).isTrue();
        assertThat(peer.marks).contains(Mark.LEFT_TO_A_SUCCESSOR);
    }

    @Test
    void closingLeaderIsNoTargetForItsSuspendedSuccessor() {
        for (int id : new int[] {1, 2}) {
            Credentials blocked = new Credentials(last(), ApplyHealth.BLOCKED, PeerId.of(id));
            peer.receive(
                    id,
                    new Message.Notify(
                            PeerState.FOLLOWING, blocked, null, false, new TreeSet<>(), PeerId.of(3), 2, Place.NONE));
        }
        peer.sent.clear();
        peer.peer.leave();
        peer.peer.applyStalled(0);
        peer.round(1);
        assertThat(peer.sentTo(2, Message.HandOver.class)).hasSize(1);
        assertThat(peer.sentTo(2, Message.Notify.class))
                .extracting(notify -> notify.own().priority())
                .containsOnly(ApplyHealth.RECOVERED);
    }

    @Test
    void closingLeaderAnnouncesThatItAvoidsTheLeadership() {
        peer.peer.leave();
        peer.round(1);
        assertThat(peer.sentTo(1, Message.Notify.class))
                .extracting(notify -> notify.own().priority())
                .containsOnly(ApplyHealth.RECOVERED);
    }

    @Test
    void closingLeaderStopsIfTheLeadershipReturnsAndNoVoterWantsIt() {
        leadAgainWhileClosing(1, 2);
        assertThat(peer.peer.hasLeft()).isTrue();
        assertThat(peer.sent(Message.HandOver.class)).isEmpty();
    }

    @Test
    void closingLeaderPassesAReturnedLeadershipToAVoterThatStays() {
        leadAgainWhileClosing(2);
        assertThat(peer.peer.hasLeft()).isFalse();
        assertThat(peer.sentTo(1, Message.HandOver.class))
                .extracting(Message.HandOver::target)
                .containsExactly(PeerId.of(1));
    }

    private void leadAgainWhileClosing(int... alsoClosing) {
        peer.peer.leave();
        peer.round(1);
        leads(2, 3);
        peer.round(1).leading(1, 2);
        long epoch = peer.peer.status().epoch();
        for (int id : alsoClosing) {
            Credentials avoids = new Credentials(last(), ApplyHealth.RECOVERED, PeerId.of(id));
            peer.receive(
                    id,
                    new Message.Notify(
                            PeerState.FOLLOWING,
                            avoids,
                            null,
                            false,
                            new TreeSet<>(),
                            PeerId.of(3),
                            epoch,
                            Place.NONE));
        }
        peer.sent.clear();
        peer.receive(1, new Message.AckEpoch(1, epoch, range("1:5", "2:0"), Place.NONE))
                .receive(2, new Message.AckEpoch(2, epoch, range("1:5", "2:0"), Place.NONE))
                .durable()
                .receive(1, new Message.Ack(1, epoch, Zxid.of(epoch, 0)))
                .receive(2, new Message.Ack(2, epoch, Zxid.of(epoch, 0)))
                .round(1);
    }

    /** The first successor did not last, and this peer was elected again. */
    @Test
    void shutdownWaitsForNewSuccessorAfterReelection() {
        peer.peer.leave();
        peer.round(1);
        leads(2, 3);
        peer.round(1);
        peer.established(range("1:5", "2:0"), 1, 2).sent.clear();
        long second = peer.peer.status().promisedEpoch();
        peer.round(100);
        assertThat(peer.role()).isEqualTo(Role.LOOKING);
        assertThat(peer.peer.hasLeft()).isFalse();

        leads(2, second + 1);
        peer.pass(80, 1, 2);
        assertThat(peer.peer.hasLeft()).as("its acknowledgements may be needed").isFalse();
        peer.pass(30, 1, 2);
        assertThat(peer.peer.hasLeft()).isTrue();
    }

    @Test
    void shutdownWaitsForRequestedSuccessorDespiteUnfinishedRead() {
        // Regression, found by the simulator: a closing leader stopped too soon after a requested transfer.
        peer.barrier("unanswered", peer.now() + 20 * OnePeer.MS);
        peer.peer.leave();
        transferTo(2);
        leads(2, 3);

        peer.pass(80, 1, 2);
        assertThat(peer.peer.hasLeft()).as("its acknowledgements may be needed").isFalse();
        peer.pass(100, 1, 2);
        assertThat(peer.peer.hasLeft()).isTrue();
    }

    @Test
    void shutdownJustAfterTransferWaitsForSuccessor() {
        transferTo(2);
        peer.peer.leave();
        peer.round(1);
        assertThat(peer.peer.hasLeft()).as("its epoch acceptance may be needed").isFalse();

        leads(2, 3);
        peer.pass(120, 1, 2);
        assertThat(peer.peer.hasLeft()).isTrue();
    }

    @Test
    void shutdownLongAfterTransferEndsAtOnce() {
        transferTo(2);
        leads(2, 3);
        peer.pass(1100, 1, 2);

        peer.peer.leave();
        peer.round(1);
        assertThat(peer.peer.hasLeft()).isTrue();
    }

    @Test
    void shutdownRestartsHeartbeatWaitWhenSuccessorChanges() {
        peer.peer.leave();
        peer.round(1);
        leads(2, 3);
        peer.round(1);
        peer.linkDown(2).pass(150, 1);

        leads(1, 4);
        peer.pass(80, 1);
        assertThat(peer.peer.hasLeft()).as("its acknowledgements may be needed").isFalse();
        peer.pass(40, 1);
        assertThat(peer.peer.hasLeft()).isTrue();
    }

    @Test
    void leaderShutdownWaitsForRequestsBeforeTransfer() {
        peer.propose("a");
        peer.peer.leave();
        beat(480, 0, 0);
        assertThat(peer.sent(Message.HandOver.class)).isEmpty();
        beat(30, 0, 0);
        assertThat(peer.sentTo(1, Message.HandOver.class))
                .as("the leader stops waiting for a request that is never applied")
                .hasSize(1);
        peer.pass(500, 1, 2);
        assertThat(peer.peer.hasLeft()).isTrue();
        assertThat(peer.marks).contains(Mark.LEFT_WITHOUT_WAITING_ON);
    }

    @Test
    void followerShutdownWaitsForRequestsUpToTimeLimit() {
        peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"));
        peer.followingIn(2, 2);
        peer.linkUp(1);
        peer.propose("never applied here");
        peer.peer.leave();
        peer.pass(980, 1, 2);
        assertThat(peer.peer.hasLeft()).isFalse();
        peer.pass(30, 1, 2);
        assertThat(peer.peer.hasLeft()).isTrue();
    }

    @Test
    void shutdownWithoutQuorumEndsAtOnce() {
        peer.propose("a");
        peer.linkDown(1).linkDown(2).peer.leave();
        peer.round(1);
        assertThat(peer.peer.hasLeft()).isTrue();
        assertThat(peer.marks).contains(Mark.LEFT_WITHOUT_A_QUORUM);
    }

    @Test
    void followerShutdownEndsOnceRequestsAreComplete() {
        peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"));
        peer.followingIn(2, 2);
        peer.linkUp(1);
        LocalCluster.TextRequest request = peer.propose("a", peer.now() + 100 * OnePeer.MS);
        peer.peer.leave();
        peer.pass(90, 1, 2);
        assertThat(peer.peer.hasLeft()).isFalse();
        peer.pass(30, 1, 2);
        assertThat(request).isNotNull();
        assertThat(peer.settled).hasSize(1);
        peer.round(10);
        assertThat(peer.peer.hasLeft()).isTrue();
    }
}
