package io.zab.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BatchBuilder;
import io.zab.message.EpochEnds;
import io.zab.message.Message;
import io.zab.message.RecordKind;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LeaseBarriersTest {
    private static final long LEASE = 30;

    private final LeaseBarriers<ReadRequest> leases =
            new LeaseBarriers<>(at(5), record -> record.payload().get(0) == 'T', Duration.ofNanos(10));
    private long now;

    private static Zxid at(long counter) {
        return Zxid.of(1, counter);
    }

    /** Appends one record per character, of which T is a threat. */
    private void append(long after, String records) {
        BatchBuilder batch = new BatchBuilder(at(after), at(after + 1), 0, 1);
        records.chars().forEach(each -> batch.add(RecordKind.TRANSACTION, ByteBuffer.wrap(new byte[] {(byte) each})));
        leases.onStore(new StoreOp.Append(batch.build()));
    }

    private List<Long> release(long committed) {
        List<Long> positions = new ArrayList<>();
        leases.release(at(committed), now, (_, position) -> positions.add(position.counter()));
        return positions;
    }

    private long renew(long point) {
        long deadline = now + LEASE;
        leases.add(() -> deadline, at(point));
        return release(point).get(0);
    }

    @Test
    void renewalWaitsForTheRecoveredLogAndTheLastThreatUpToItsReadIndex() {
        append(5, ".T..T.");

        assertThat(Stream.of(4, 6, 7, 9, 11).map(this::renew)).containsExactly(4L, 5L, 7L, 7L, 10L);
    }

    @Test
    void renewalWaitsForRecordsThatHaveNotArrived() {
        leases.add(() -> LEASE, at(7));
        assertThat(release(5)).isEmpty();

        append(5, "T.");

        assertThat(release(7)).containsExactly(6L);
    }

    @Test
    void expiredRenewalKeepsAReadIndexThatIsNotCommitted() {
        leases.add(() -> 0, at(7));
        leases.onLeaderApplied(at(1));

        assertThat(release(5)).containsExactly(7L);
    }

    @Test
    void renewalWaitsForAnInstalledSnapshot() {
        append(5, "T");
        leases.onStore(
                new StoreOp.InstallSnapshot(new SnapshotHeader(at(20), EpochEnds.of(at(20), 1), List.of(), List.of())));
        append(20, "..");

        assertThat(renew(22)).isEqualTo(20);
    }

    @Test
    void truncationForgetsOnlyTheThreatsThatItRemoves() {
        append(5, ".T.T");
        leases.onStore(new StoreOp.Truncate(at(7), at(5)));
        append(7, "...");

        assertThat(renew(10)).isEqualTo(7);
    }

    @Test
    void renewalWaitsForAThreatThatNoLongerFitsIntoMemory() {
        append(5, "T." + "T".repeat(LeaseBarriers.ENTRIES_MAX));

        assertThat(renew(7)).isEqualTo(6);
    }

    @Test
    void renewalWaitsForWhatTheLeaderHadAppliedOneLeaseAgo() {
        append(5, ".".repeat(20));
        assertThat(renew(20)).isEqualTo(5);
        leases.onLeaderApplied(at(8));
        now += LEASE;
        leases.onLeaderApplied(at(12));
        assertThat(renew(22)).isEqualTo(8);

        now += LEASE;

        assertThat(renew(25)).as("without a report").isEqualTo(22);
    }

    @Test
    void leaderReportsOncePerHeartbeatAndPeerWhileItIsBehind() {
        var reply = new Message.ReadIndexReply(1, 1, 1, at(9));

        assertThat(leases.takeReport(PeerId.of(2), reply, at(9), 0)).isFalse();
        assertThat(leases.takeReport(PeerId.of(2), reply, at(8), 0)).isTrue();
        assertThat(leases.takeReport(PeerId.of(2), reply, at(8), 9)).isFalse();
        assertThat(leases.takeReport(PeerId.of(3), reply, at(8), 9)).isTrue();
        assertThat(leases.takeReport(PeerId.of(2), reply, at(8), 10)).isTrue();
    }
}
