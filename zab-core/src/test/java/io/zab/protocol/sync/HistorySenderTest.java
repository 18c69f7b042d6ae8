package io.zab.protocol.sync;

import static io.zab.protocol.OnePeer.CLUSTER_ID;
import static io.zab.protocol.OnePeer.batch;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.EpochEnds;
import io.zab.message.HistoryRange;
import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.RecordKind;
import io.zab.message.Recovered;
import io.zab.message.RequestBlock;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import io.zab.message.SyncPlan;
import io.zab.protocol.Mark;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.history.HistoryTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Synchronises followers to a leader whose log runs from 1:4 to 1:9. The tests answer its disk reads. */
class HistorySenderTest {
    private static final SnapshotHeader HEADER = HistoryTest.header("1:6", 3);

    private OnePeer peer = leader(300);

    private static OnePeer leader(long windowBytes) {
        return new OnePeer(
                3,
                3,
                new Recovered(
                        OnePeer.storage(3),
                        promise(1, 3),
                        HEADER,
                        new HistoryRange(Zxid.of(1, 4), EpochEnds.of(Zxid.of(1, 9), 0)),
                        HEADER.configurations()),
                new PeerSettings.Limits(
                        1000, 1 << 20, windowBytes, 1 << 20, 1 << 20, 1 << 20, 4000, 100, 10, 1_000_000));
    }

    private void established() {
        peer.established(range("1:9"), 1).durable();
        peer.sent.clear();
        peer.reads.clear();
    }

    private void follower(HistoryRange range) {
        peer.linkUp(2)
                .receive(2, new Message.FollowerInfo(2, Promise.NONE, CLUSTER_ID))
                .durable();
        peer.receive(2, new Message.AckEpoch(2, 2, range, Place.NONE));
    }

    private List<String> records() {
        return peer.sentTo(2, Message.Records.class).stream()
                .filter(records -> records.batch() != null)
                .map(records -> String.valueOf(records.batch()))
                .toList();
    }

    @Test
    void readsUncachedBatchesFromDisk() {
        established();
        follower(range("1:7"));
        assertThat(peer.sentTo(2, Message.Sync.class))
                .containsExactly(new Message.Sync(2, 2, new SyncPlan.Diff(Zxid.of(1, 7)), null));
        assertThat(peer.reads.values()).containsExactly(new ReadOp.ReadLog(Zxid.of(1, 7), 300));
        peer.answer(new ReadResult.Batches(List.of(batch("1:7", "1:8", "x", "y"))));
        assertThat(records()).containsExactly("[1:8..1:9]", "[2:0]");
    }

    @Test
    void limitsBytesInFlightToWindow() {
        established();
        follower(range("1:7"));
        peer.answer(new ReadResult.Batches(List.of(batch("1:7", "1:8", "x".repeat(200)))));
        assertThat(records()).hasSize(1);
        assertThat(peer.reads.values()).containsExactly(new ReadOp.ReadLog(Zxid.of(1, 8), 300));
        peer.answer(new ReadResult.Batches(List.of(batch("1:8", "1:9", "x".repeat(200)))));
        assertThat(records()).as("the window is full").hasSize(2);
        peer.receive(2, new Message.Ack(2, 2, Zxid.of(1, 9))).round(1);
        assertThat(records()).containsExactly("[1:8]", "[1:9]", "[2:0]");
    }

