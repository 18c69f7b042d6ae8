package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.CLUSTER_ID;
import static io.zab.protocol.OnePeer.batch;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static io.zab.protocol.TestChange.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.EpochEnds;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.Opening;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.Recovered;
import io.zab.message.Sighting;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.history.HistoryTest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule O4: what observers may cost a leader whose log runs from 1:4 to 2:0. The tests answer its disk reads. */
class ObserverLoadTest {
    private static final SnapshotHeader HEADER = HistoryTest.header("1:6", 3);
    private static final PeerSettings.Limits LIMITS =
            new PeerSettings.Limits(1000, 1 << 20, 1600, 1 << 20, 1 << 20, 1 << 20, 4000, 100, 10, 1_000_000);

    private final OnePeer leader = new OnePeer(
            3,
            3,
            new Recovered(
                    OnePeer.storage(3),
                    promise(1, 3),
                    HEADER,
                    new HistoryRange(Zxid.of(1, 4), EpochEnds.of(Zxid.of(1, 9), 0)),
                    HEADER.configurations()),
            LIMITS,
            2);

    @BeforeEach
    void establish() {
        leader.peer.restored(HEADER.zxid(), null);
        leader.established(range("1:9"), 1).durable();
        leader.sent.clear();
        leader.reads.clear();
    }

    private void join(int id, String last) {
        leader.linkUp(id);
        synchronise(id, last);
    }

    private void synchronise(int id, String last) {
        leader.receive(id, new Message.FollowerInfo(id, Promise.NONE, CLUSTER_ID))
                .receive(id, new Message.AckEpoch(id, 2, range(last), Place.NONE))
                .round(1);
    }

    /** Answers all pending reads as if from a snapshot of this length. */
    private void answerSnapshotReads(int length) {
        while (!leader.reads.isEmpty()) {
            ReadOp op = leader.reads.firstEntry().getValue();
            leader.answer(
                    op instanceof ReadOp.OpenSnapshot
                            ? new ReadResult.SnapshotOpened(HEADER, length)
                            : op instanceof ReadOp.ReadLog
                                    ? new ReadResult.Batches(List.of(batch("1:6", "1:7", "a", "b", "c")))
                                    : new ReadResult.SnapshotBytes(OnePeer.bytes("x".repeat(100))));
        }
    }

    private List<Integer> sentSnapshots() {
        return leader.sent.stream()
                .filter(sent -> sent.message() instanceof Message.Sync)
                .map(OnePeer.Sent::to)
                .toList();
    }

    @Test
    void observerGetsAnEighthOfWindowAndCredit() {
        join(40, "1:7");
        leader.answer(new ReadResult.Batches(List.of(batch("1:7", "1:8", "x".repeat(200)))));
        assertThat(leader.reads).as("the window is full").isEmpty();
        assertThat(leader.sentTo(40, Message.Records.class)).singleElement().matches(sent -> sent.credit() == 500);
    }

    @Test
    void snapshotChunksForAnObserverFillTheMemoryOfTwoBatches() {
        join(40, "1:2");
        answerSnapshotReads(5000);
        assertThat(leader.sentTo(40, Message.SnapshotChunk.class)).hasSize(20);
    }

    @Test
    void twoObserversReceiveSnapshotsAtOnceAndVotersDoNotWait() {
        List.of(42, 41, 43, 40, 2).forEach(id -> join(id, "1:2"));
        answerSnapshotReads(5000);
        assertThat(sentSnapshots()).containsExactly(42, 41, 2);

        leader.linkDown(41).round(1);
        answerSnapshotReads(5000);
        assertThat(sentSnapshots()).containsExactly(42, 41, 2, 43);
    }

    @Test
    void finishedSnapshotTransferAdmitsTheNextObserver() {
        List.of(40, 41, 42).forEach(id -> join(id, "1:2"));
        answerSnapshotReads(100);
        leader.round(1);
        answerSnapshotReads(100);
        assertThat(sentSnapshots()).containsExactly(40, 41, 42);
    }

