package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.ReadOp;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.message.StoreOp;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The limits bound the heap that tiny batches and blocks take, not only their encoded bytes. */
class BatchOverheadTest {
    private static final int OVERHEAD = 10_000;
    /** Holds four tiny batches and is exceeded by the fifth. */
    private static final long TIGHT = 45_000;

    private static final long WIDE = 1 << 20;

    private long sequence;

    private static OnePeer leader(long cache, long window, long undurable, long uncommitted) {
        PeerSettings.Limits limits = new PeerSettings.Limits(
                1 << 20, cache, window, WIDE, undurable, uncommitted, WIDE, 100, 4096, 1_000_000, OVERHEAD, WIDE, 2);
        OnePeer peer = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"), limits);
        peer.established(range("1:5"), 1, 2).durable().ops.clear();
        peer.sent.clear();
        return peer;
    }

    private RequestBlock tinyBlock() {
        return new RequestBlock.Builder(64)
                .add(RecordKind.TRANSACTION, 0, 1, 9, ++sequence, OnePeer.bytes("x"))
                .build();
    }

    private void proposeTinyBatches(OnePeer peer) {
        for (int i = 0; i < 10; i++) {
            peer.receive(1, new Message.Forward(1, 2, tinyBlock())).round(1);
        }
    }

    @Test
    void undurableTailCountsOverhead() {
        OnePeer peer = leader(WIDE, WIDE, TIGHT, WIDE);
        proposeTinyBatches(peer);
        assertThat(peer.ops).filteredOn(StoreOp.Append.class::isInstance).hasSize(5);
    }

    @Test
    void uncommittedTailCountsOverhead() {
        OnePeer peer = leader(WIDE, WIDE, WIDE, TIGHT);
        proposeTinyBatches(peer);
        assertThat(peer.ops).filteredOn(StoreOp.Append.class::isInstance).hasSize(5);
    }

    @Test
    void followerWindowCountsOverhead() {
        OnePeer peer = leader(WIDE, TIGHT, WIDE, WIDE);
        proposeTinyBatches(peer);
        assertThat(peer.sentTo(2, Message.Records.class).stream()
                        .map(Message.Records::batch)
                        .filter(Objects::nonNull))
                .hasSize(5);
    }

    @Test
    void cacheCountsOverhead() {
        OnePeer peer = leader(TIGHT, TIGHT, WIDE, WIDE);
        proposeTinyBatches(peer);
        peer.reads.clear();
        peer.receive(2, new Message.Ack(2, 2, Zxid.of(2, 5))).round(1);
        assertThat(peer.reads.values())
                .as("only the last four batches are cached")
                .contains(new ReadOp.ReadLog(Zxid.of(2, 5), (int) TIGHT));
    }

    @Test
    void longQueueOfForwardedRequestsIsMergedInOrder() {
        FollowerProgress session = new FollowerProgress(
                PeerId.of(1), OnePeer.storage(1), 1, false, promise(1, 3), Zxid.NONE, null, false, 0, WIDE);
        for (int i = 0; i < 10_000; i++) {
            session.queueForwarded(tinyBlock(), PeerSettings.Limits.defaults());
        }

        List<Long> sequences = new ArrayList<>();
        session.forwarded.forEach(block -> block.forEach(record -> sequences.add(record.sequence())));
        assertThat(sequences).hasSize(10_000).isSorted().doesNotHaveDuplicates();
        assertThat(session.forwarded).hasSizeLessThan(1200);
    }
}
