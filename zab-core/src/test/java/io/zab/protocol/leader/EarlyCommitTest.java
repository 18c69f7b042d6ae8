package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.batch;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Place;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.message.SyncPlan;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.ReadRequest;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests rules E1 to E6. Peer 3 leads epoch 2. */
class EarlyCommitTest {
    private static final long EPOCH = 2;
    private static final Zxid START = Zxid.of(EPOCH, 0);
    private static final Zxid FIRST = Zxid.of(EPOCH, 1);

    private OnePeer peer;
    private long session;

    private void lead(int size, int... followers) {
        peer = new OnePeer(3, size, formed(3, size, promise(1, 3), "1:5")).withEmptyReads();
        peer.established(range("1:5"), followers);
    }

    private OnePeer propose() {
        RequestBlock.Builder block = new RequestBlock.Builder(64);
        block.add(RecordKind.TRANSACTION, 0, 1, 1, 1, ByteBuffer.allocate(1));
        return peer.receive(1, new Message.Forward(1, EPOCH, block.build())).round(0);
    }

    /** Starts a read at a leader that has stored a record which no follower has acknowledged. */
    private void readBesideAWrite() {
        lead(3, 1, 2);
        propose().durable().receive(1, new Message.ReadIndex(1, EPOCH, 1)).round(0);
    }

    private OnePeer answerHeartbeat(int from) {
        List<Message.Heartbeat> sent = peer.sent(Message.Heartbeat.class);
        return peer.receive(
                from,
                new Message.HeartbeatAck(from, EPOCH, sent.get(sent.size() - 1).sequence(), 0));
    }

    private List<Zxid> readPoints() {
        return peer.round(0).sent(Message.ReadIndexReply.class).stream()
                .map(Message.ReadIndexReply::point)
                .toList();
    }

    /** Makes peer 1 a follower that has appended one record, but not stored it. */
    private void follow() {
        peer = new OnePeer(1, 3, formed(1, 3, promise(EPOCH, 3), "1:5", "2:0"));
        session = peer.followingIn(3, EPOCH);
        peer.receive(3, new Message.Sync(session, EPOCH, new SyncPlan.Diff(START), null))
                .receive(3, new Message.UpToDate(session, EPOCH, START, START, 0))
                .receive(3, new Message.Records(session, EPOCH, batch("2:0", "2:1", "a"), START, 0));
    }

    @Test
    void leaderAcknowledgesOnceForEachFsyncWhatIsDurable() {
        lead(3, 1, 2);
        propose();
        long second = propose().asked();
        propose();
        assertThat(peer.sent(Message.Ack.class)).isEmpty();

        peer.durableThrough(second);

        assertThat(peer.sent(Message.Ack.class))
                .containsExactly(
                        new Message.Ack(1, EPOCH, Zxid.of(EPOCH, 2)), new Message.Ack(2, EPOCH, Zxid.of(EPOCH, 2)));
    }

    @Test
    void leaderOfFourVotersAllowsNoEarlyCommit() {
        lead(4, 1, 2, 4);

        assertThat(propose().durable().sent(Message.Ack.class)).isEmpty();
    }

    @Test
    void leaderAllowsNoEarlyCommitWhileAVoterIsSilent() {
        lead(3, 1, 2);
        peer.pass(600, 1);

        assertThat(propose().durable().sent(Message.Ack.class)).isEmpty();
    }

    @Test
    void readNeedsNoStalledDiskAfterTheOtherFollowerHasDied() {
        lead(3, 1, 2);
        peer.receive(1, new Message.HeartbeatAck(1, EPOCH, 0, 2_000_000_000));
        propose()
                .durable()
                .linkDown(2)
                .receive(1, new Message.ReadIndex(1, EPOCH, 1))
                .round(0);

        assertThat(readPoints()).containsExactly(START);
    }

    @Test
    void requestOfAFollowerThatIsAQuorumWithTheLeaderNeedsNoHeartbeat() {
        lead(3, 1, 2);
        peer.sent.clear();
        ReadRequest own = peer.barrier("own");
        peer.round(0).receive(1, new Message.ReadIndex(1, EPOCH, 1));

        assertThat(readPoints()).containsExactly(START);
        assertThat(peer.marks).contains(Mark.READ_CONFIRMED_BY_ITS_REQUEST);
        assertThat(peer.barriers)
                .as("the request confirms no read of another peer")
                .isEmpty();
        answerHeartbeat(2).round(0);
        assertThat(peer.barriers).containsExactly(own + " reached 2:0");
        assertThat(readPoints()).hasSize(1);
    }

    @Test
    void requestWithoutAHeartbeatWaitsForAllThatTheLeaderHasAcknowledged() {
        readBesideAWrite();
        assertThat(readPoints()).isEmpty();

        peer.receive(2, new Message.Ack(2, EPOCH, FIRST));

        assertThat(readPoints()).containsExactly(FIRST);
    }

