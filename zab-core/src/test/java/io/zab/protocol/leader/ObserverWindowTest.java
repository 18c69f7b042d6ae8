package io.zab.protocol.leader;

import static io.zab.protocol.OnePeer.CLUSTER_ID;
import static io.zab.protocol.OnePeer.formed;
import static io.zab.protocol.OnePeer.promise;
import static io.zab.protocol.OnePeer.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.Message;
import io.zab.message.Place;
import io.zab.message.Promise;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.RecordKind;
import io.zab.message.RequestBlock;
import io.zab.protocol.OnePeer;
import io.zab.protocol.PeerSettings;
import io.zab.runtime.admission.MemoryBudget;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule O4: an observer uses the memory that the leader has reserved for it, and no more. */
class ObserverWindowTest {
    private static final int OBSERVER = 40;
    private static final int MIB = 1 << 20;

    private PeerSettings.Limits limits;
    private OnePeer leader;
    private int sequence;
    private Zxid acknowledged = Zxid.of(2, 0);

    @ParameterizedTest
    @ValueSource(ints = {128, 256, 512, 768, 1024, 4096})
    void observerIsSentAtLeastAnEighthOfAVotersWindowWithEveryHeap(int heapMib) {
        lead(heapMib);

        for (int i = 0; i < 150; i++) {
            commit(20_000);
        }

        assertThat(inFlightBytes()).isBetween(limits.voterWindowBytes(2, 1) / 8, limits.observerWindowBytes() + MIB);
    }

    @Test
    void batchThatExceedsTheReservedMemoryWaitsUntilTheWindowHasFreeSpace() {
        lead(512);
        Zxid first = commit(100_000);
        Zxid second = commit(MIB);
        assertThat(inFlight()).extracting(Batch::last).containsExactly(first);

        acknowledge(first);

        assertThat(inFlight()).extracting(Batch::last).containsExactly(second);
    }

    @Test
    void logReadWaitsUntilTheWindowHasFreeSpaceAndThenFillsTheReservedMemory() {
        lead(512);
        Zxid first = commit(500_000);
        Zxid second = commit(500_000);
        for (long bytes = 0; bytes < 2 * limits.historyCacheBytes(); bytes += 500_000) {
            commit(500_000);
        }
        acknowledge(first);
        assertThat(leader.reads).isEmpty();

        acknowledge(second);

        assertThat(leader.reads.values()).containsExactly(new ReadOp.ReadLog(second, MIB + (32 << 10)));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void batchesOfMixedSizesStayWithinTheReservedMemory(long seed) {
        Random random = new Random(seed);
        lead(1024);
        for (int i = 0; i < 100; i++) {
            commit(1 + random.nextInt(MIB >> random.nextInt(8)));
            assertThat(inFlightBytes()).isBetween(1L, limits.observerWindowBytes() + MIB + 1024);
            if (random.nextInt(3) == 0) {
                acknowledge(inFlight().get(random.nextInt(inFlight().size())).last());
            }
        }
    }

    private void lead(int heapMib) {
        limits = MemoryBudget.fitPreferred((long) heapMib * MIB / 2, MIB, 3).limits();
        leader = new OnePeer(3, 3, formed(3, 3, promise(1, 3), "1:5"), limits, 2);
        leader.established(range("1:5"), 1)
                .answer(new ReadResult.Batches(
                        List.of(OnePeer.batch("0:0", "1:0"), OnePeer.batch("1:0", "1:1", "a", "b", "c", "d", "e"))))
                .linkUp(OBSERVER)
                .receive(OBSERVER, new Message.FollowerInfo(OBSERVER, Promise.NONE, CLUSTER_ID))
                .receive(OBSERVER, new Message.AckEpoch(OBSERVER, 2, range("1:5"), Place.NONE));
        acknowledge(acknowledged);
        // The leader appends its registration record meanwhile.
        commit(1);
        acknowledge(commit(1));
    }

    private Zxid commit(int bytes) {
        RequestBlock block = new RequestBlock.Builder(64)
                .add(RecordKind.TRANSACTION, 0, 1, 9, ++sequence, OnePeer.bytes("x".repeat(bytes)))
                .build();
        leader.receive(1, new Message.Forward(1, 2, block)).round(0).durable();
        Zxid last = leader.peer.status().last();
        leader.receive(1, new Message.Ack(1, 2, last)).round(0);
        leader.peer.applied(last, null);
        return last;
    }

    private void acknowledge(Zxid zxid) {
        acknowledged = zxid;
        leader.receive(OBSERVER, new Message.Ack(OBSERVER, 2, zxid)).round(0);
    }

    private List<Batch> inFlight() {
        return leader.sentTo(OBSERVER, Message.Records.class).stream()
                .map(Message.Records::batch)
                .filter(Objects::nonNull)
                .filter(batch -> batch.last().isAfter(acknowledged))
                .toList();
    }

    private long inFlightBytes() {
        return inFlight().stream().mapToLong(limits::weigh).sum();
    }
}