    @Test
    void sendsSnapshotInAcknowledgedChunksThenLog() {
        established();
        follower(range("1:2"));
        assertThat(peer.reads.values()).containsExactly(new ReadOp.OpenSnapshot());
        peer.answer(new ReadResult.SnapshotOpened(HEADER, 1700));
        assertThat(peer.sentTo(2, Message.Sync.class))
                .containsExactly(new Message.Sync(2, 2, new SyncPlan.Snap(), HEADER));
        assertThat(peer.reads).as("the whole window is requested at once").hasSize(16);
        assertThat(peer.peer.replicas().describeTransfers())
                .containsExactly("sending snapshot 1:6 to peer 2: 0 of 1 MiB");
        for (int i = 0; i < 16; i++) {
            peer.answer(new ReadResult.SnapshotBytes(OnePeer.bytes("x".repeat(100))));
        }
        assertThat(peer.reads).as("sixteen chunks are in flight").isEmpty();
        peer.receive(2, new Message.ChunkReceived(2, 2, Zxid.of(1, 6), 100)).round(1);
        peer.answer(new ReadResult.SnapshotBytes(OnePeer.bytes("x".repeat(100))));
        assertThat(peer.sentTo(2, Message.SnapshotChunk.class))
                .hasSize(17)
                .last()
                .matches(Message.SnapshotChunk::last);
        assertThat(peer.reads.values())
                .containsExactly(new ReadOp.CloseSnapshot(Zxid.of(1, 6)), new ReadOp.ReadLog(Zxid.of(1, 6), 300));
    }

    @Test
    void snapshotSharesALargeWindowWithTheRecordsThatFollowIt() {
        peer = leader(4000);
        established();
        follower(range("1:2"));
        peer.answer(new ReadResult.SnapshotOpened(HEADER, 4100));
        assertThat(peer.reads).hasSize(40);

        for (int i = 0; i < 40; i++) {
            peer.answer(new ReadResult.SnapshotBytes(OnePeer.bytes("x".repeat(100))));
        }
        peer.receive(2, new Message.ChunkReceived(2, 2, Zxid.of(1, 6), 100)).round(1);
        peer.answer(new ReadResult.SnapshotBytes(OnePeer.bytes("x".repeat(100))));
        assertThat(peer.reads.values()).containsExactly(new ReadOp.CloseSnapshot(Zxid.of(1, 6)));

        peer.receive(2, new Message.ChunkReceived(2, 2, Zxid.of(1, 6), 2100)).round(1);
        assertThat(peer.reads.values()).contains(new ReadOp.ReadLog(Zxid.of(1, 6), 2000));
    }

    /** Publishes these local snapshots and returns the position after which the log is kept. */
    private Zxid logKeptAfterPublishing(String... snapshots) {
        for (String snapshot : snapshots) {
            peer.peer.snapshotWritten(Zxid.parse(snapshot));
        }
        return ((StoreOp.PublishSnapshot) peer.ops.get(peer.ops.size() - 1)).keepFrom();
    }

    /** Otherwise the log would be compacted during every long snapshot transfer, forcing another transfer. */
    @Test
    void retainsLogDuringSnapshotTransfer() {
        established();
        follower(range("1:2"));
        peer.answer(new ReadResult.SnapshotOpened(HEADER, 1700));
        assertThat(logKeptAfterPublishing("1:8", "1:9", "2:0")).isEqualTo(Zxid.of(1, 6));
        assertThat(peer.marks).contains(Mark.LOG_KEPT_FOR_ANOTHER);
    }

    /** This must not wait for the next snapshot, which may not fit on the disk until the log is deleted. */
    @Test
    void compactsRetainedLogOnceNoFollowerNeedsIt() {
        established();
        follower(range("1:2"));
        peer.answer(new ReadResult.SnapshotOpened(HEADER, 1700));
        assertThat(logKeptAfterPublishing("1:8", "1:9", "2:0")).isEqualTo(Zxid.of(1, 6));
        peer.linkDown(2).round(1);
        assertThat(peer.ops).endsWith(new StoreOp.PublishSnapshot(Zxid.of(2, 0), Zxid.of(1, 9)));
        peer.round(1);
        assertThat(peer.ops)
                .filteredOn(StoreOp.PublishSnapshot.class::isInstance)
                .hasSize(4);
    }

    @Test
    void retainsNoLogForEndedSession() {
        established();
        follower(range("1:2"));
        peer.answer(new ReadResult.SnapshotOpened(HEADER, 1700)).linkDown(2);
        assertThat(logKeptAfterPublishing("1:8", "1:9")).isEqualTo(Zxid.of(1, 8));
    }