    @Test
    void overlappingRequestsEachWaitForTheirOwnPoint() {
        readBesideAWrite();
        Zxid second = Zxid.of(EPOCH, 2);
        propose().durable().receive(1, new Message.ReadIndex(1, EPOCH, 2)).round(0);

        peer.receive(2, new Message.Ack(2, EPOCH, FIRST)).round(0);
        assertThat(peer.sent(Message.ReadIndexReply.class))
                .containsExactly(new Message.ReadIndexReply(1, EPOCH, 1, FIRST));
        peer.receive(2, new Message.Ack(2, EPOCH, second));
        assertThat(readPoints()).containsExactly(FIRST, second);
    }

    @Test
    void requestAmongFourVotersNeedsARound() {
        lead(4, 1, 2, 4);
        assertRequestIsNotAnsweredAtOnce(1);
    }

    @Test
    void requestOfALearnerNeedsARound() {
        lead(3, 1);
        joinAsLearner();
        peer.receive(2, new Message.Ack(2, EPOCH, START));
        assertRequestIsNotAnsweredAtOnce(2);
    }

    @Test
    void requestNeedsARoundWhileAConfigurationIsUncommitted() {
        lead(3, 1);
        joinAsLearner();
        peer.receive(2, new Message.Ack(2, EPOCH, START)).round(0);
        assertRequestIsNotAnsweredAtOnce(1);
    }

    @Test
    void requestNeedsARoundIfAConfigurationIsAppendedBeforeItsReply() {
        lead(3, 1);
        propose().durable().receive(1, new Message.ReadIndex(1, EPOCH, 1)).round(0);
        joinAsLearner();
        peer.receive(2, new Message.Ack(2, EPOCH, START)).round(0);

        peer.receive(1, new Message.Ack(1, EPOCH, FIRST));

        assertThat(peer.peer.status().committed()).isEqualTo(FIRST);
        assertThat(readPoints()).isEmpty();
        answerHeartbeat(1);
        assertThat(readPoints()).containsExactly(FIRST);
    }

    @Test
    void requestOfALearnerNeedsARoundAlthoughItIsPromotedBeforeTheReply() {
        lead(3, 1);
        joinAsLearner();
        peer.receive(2, new Message.Ack(2, EPOCH, START)).round(0).durable();

        peer.receive(2, new Message.ReadIndex(2, EPOCH, 1)).receive(1, new Message.Ack(1, EPOCH, FIRST));

        assertThat(peer.peer.status().peers()).allMatch(other -> other.voter());
        assertThat(readPoints()).isEmpty();
    }

    private void assertRequestIsNotAnsweredAtOnce(int from) {
        peer.receive(from, new Message.ReadIndex(from, EPOCH, 1));
        assertThat(readPoints()).isEmpty();
        assertThat(peer.dropped).isEmpty();
    }

    @Test
    void leaderAllowsNoEarlyCommitUntilAnOverdueVoterHasAcknowledged() {
        lead(3, 1, 2);
        propose().durable().receive(1, new Message.Ack(1, EPOCH, FIRST)).pass(600);
        answerHeartbeat(2).sent.clear();
        assertThat(propose().durable().sent(Message.Ack.class)).isEmpty();

        peer.receive(2, new Message.Ack(2, EPOCH, FIRST));

        assertThat(propose().durable().sent(Message.Ack.class)).hasSize(2);
    }

    @Test
    void leaderAllowsNoEarlyCommitWhileAVoterHasNotBeenSentAllCommittedRecords() {
        PeerSettings.Limits windowOfOneBatch =
                new PeerSettings.Limits(1000, 9000, 1, 9000, 9000, 9000, 9000, 100, 10, 1000);
        peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"), windowOfOneBatch).withEmptyReads();
        peer.established(range("1:5"), 1, 2);
        for (int counter = 1; counter <= 2; counter++) {
            propose()
                    .durable()
                    .receive(1, new Message.Ack(1, EPOCH, Zxid.of(EPOCH, counter)))
                    .round(0);
        }
        peer.sent.clear();

        assertThat(propose().durable().sent(Message.Ack.class)).isEmpty();
        assertThat(peer.peer.status().durable()).isEqualTo(Zxid.of(EPOCH, 3));
    }

    private void joinAsLearner() {
        peer.linkUp(2, OnePeer.storage(22))
                .receive(2, OnePeer.info(2, promise(1, 3), "1:5"))
                .receive(2, new Message.AckEpoch(2, EPOCH, range("1:5"), Place.NONE));
    }

