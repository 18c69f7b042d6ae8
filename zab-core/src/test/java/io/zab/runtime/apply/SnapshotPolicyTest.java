package io.zab.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.BatchBuilder;
import io.zab.message.RecordKind;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class SnapshotPolicyTest {
    private static final long MIB = 1 << 20;
    private static final long SECOND = 1_000_000_000;
    private static final int EVERY = 100_000;
    private static final Batch COMMAND = batch(RecordKind.TRANSACTION, 50);

    private long spareBytes = Long.MAX_VALUE;
    private boolean replaying;
    private SnapshotPolicy policy = new SnapshotPolicy(EVERY, 256 * MIB, () -> spareBytes, () -> replaying, null);

    private static Batch batch(RecordKind kind, int bytes) {
        return new BatchBuilder(Zxid.of(1, 1), Zxid.of(1, 2), 0, 0)
                .add(kind, ByteBuffer.allocate(bytes))
                .build();
    }

    private void stored(long bytes, long reportedBytes, long nanos) {
        policy.onSnapshot(reportedBytes);
        policy.onStored(bytes, reportedBytes, nanos);
    }

    private long applyUntilDue(Batch batch, long nanosEach) {
        long count = 0;
        for (; !policy.hasIntervalPassed() && count < 100 * EVERY; count++) {
            policy.onApplied(batch, nanosEach, 0);
        }
        return count;
    }

    @Test
    void smallStateKeepsTheInterval() {
        stored(16 * MIB, 0, SECOND);
        assertThat(applyUntilDue(batch(RecordKind.TRANSACTION, 0), 0)).isEqualTo(EVERY);
    }

    @Test
    void largeStateWaitsForALogOfHalfItsSize() {
        stored(3072 * MIB, 0, SECOND);
        Batch command = batch(RecordKind.TRANSACTION, 1000);
        assertThat(applyUntilDue(command, 0) * command.lengthBytes()).isBetween(1536 * MIB, 1537 * MIB);
    }

    @Test
    void explicitIntervalStaysExact() {
        policy = SnapshotPolicy.exactly(EVERY, 256 * MIB);
        stored(512 * MIB, 0, SECOND);
        assertThat(applyUntilDue(COMMAND, 0)).isEqualTo(EVERY);
    }

    @Test
    void intervalIsNotExtendedWithoutSpaceForTwoSnapshotsAndTheLog() {
        stored(512 * MIB, 0, SECOND);
        spareBytes = (2 * 512 + 255) * MIB;
        replaying = true;
        assertThat(applyUntilDue(COMMAND, 0)).isEqualTo(EVERY);

        spareBytes += MIB;
        assertThat(policy.hasIntervalPassed()).isFalse();
    }

    @Test
    void slowApplyEndsTheWaitAfterAMinuteAndTenSnapshotDurations() {
        stored(512 * MIB, 0, SECOND / 10);
        assertThat(applyUntilDue(COMMAND, 100_000)).isEqualTo(600_000);

        stored(512 * MIB, 0, 10 * SECOND);
        assertThat(applyUntilDue(COMMAND, 100_000)).isEqualTo(1_000_000);
    }

    @Test
    void leaderChangesOfAnIdleClusterEndTheWait() {
        stored(512 * MIB, 0, SECOND);
        assertThat(applyUntilDue(batch(RecordKind.EPOCH, 0), 0)).isEqualTo(100);
    }

    @Test
    void replayPostponesTheSnapshotUntilItsEnd() {
        applyUntilDue(COMMAND, 0);
        replaying = true;
        assertThat(policy.hasIntervalPassed()).isFalse();

        replaying = false;
        assertThat(policy.hasIntervalPassed()).isTrue();
    }

    @Test
    void emptyPeerWaitsOnlyForASnapshotThatComesInTime() {
        Batch large = batch(RecordKind.TRANSACTION, 20 << 20);
        stored(64 * MIB, 0, 4 * SECOND);
        assertThat(policy.isReplayWasteful()).isFalse();
        policy.onApplied(large, 0, 0);
        assertThat(policy.isReplayWasteful()).isTrue();

        stored(64 * MIB, 0, 6 * SECOND);
        policy.onApplied(large, 0, 0);
        assertThat(policy.isReplayWasteful()).isFalse();
    }

    @Test
    void emptyPeerWaitsForTheSnapshotOfAStateThatHasDrainedSinceASlowOne() {
        stored(900 * MIB, 1000 * MIB, 20 * SECOND);
        policy.onApplied(COMMAND, 0, 10 * MIB);
        assertThat(policy.isReplayWasteful()).isTrue();
    }
}
