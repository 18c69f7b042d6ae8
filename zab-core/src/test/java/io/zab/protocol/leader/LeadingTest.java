package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.CLUSTER_ID;
import static io.zab.protocol.OnePeer.batch;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.Configuration;
import io.zab.message.ConfigurationEntry;
import io.zab.message.FormationId;
import io.zab.message.Message;
import io.zab.message.PeerEntry;
import io.zab.message.PeerState;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.ReadResult;
import io.zab.message.RecordKind;
import io.zab.message.Recovered;
import io.zab.message.RequestBlock;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import io.zab.message.SyncPlan;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.history.HistoryTest;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LeadingTest {
    /** The peer's log ends at 1:5, and it has accepted epoch 1 from peer 3. */
    private final OnePeer peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"));

    private static Message.AckEpoch ackEpoch(int session, long epoch, String... ends) {
        return new Message.AckEpoch(session, epoch, range(ends), Place.NONE);
    }

    private static Message.Ack ack(int session, long epoch, String zxid) {
        return new Message.Ack(session, epoch, Zxid.parse(zxid));
    }

    private static RequestBlock block(int peer, long incarnation, long sequence, String text) {
        return new RequestBlock.Builder(64)
                .add(RecordKind.TRANSACTION, 0, peer, incarnation, sequence, OnePeer.bytes(text))
                .build();
    }

    /** The log of {@link #peer}. */
    static ReadResult log() {
        return new ReadResult.Batches(List.of(
                HistoryTest.forming("0:0", "1:0", 3),
                HistoryTest.seal("1:0", "1:1", "1:0"),
                batch("1:1", "1:2", "a", "b", "c", "d")));
    }

    // ---- discovery

    @Test
    void choosesEpochAboveAllAcceptedOnceQuorumJoins() {
        peer.linkUp(1).linkUp(2).peer.declareCandidate();
        peer.round(1);
        assertThat(peer.ops).isEmpty();
        peer.receive(2, new Message.FollowerInfo(2, promise(7, 1), CLUSTER_ID));
        assertThat(peer.ops).containsExactly(new StoreOp.SavePromise(promise(8, 3)));
    }

    @Test
    void offersEpochOnlyOnceOwnAcceptanceIsDurable() {
        peer.linkUp(1).linkUp(2).peer.declareCandidate();
        peer.round(1).receive(2, new Message.FollowerInfo(2, Promise.NONE, CLUSTER_ID));
        assertThat(peer.sent(Message.NewEpoch.class)).isEmpty();
        peer.durable();
        assertThat(peer.sentTo(2, Message.NewEpoch.class)).containsExactly(new Message.NewEpoch(2, 2));
        peer.receive(1, new Message.FollowerInfo(1, Promise.NONE, CLUSTER_ID));
        assertThat(peer.sentTo(1, Message.NewEpoch.class)).containsExactly(new Message.NewEpoch(1, 2));
    }

    @Test
    void learnerNeitherRaisesEpochNorCompletesQuorum() {
        peer.linkUp(1, OnePeer.storage(11)).peer.declareCandidate();
        peer.round(1).receive(1, new Message.FollowerInfo(1, promise(9, 2), CLUSTER_ID));
        assertThat(peer.ops).isEmpty();
        peer.linkUp(2).receive(2, new Message.FollowerInfo(2, Promise.NONE, CLUSTER_ID));
        assertThat(peer.ops).containsExactly(new StoreOp.SavePromise(promise(2, 3)));
    }

    /** No valid log looks like this, and an epoch above it could be out of reach for all other peers. */
    @Test
    void rejectsFollowerWithLogBeyondItsAcceptedEpoch() {
        peer.linkUp(1).linkUp(2).peer.declareCandidate();
        peer.round(1).receive(1, OnePeer.info(1, promise(1, 2), "900000:1"));
        assertThat(peer.sentTo(1, Message.Reject.class))
                .singleElement()
                .satisfies(reject ->
                        assertThat(reject.why()).contains("ends at 900000:1", "later than its accepted epoch"));
        peer.receive(2, OnePeer.info(2, promise(1, 2), "1:5"));
        assertThat(peer.ops).containsExactly(new StoreOp.SavePromise(promise(2, 3)));
    }

    @Test
    void fixesHistoryOnceQuorumAcceptsEpoch() {
        peer.leading(1, 2);
        assertThat(peer.ops).hasSize(1);
        peer.receive(1, ackEpoch(1, 2, "1:4"));
        assertThat(peer.ops).last().hasToString("Append[batch=[2:0]]");
        assertThat(peer.sentTo(1, Message.Sync.class))
                .containsExactly(new Message.Sync(1, 2, new SyncPlan.Diff(Zxid.of(1, 4)), null));
    }

    @Test
    void adoptsNewerHistoryAndFixesItOnceDurable() {
        peer.leading(1, 2).receive(1, ackEpoch(1, 2, "1:6"));
        assertThat(peer.only(Message.Pull.class).range().last()).isEqualTo(Zxid.of(1, 5));
        assertThat(peer.ops).hasSize(1);
        peer.receive(1, new Message.Sync(1, 2, new SyncPlan.Diff(Zxid.of(1, 5)), null));
        peer.receive(1, new Message.Records(1, 2, batch("1:5", "1:6", "x"), Zxid.NONE, 0));
        assertThat(peer.ops).last().hasToString("Append[batch=[1:6]]");
        peer.durable();
        assertThat(peer.ops).last().hasToString("Append[batch=[2:0]]");
    }

    @Test
    void neverAdoptsFromLearner() {
        peer.linkUp(1, OnePeer.storage(11)).linkUp(2).peer.declareCandidate();
        peer.round(1);
        peer.receive(1, new Message.FollowerInfo(1, Promise.NONE, CLUSTER_ID));
        peer.receive(2, new Message.FollowerInfo(2, Promise.NONE, CLUSTER_ID)).durable();
        peer.receive(1, ackEpoch(1, 2, "1:9"));
        peer.receive(2, ackEpoch(2, 2, "1:5"));
        assertThat(peer.sent(Message.Pull.class)).isEmpty();
        assertThat(peer.ops).last().hasToString("Append[batch=[2:0]]");
    }

    @Test
    void adoptionMayUseSnapshot() {
        peer.leading(1, 2).receive(1, ackEpoch(1, 2, "1:6"));
        peer.receive(1, new Message.Sync(1, 2, new SyncPlan.Snap(), HistoryTest.header("1:6", 3)));
        peer.receive(1, new Message.SnapshotChunk(1, 2, Zxid.of(1, 6), 0, OnePeer.bytes("s"), true));
        assertThat(peer.marks).contains(Mark.ADOPTED_SNAP);
    }

    /** The adoption belongs to the replaced session, so no more records will arrive. */
    @Test
    void stepsDownWhenAdoptionSourceOpensNewSession() {
        peer.leading(1, 2).receive(1, ackEpoch(1, 2, "1:6"));
        peer.receive(1, OnePeer.info(77, promise(2, 3), "1:6"));
        assertThat(peer.reasons).last().isEqualTo(Reason.FOLLOWER_AHEAD);
        assertThat(peer.marks).contains(Mark.ADOPTION_SOURCE_LEFT);
    }

    @Test
    void aProspectiveLeaderGivesWayToAnEstablishedOne() {
        peer.leading(1);
        peer.linkUp(2).receive(2, peer.notify(2, PeerState.LEADING_ESTABLISHED, "1:5", null, 2, 9));
        assertThat(peer.reasons).last().isEqualTo(Reason.HIGHER_EPOCH_PROMISED);
    }

    /** The leader was paused, and its followers have joined another one. */
    @Test
    void anEstablishedLeaderGivesWayToOneOfALaterEpoch() {
        peer.established(range("1:5"), 1, 2);
        peer.receive(2, peer.notify(2, PeerState.LEADING_ESTABLISHED, "3:0", null, 2, 3));
        assertThat(peer.reasons).last().isEqualTo(Reason.HIGHER_EPOCH_PROMISED);
        assertThat(peer.marks).contains(Mark.DEPOSED);
    }

    @Test
    void ignoresLeaderOfEarlierEpoch() {
        peer.leading(1);
        peer.linkUp(2).receive(2, peer.notify(2, PeerState.LEADING_ESTABLISHED, "1:5", null, 2, 1));
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        peer.linkDown(2).linkDown(1);
        OnePeer other = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"));
        other.established(range("1:5"), 1, 2);
        other.receive(2, other.notify(2, PeerState.LEADING_ESTABLISHED, "1:5", null, 2, 1));
        assertThat(other.role()).isEqualTo(Role.LEADING);
    }

    @Test
    void stepsDownAtOnceWhenRemainingPeersAreNoQuorum() {
        peer.leading(1).linkDown(1);
        assertThat(peer.reasons).last().isEqualTo(Reason.VOTERS_LEFT);
        assertThat(peer.marks).contains(Mark.VOTERS_LEFT);
    }

    @Test
    void stepsDownWhenNoQuorumAcceptsInTime() {
        peer.withEmptyReads().leading(1, 2).pass(1200, 1, 2);
        assertThat(peer.reasons).contains(Reason.DISCOVERY_TIMEOUT);
        assertThat(peer.marks).contains(Mark.DISCOVERY_TIMED_OUT);
    }

    @Test
    void stepsDownWhenDiskReadStalls() {
        peer.leading(1, 2).durable();
        assertThat(peer.reads).isNotEmpty();
        peer.pass(1200, 1, 2);
        assertThat(peer.reasons).last().isEqualTo(Reason.DISK_STALLED);
        peer.pass(3000, 1, 2);
        assertThat(peer.sent(Message.Notify.class)).last().matches(sent -> !sent.candidate());
        assertThat(peer.marks).contains(Mark.STEPPED_DOWN_FOR_ITS_DISK);
    }

    // ---- synchronisation

    @Test
    void isEstablishedOnceAQuorumHoldsTheEpochRecordDurablyEvenWithoutItsOwnDisk() {
        peer.leading(1, 2).receive(1, ackEpoch(1, 2, "1:5")).receive(2, ackEpoch(2, 2, "1:5"));
        peer.receive(1, ack(1, 2, "2:0"));
        assertThat(peer.peer.status().established()).isFalse();
        peer.receive(2, ack(2, 2, "2:0"));
        assertThat(peer.peer.status().established()).isTrue();
        assertThat(peer.peer.status().durable()).isEqualTo(Zxid.of(1, 5));
        assertThat(peer.peer.status().committed()).isEqualTo(Zxid.of(2, 0));
    }

    /** Raft's figure 8: a record of an older epoch is committed only together with the epoch record. */
    @Test
    void doesNotCommitRecordsOfAnOlderEpochByCounting() {
        peer.leading(1, 2)
                .receive(1, ackEpoch(1, 2, "1:5"))
                .receive(2, ackEpoch(2, 2, "1:5"))
                .durable();
        peer.receive(1, ack(1, 2, "1:5")).receive(2, ack(2, 2, "1:5")).round(1);
        assertThat(peer.peer.status().committed())
                .as("only the commit proven by the seal")
                .isEqualTo(Zxid.of(1, 0));
    }

    @Test
    void servesLearnerButDoesNotCountItsAcks() {
        peer.linkUp(1, OnePeer.storage(11)).linkUp(2).peer.declareCandidate();
        peer.round(1);
        peer.receive(1, new Message.FollowerInfo(1, Promise.NONE, CLUSTER_ID));
        peer.receive(2, new Message.FollowerInfo(2, Promise.NONE, CLUSTER_ID)).durable();
        peer.receive(1, ackEpoch(1, 2)).receive(2, ackEpoch(2, 2, "1:5"));
        peer.receive(1, ack(1, 2, "2:0")).durable();
        assertThat(peer.peer.status().established())
                .as("the leader and a learner are not a quorum")
                .isFalse();
        peer.receive(2, ack(2, 2, "2:0"));
        assertThat(peer.peer.status().established()).isTrue();
        assertThat(peer.sentTo(1, Message.UpToDate.class)).hasSize(1);
    }

    @Test
    void rejectsAckOfUnsentRecord() {
        peer.established(range("1:5"), 1, 2).receive(1, ack(1, 2, "2:7"));
        assertThat(peer.sentTo(1, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.PROTOCOL_VIOLATION);
        assertThat(peer.peer.status().committed()).isEqualTo(Zxid.of(2, 0));
    }

    @Test
    void rejectsFollowerWithConflictingHistory() {
        peer.established(range("1:5"), 1);
        peer.linkUp(2).receive(2, new Message.FollowerInfo(2, Promise.NONE, CLUSTER_ID));
        peer.receive(2, new Message.AckEpoch(2, 2, range("1:9"), new Place(Zxid.of(1, 9), 0)));
        assertThat(peer.sentTo(2, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.FOREIGN_HISTORY);
        assertThat(peer.sentTo(2, Message.Sync.class)).isEmpty();
    }

    /**
     * An empty leader can adopt only one of two clusters' histories. The other has the same zxids with other contents.
     */
    @Test
    void rejectsFollowerOfAnotherClusterAfterAdoption() {
        OnePeer unconfigured = new OnePeer(3, 3, Recovered.empty(OnePeer.storage(3)));
        unconfigured.linkUp(1).linkUp(2).peer.declareCandidate();
        unconfigured.round(1);
        unconfigured.receive(1, new Message.FollowerInfo(1, promise(1, 1), CLUSTER_ID));
        unconfigured
                .receive(2, new Message.FollowerInfo(2, promise(1, 2), new FormationId(new UUID(6, 6))))
                .durable();
        unconfigured.receive(1, ackEpoch(1, 2, "1:0")).receive(2, ackEpoch(2, 2));
        unconfigured.receive(1, new Message.Sync(1, 2, new SyncPlan.Diff(Zxid.NONE), null));
        unconfigured
                .receive(1, new Message.Records(1, 2, HistoryTest.forming("0:0", "1:0", 3), Zxid.NONE, 0))
                .durable();
        assertThat(unconfigured.sentTo(2, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.FOREIGN_HISTORY);
        assertThat(unconfigured.sentTo(2, Message.Sync.class)).isEmpty();
    }

    @Test
    void rejectsFollowerOfAnotherClusterWithReason() {
        peer.established(range("1:5"), 1);
        peer.linkUp(2).receive(2, new Message.FollowerInfo(2, Promise.NONE, new FormationId(new UUID(6, 6))));
        assertThat(peer.only(Message.Reject.class).reason()).isEqualTo(Message.Rejection.FOREIGN_HISTORY);
        assertThat(peer.only(Message.Reject.class).why()).contains("cluster id");
    }

    @Test
    void yieldsToHigherAcceptedEpochAtMostThreeTimes() {
        for (int i = 0; i < 3; i++) {
            assertThat(yields()).isTrue();
        }
        assertThat(yields()).isFalse();
        assertThat(peer.only(Message.Reject.class).reason()).isEqualTo(Message.Rejection.EPOCH_TOO_OLD);
    }

    /** A healthy voter can exceed the limit by being elected repeatedly, and must not stay locked out for long. */
    @Test
    void yieldsAgainAfterThirtyFollowerTimeouts() {
        // Regression, found by the simulator: a voter that had been made leader four times stayed locked out for too
        // long.
        for (int i = 0; i < 4; i++) {
            yields();
        }
        peer.pass(30_000, 1, 2);

        assertThat(yields()).isTrue();
    }

    /** Otherwise the learner would receive nothing until the next failover. */
    @Test
    void yieldsToLearnersHigherAcceptedEpoch() {
        // Regression, found by the simulator: a learner with a higher accepted epoch was rejected until the next
        // failover.
        assertThat(yields(OnePeer.storage(22))).isTrue();
    }

    private boolean yields() {
        return yields(OnePeer.storage(2));
    }

    /** Leads with peer 1 and returns whether it yields when peer 2 joins with a higher accepted epoch. */
    private boolean yields(StorageId directory) {
        peer.reasons.clear();
        peer.sent.clear();
        peer.leading(1);
        long epoch = peer.peer.status().epoch();
        peer.receive(1, ackEpoch(1, epoch, "1:5")).durable();
        peer.receive(1, ack(1, epoch, "1:5"));
        peer.linkUp(2, directory).receive(2, new Message.FollowerInfo(2, promise(epoch + 1, 2), CLUSTER_ID));
        boolean yields = peer.role() != Role.LEADING;
        if (yields) {
            assertThat(peer.reasons).last().isEqualTo(Reason.HIGHER_EPOCH_PROMISED);
            peer.durable().round(1);
        }
        return yields;
    }

    // ---- broadcast

    @Test
    void resendBarrierIsLogEndNotCommitPoint() {
        peer.established(range("1:5"), 1);
        peer.durable().round(1);
        peer.answer(log()).appliedUpTo("2:0", null).round(1); // Its registration record is appended but uncommitted.
        assertThat(peer.peer.status().last()).isEqualTo(Zxid.of(2, 1));
        peer.linkUp(2)
                .receive(2, new Message.FollowerInfo(2, Promise.NONE, CLUSTER_ID))
                .durable();
        peer.receive(2, ackEpoch(2, 2, "1:5")).receive(2, ack(2, 2, "2:0"));
        assertThat(peer.sentTo(2, Message.UpToDate.class)).singleElement().satisfies(upToDate -> {
            assertThat(upToDate.commit()).isEqualTo(Zxid.of(2, 0));
            assertThat(upToDate.gate()).isEqualTo(Zxid.of(2, 1));
        });
        assertThat(peer.marks).contains(Mark.PROMISED_LATE);
    }

    @Test
    void sendsUpToDateToFollowerThatHasAllRecords() {
        peer.established(range("1:5"), 1, 2).linkDown(2);
        peer.sent.clear();
        peer.linkUp(2).receive(2, OnePeer.info(22, promise(2, 3), "2:0")).durable();
        peer.receive(2, ackEpoch(22, 2, "1:5", "2:0")).receive(2, ack(22, 2, "2:0"));
        assertThat(peer.sentTo(2, Message.UpToDate.class)).hasSize(1);
    }

    @Test
    void aForwardOfAnotherPeersRequestsEndsTheSession() {
        peer.established(range("1:5"), 1, 2);
        peer.receive(1, new Message.Forward(1, 2, block(2, 9, 1, "forged"))).round(1);
        assertThat(peer.sentTo(1, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.PROTOCOL_VIOLATION);
        assertThat(peer.peer.status().last()).isEqualTo(Zxid.of(2, 0));
    }

    @Test
    void leaderProposesAForwardedRequestOfAnyMount() {
        peer.established(range("1:5"), 1, 2);
        RequestBlock foreign = new RequestBlock.Builder(64)
                .add(RecordKind.TRANSACTION, 7, 1, 9, 1, OnePeer.bytes("x"))
                .build();
        peer.receive(1, new Message.Forward(1, 2, foreign)).round(1);
        assertThat(peer.sentTo(1, Message.Reject.class)).isEmpty();
        assertThat(peer.peer.status().last()).isEqualTo(Zxid.of(2, 1));
    }

    @Test
    void exceedingCreditEndsSession() {
        peer.established(range("1:5"), 1, 2);
        String mebibyte = "x".repeat(1 << 20);
        for (int i = 1; i <= 9; i++) {
            peer.receive(1, new Message.Forward(1, 2, block(1, 9, i, mebibyte)));
        }
        assertThat(peer.sentTo(1, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.PROTOCOL_VIOLATION);
    }

    @Test
    void dropsUnbatchedRequestsWithTheirSession() {
        peer.established(range("1:5"), 1, 2);
        peer.receive(1, new Message.Forward(1, 2, block(1, 9, 1, "a")));
        peer.receive(1, OnePeer.info(11, promise(2, 3), "2:0")).round(1);
        assertThat(peer.peer.status().last()).isEqualTo(Zxid.of(2, 0));
    }

    @Test
    void ignoresHeartbeatRepliesOfEarlierSession() {
        peer.established(range("1:5"), 1, 2);
        for (int i = 0; i < 120; i++) {
            peer.receive(1, new Message.HeartbeatAck(99, 2, i, 0))
                    .receive(2, new Message.HeartbeatAck(2, 1, i, 0))
                    .round(10);
        }
        assertThat(peer.reasons).last().isEqualTo(Reason.QUORUM_LOST);
        assertThat(peer.marks).contains(Mark.QUORUM_LOST);
    }

    /** An election would not help: no other peer can lead without this leader's followers. */
    @Test
    void aFollowerThatComesBackWithinTheLeaderTimeoutCostsNoElection() {
        peer.withEmptyReads().established(range("1:5"), 1);
        peer.linkDown(1).round(50);
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        peer.linkUp(1).receive(1, OnePeer.info(11, promise(2, 3), "2:0")).durable();
        for (int i = 0; i < 120; i++) {
            peer.receive(1, new Message.HeartbeatAck(11, 2, i, 0)).round(10);
        }
        assertThat(peer.role()).isEqualTo(Role.LEADING);
        peer.linkDown(1).pass(950);
        assertThat(peer.reasons).last().isEqualTo(Reason.QUORUM_LOST);
    }

    // ---- bootstrap

    private static OnePeer forming() {
        OnePeer unconfigured = new OnePeer(3, 3, Recovered.empty(OnePeer.storage(3)));
        unconfigured.linkUp(1).linkUp(2).peer.declareCandidate();
        unconfigured.round(1);
        unconfigured.receive(1, new Message.FollowerInfo(1, Promise.NONE, null));
        unconfigured.receive(2, new Message.FollowerInfo(2, Promise.NONE, null)).durable();
        return unconfigured.receive(1, ackEpoch(1, 1)).receive(2, ackEpoch(2, 1));
    }

    @Test
    void bootstrapWaitsForAllVoters() {
        OnePeer unconfigured = new OnePeer(3, 3, Recovered.empty(OnePeer.storage(3)));
        unconfigured.linkUp(1).linkUp(2).peer.declareCandidate();
        unconfigured
                .round(1)
                .receive(1, new Message.FollowerInfo(1, Promise.NONE, null))
                .durable();
        assertThat(unconfigured.ops).isEmpty();
    }

    @Test
    void bootstrapRecordRegistersAllDirectories() {
        OnePeer unconfigured = forming();
        StoreOp.Append append = (StoreOp.Append) unconfigured.ops.get(unconfigured.ops.size() - 1);
        Configuration configuration = Configuration.decode(append.batch().firstPayload());
        assertThat(configuration.voters())
                .containsEntry(PeerId.of(1), OnePeer.storage(1))
                .containsEntry(PeerId.of(2), OnePeer.storage(2))
                .containsEntry(PeerId.of(3), OnePeer.storage(3));
    }

    @Test
    void sealsAfterAllVotersAcknowledgeAndBeforeAnyRequest() {
        OnePeer unconfigured = forming();
        unconfigured.propose("too early");
        unconfigured.receive(1, ack(1, 1, "1:0")).durable().round(1);
        assertThat(unconfigured.peer.status().established()).isFalse();
        assertThat(unconfigured.peer.status().bootstrapped()).isFalse();
        unconfigured.receive(2, ack(2, 1, "1:0"));
        assertThat(unconfigured.peer.status().established()).isTrue();
        StoreOp.Append append = (StoreOp.Append) unconfigured.ops.get(unconfigured.ops.size() - 1);
        assertThat(append.batch().kind()).isEqualTo(RecordKind.SEAL);
        assertThat(append.batch().firstPayload().getLong())
                .isEqualTo(Zxid.of(1, 0).value());
        assertThat(unconfigured.peer.status().committed()).isEqualTo(Zxid.of(1, 0));
        unconfigured.receive(1, ack(1, 1, "1:1")).durable();
        assertThat(unconfigured.peer.status().committed())
                .as("a majority holds the seal")
                .isEqualTo(Zxid.of(1, 1));
    }

    @Test
    void refusesToResumeBootstrapWhenMostDirectoriesWereReplaced() {
        OnePeer left = leftForming(1, 22, 33);
        assertThat(left.reasons).last().isEqualTo(Reason.FORMING_REFUSED);
        assertThat(left.peer.status().notReadyReason())
                .contains("If the cluster has served", "restore intact directories");
    }

    /** This peer was down while the others sealed and served, and is restarted with a different peer list. */
    @Test
    void refusesToResumeBootstrapWhenPeerListOmitsMostVoters() {
        OnePeer alone = begunWith(1, 1, 2, 3);
        alone.round(1).durable().round(1);
        assertThat(alone.reasons).last().isEqualTo(Reason.FORMING_REFUSED);
    }

    @Test
    void resumesBootstrapWithSameIdentityWhenMinorityWasReplaced() {
        OnePeer left = leftForming(1, 2, 33);
        assertThat(left.role()).isEqualTo(Role.LEADING);
        StoreOp.Append append = (StoreOp.Append) left.ops.get(left.ops.size() - 1);
        Configuration configuration = Configuration.decode(append.batch().firstPayload());
        assertThat(configuration.formation()).isEqualTo(CLUSTER_ID);
        assertThat(configuration.voters()).containsEntry(PeerId.of(3), OnePeer.storage(3));
    }

    /** Peer 1 leads, with the record of an earlier bootstrap attempt that registers these directories. */
    private static OnePeer leftForming(int first, int second, int third) {
        OnePeer left = begunWith(3, first, second, third);
        left.linkUp(2).linkUp(3).peer.declareCandidate();
        left.round(1);
        left.receive(2, new Message.FollowerInfo(2, Promise.NONE, null));
        left.receive(3, new Message.FollowerInfo(3, Promise.NONE, null)).durable();
        return left.receive(2, ackEpoch(2, 2)).receive(3, ackEpoch(3, 2));
    }

    /** A peer configured with {@code size} peers, whose bootstrap record registers three. */
    private static OnePeer begunWith(int size, int first, int second, int third) {
        TreeMap<PeerId, StorageId> bound = new TreeMap<>();
        bound.put(PeerId.of(1), OnePeer.storage(first));
        bound.put(PeerId.of(2), OnePeer.storage(second));
        bound.put(PeerId.of(3), OnePeer.storage(third));
        return new OnePeer(
                1,
                size,
                new Recovered(
                        OnePeer.storage(1),
                        promise(1, 1),
                        null,
                        range("1:0"),
                        List.of(new ConfigurationEntry(
                                Zxid.of(1, 0), new Configuration(CLUSTER_ID, bound, 1 << 20), null))));
    }

    @Test
    void proposesRegistrationOnceAndUsesItsZxidAsIncarnation() {
        peer.established(range("1:5"), 1, 2).durable();
        peer.receive(1, ack(1, 2, "2:0")).round(1);
        peer.answer(log()).appliedUpTo("2:0", null).round(1).round(1);
        StoreOp.Append append = (StoreOp.Append) peer.ops.get(peer.ops.size() - 1);
        assertThat(append.batch().kind()).isEqualTo(RecordKind.BIRTH);
        assertThat(peer.ops).filteredOn(StoreOp.Append.class::isInstance).hasSize(2);
        peer.propose("a");
        peer.receive(1, ack(1, 2, "2:1")).durable().round(1);
        BootId boot = OnePeer.boot(3);
        peer.appliedUpTo("2:1", new PeerEntry(PeerId.of(3), Zxid.of(2, 1), boot, 0))
                .round(1);
        assertThat(peer.numbered).containsExactly("a=2:1/1");
    }
}
