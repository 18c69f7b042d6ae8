package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.CLUSTER_ID;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule O4: the batches that a leader caches for an observer. The observer's window fills with record 2:3. */
class ObserverCacheTest {
    private static final int OBSERVER = 40;
    private static final int WIDE = 8 << 20;
    private static final PeerSettings.Limits LIMITS =
            new PeerSettings.Limits(1 << 20, WIDE, WIDE, WIDE, WIDE, WIDE, WIDE, 100, 4096, 1_000_000);

    private final OnePeer leader = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"), LIMITS, 2);

    @BeforeEach
    void commitSevenLargeRecords() {
        leader.established(range("1:5"), 1)
                .answer(new ReadResult.Batches(
                        List.of(OnePeer.batch("0:0", "1:0"), OnePeer.batch("1:0", "1:1", "a", "b", "c", "d", "e"))))
                .linkUp(OBSERVER)
                .receive(OBSERVER, new Message.FollowerInfo(OBSERVER, Promise.NONE, CLUSTER_ID))
                .receive(OBSERVER, new Message.AckEpoch(OBSERVER, 2, range("1:5"), Place.NONE))
                .receive(OBSERVER, new Message.Ack(OBSERVER, 2, Zxid.of(2, 0)));
        for (int sequence = 1; sequence <= 7; sequence++) {
            RequestBlock block = new RequestBlock.Builder(64)
                    .add(RecordKind.TRANSACTION, 0, 1, 9, sequence, OnePeer.bytes("x".repeat(600_000)))
                    .build();
            leader.receive(1, new Message.Forward(1, 2, block)).round(1).durable();
            leader.receive(1, new Message.Ack(1, 2, leader.peer.status().last()))
                    .round(1);
        }
    }

    private void observerAcknowledgesItsWindow() {
        leader.receive(OBSERVER, new Message.Ack(OBSERVER, 2, Zxid.of(2, 3))).round(1);
    }

    @Test
    void respondingObserverCatchesUpFromTheCache() {
        for (int i = 0; i < 3; i++) {
            leader.receive(OBSERVER, new Message.HeartbeatAck(OBSERVER, 2, 1, 0))
                    .pass(100, 1);
        }
        observerAcknowledgesItsWindow();
        assertThat(leader.reads).isEmpty();
        assertThat(leader.sentTo(OBSERVER, Message.Records.class))
                .anyMatch(sent -> sent.batch() != null && sent.batch().last().equals(Zxid.of(2, 4)));
    }

    @Test
    void stalledObserverCatchesUpFromTheDisk() {
        leader.pass(300, 1);
        observerAcknowledgesItsWindow();
        assertThat(leader.reads.values()).containsExactly(new ReadOp.ReadLog(Zxid.of(2, 3), 2 << 20));
    }
}