    @Test
    void leaderAllowsALearnerNoEarlyCommit() {
        lead(3, 1);
        joinAsLearner();

        propose().receive(2, new Message.Ack(2, EPOCH, START)).durable();

        assertThat(peer.sent(Message.Ack.class)).containsExactly(new Message.Ack(1, EPOCH, FIRST));
    }

    @Test
    void leaderAllowsNoEarlyCommitWhileAConfigurationIsUncommitted() {
        lead(3, 1);
        joinAsLearner();

        peer.receive(2, new Message.Ack(2, EPOCH, START)).round(0).durable();

        assertThat(peer.peer.status().last()).isEqualTo(FIRST);
        assertThat(peer.sent(Message.Ack.class)).isEmpty();
    }

    @Test
    void followerCommitsOnlyAfterItsOwnFsync() {
        follow();

        assertThat(peer.receive(3, new Message.Ack(session, EPOCH, FIRST))
                        .peer
                        .status()
                        .committed())
                .isEqualTo(START);
        assertThat(peer.durable().peer.status().committed()).isEqualTo(FIRST);
    }

    @Test
    void followerCommitsOnlyAfterTheLeadersFsync() {
        follow();

        assertThat(peer.durable().peer.status().committed()).isEqualTo(START);
        assertThat(peer.receive(3, new Message.Ack(session, EPOCH, FIRST))
                        .peer
                        .status()
                        .committed())
                .isEqualTo(FIRST);
    }

    @Test
    void followerReportsAnEarlyCommitBeforeItAnswersAHeartbeat() {
        follow();
        peer.durable().receive(3, new Message.Ack(session, EPOCH, FIRST)).sent.clear();

        peer.receive(3, new Message.Heartbeat(session, EPOCH, 7, START, 0, 0));
        peer.receive(3, new Message.Heartbeat(session, EPOCH, 8, FIRST, 0, 0));

        assertThat(peer.sent(Message.class))
                .containsExactly(
                        new Message.ReadIndexReply(session, EPOCH, 7, FIRST),
                        new Message.HeartbeatAck(session, EPOCH, 7, 0),
                        new Message.HeartbeatAck(session, EPOCH, 8, 0));
    }

    @Test
    void followerDetectsThatItsLeaderLostAnAcknowledgedRecord() {
        follow();
        peer.durable().receive(3, new Message.Ack(session, EPOCH, FIRST)).linkDown(3);

        peer.linkUp(3, new Opening(OnePeer.storage(3), OnePeer.boot(33), promise(EPOCH, 3), START));

        assertThat(peer.sentTo(3, Message.Forgotten.class)).hasSize(1);
    }

    @Test
    void readWaitsForNoDiskIfNoFollowerHasCommittedEarly() {
        readBesideAWrite();
        answerHeartbeat(1);
        answerHeartbeat(2);

        assertThat(readPoints()).containsExactly(START);
    }

    @Test
    void readCoversWhatASilentFollowerMayHaveCommitted() {
        readBesideAWrite();

        assertReadWaitsForTheCommit();
    }

    @Test
    void readCoversWhatADisconnectedFollowerMayHaveCommitted() {
        readBesideAWrite();
        peer.linkDown(2);

        assertReadWaitsForTheCommit();
    }

    @Test
    void readCoversAReportedEarlyCommit() {
        readBesideAWrite();
        peer.receive(2, new Message.ReadIndexReply(2, EPOCH, 1, FIRST));
        answerHeartbeat(2);

        assertReadWaitsForTheCommit();
    }

    private void assertReadWaitsForTheCommit() {
        answerHeartbeat(1);
        assertThat(readPoints()).isEmpty();
        peer.receive(1, new Message.Ack(1, EPOCH, FIRST));
        assertThat(readPoints()).containsExactly(FIRST);
    }

    @Test
    void earlyCommitOfAReturningFollowerFreesTheLeadersWindow() {
        PeerSettings.Limits oneBatchInFlight =
                new PeerSettings.Limits(1000, 9000, 9000, 9000, 9000, 1, 9000, 100, 10, 1000);
        peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"), oneBatchInFlight).withEmptyReads();
        peer.established(range("1:5"), 1, 2);
        propose().durable();
        assertThat(propose().peer.status().last()).isEqualTo(FIRST);
        Place first = new Place(FIRST, OnePeer.boot(3).leadership());
        HistoryRange log = new HistoryRange(Zxid.NONE, range("1:5").ends().extendedTo(FIRST, first.leadership()));

        peer.linkDown(2)
                .linkUp(2)
                .receive(2, OnePeer.info(9, promise(EPOCH, 3), "2:1"))
                .receive(2, new Message.AckEpoch(9, EPOCH, log, first))
                .receive(2, new Message.Ack(9, EPOCH, FIRST))
                .round(0);

        assertThat(peer.peer.status().last()).isEqualTo(Zxid.of(EPOCH, 2));
    }
}