    /** A follower that is slower than the log grows never catches up and must not fill the leader's disk. */
    @Test
    void limitsLogRetainedForSlowFollower() {
        established();
        follower(range("1:2"));
        peer.answer(new ReadResult.SnapshotOpened(HEADER, 1700));
        for (int i = 1; i <= 300; i++) {
            forward(i);
            peer.durable().receive(1, new Message.Ack(1, 2, Zxid.of(2, i))).round(1);
        }
        assertThat(logKeptAfterPublishing("2:200", "2:250")).isEqualTo(Zxid.of(2, 200));
    }

    @Test
    void closesTheSnapshotWhenTheSessionEnds() {
        established();
        follower(range("1:2"));
        peer.answer(new ReadResult.SnapshotOpened(HEADER, 1700)).linkDown(2);
        assertThat(peer.reads.values()).contains(new ReadOp.CloseSnapshot(Zxid.of(1, 6)));
    }

    @Test
    void closesASnapshotThatIsOpenedAfterTheSessionHasEnded() {
        established();
        follower(range("1:2"));
        peer.linkDown(2).answer(new ReadResult.SnapshotOpened(HEADER, 1700));
        assertThat(peer.reads.values()).containsExactly(new ReadOp.CloseSnapshot(Zxid.of(1, 6)));
        assertThat(peer.sentTo(2, Message.Sync.class)).isEmpty();
        assertThat(peer.marks).contains(Mark.SNAPSHOT_OPENED_TOO_LATE);
    }

    @Test
    void endsTheSessionWhenItsRecordsCanNoLongerBeRead() {
        established();
        follower(range("1:7"));
        peer.answer(new ReadResult.Unavailable("removed")).round(1);
        assertThat(peer.sentTo(2, Message.Reject.class))
                .singleElement()
                .matches(reject -> reject.reason() == Message.Rejection.RETRY);
        assertThat(peer.marks).contains(Mark.NO_LONGER_READABLE);
    }

    @Test
    void sendsEachRecordOnceInOrderWhileProposalsContinue() {
        established();
        follower(range("1:7"));
        peer.answer(new ReadResult.Batches(List.of(batch("1:7", "1:8", "x", "y"))));
        forward(1);
        assertThat(records()).containsExactly("[1:8..1:9]", "[2:0]", "[2:1]");
    }

    private void forward(int sequence) {
        peer.receive(
                        1,
                        new Message.Forward(
                                1,
                                2,
                                new RequestBlock.Builder(1)
                                        .add(RecordKind.TRANSACTION, 0, 1, 9, sequence, OnePeer.bytes("n"))
                                        .build()))
                .round(1);
    }

    /** These messages do not count against the window and would pile up on a slow link. */
    @Test
    void limitsCommitOnlyMessagesBetweenAcks() {
        established();
        follower(range("1:9"));
        peer.receive(2, new Message.Ack(2, 2, Zxid.of(2, 0)));
        for (int i = 1; i <= 200; i++) {
            forward(i);
            peer.receive(1, new Message.Ack(1, 2, Zxid.of(2, i))).durable().round(1);
        }
        assertThat(commitOnlyMessages()).isEqualTo(32);
        peer.receive(2, new Message.Ack(2, 2, Zxid.of(2, 1))).round(1);
        forward(201);
        peer.receive(1, new Message.Ack(1, 2, Zxid.of(2, 201))).durable().round(1);
        assertThat(commitOnlyMessages())
                .as("once it has acknowledged something")
                .isGreaterThan(32);
    }

    private long commitOnlyMessages() {
        return peer.sentTo(2, Message.Records.class).stream()
                .filter(records -> records.batch() == null)
                .count();
    }

    // ---- apply feed

    @Test
    void appliesCommittedBatchesStartingAfterSnapshot() {
        peer.peer.restored(Zxid.of(1, 6), null);
        peer.established(range("1:9"), 1).durable();
        assertThat(peer.reads.values()).containsExactly(new ReadOp.ReadLog(Zxid.of(1, 6), 1000));
        peer.answer(new ReadResult.Batches(List.of(batch("1:6", "1:7", "a"), batch("1:7", "1:8", "b", "c"))));
        assertThat(peer.applied).hasToString("[[1:7], [1:8..1:9], [2:0]]");
    }
}