    @Test
    void stalledSnapshotTransferYieldsToWaitingObserver() {
        List.of(40, 41, 42).forEach(id -> join(id, "1:2"));
        for (int i = 1; i <= 12; i++) {
            answerSnapshotReads(50_000);
            leader.receive(1, new Message.HeartbeatAck(1, 2, 1, 0))
                    .receive(41, new Message.ChunkReceived(41, 2, HEADER.zxid(), 100L * i))
                    .pass(500, 1, 40, 41, 42);
        }
        assertThat(sentSnapshots()).containsExactly(40, 41, 42);
        assertThat(leader.sentTo(40, Message.Reject.class)).hasSize(1);
        assertThat(leader.sentTo(41, Message.Reject.class)).isEmpty();
    }

    @Test
    void observerThatReplaysOldRecordsDoesNotDeferCompaction() {
        join(40, "1:5");
        leader.peer.snapshotWritten(Zxid.of(1, 9));
        assertThat(leader.ops).last().isEqualTo(new StoreOp.PublishSnapshot(Zxid.of(1, 9), Zxid.of(1, 6)));
    }

    @Test
    void observerWhoseSnapshotIsBeingOpenedDefersCompaction() {
        join(40, "1:2");
        leader.peer.snapshotWritten(Zxid.of(1, 9));
        assertThat(leader.ops).last().isEqualTo(new StoreOp.PublishSnapshot(Zxid.of(1, 9), Zxid.NONE));
    }

    @Test
    void allSessionsWhoseRecordsWereCompactedEndInOneRound() {
        List.of(40, 41).forEach(id -> join(id, "1:5"));
        List.copyOf(leader.reads.keySet()).forEach(id -> leader.peer.read(id, new ReadResult.Unavailable("compacted")));
        leader.round(1);
        assertThat(leader.sentTo(40, Message.Reject.class)).hasSize(1);
        assertThat(leader.sentTo(41, Message.Reject.class)).hasSize(1);
    }

    @Test
    void readRoundSendsNoHeartbeatToObservers() {
        join(40, "1:9");
        leader.receive(40, new Message.Ack(40, 2, Zxid.of(2, 0)))
                .receive(40, new Message.ReadIndex(40, 2, 1))
                .round(1);
        assertThat(leader.sentTo(40, Message.Heartbeat.class)).isEmpty();
        long sequence = leader.only(Message.Heartbeat.class).sequence();
        leader.receive(1, new Message.HeartbeatAck(1, 2, sequence, 0));
        assertThat(leader.sentTo(40, Message.ReadIndexReply.class)).hasSize(1);
    }

    @Test
    void notificationsListNoOtherDialOnlyPeer() {
        leader.linkUp(40).linkUp(41).linkUp(2);
        assertThat(leader.sentTo(41, Message.Notify.class).get(0).heard()).isEqualTo(ids(1, 41));
        assertThat(leader.sentTo(2, Message.Notify.class).get(0).heard()).isEqualTo(ids(1, 2));
    }

    @Test
    void observationsStayBoundedUnderChurn() {
        for (int id = 100; id < 200; id++) {
            Opening opening = new Opening(OnePeer.storage(id), OnePeer.boot(id), Promise.NONE, Zxid.NONE);
            leader.linkUp(id, opening, id < 150 ? ids(1, 2, 3, id) : ids(1, 2, 3));
            synchronise(id, "1:9");
            leader.receive(id, new Message.Ack(id, 2, Zxid.of(2, 0))).linkDown(id);
        }
        leader.peer.declareFollower(PeerId.of(1));
        leader.round(1);
        long session = leader.only(Message.FollowerInfo.class).session();
        leader.receive(1, new Message.NewEpoch(session, 3)).durable();
        assertThat(leader.only(Message.AckEpoch.class).witnessed())
                .extracting(Sighting::peer)
                .hasSize(17)
                .contains(PeerId.of(1))
                .allMatch(peer -> peer.value() < 150);
    }
}
