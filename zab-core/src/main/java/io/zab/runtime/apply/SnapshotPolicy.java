package io.zab.runtime.apply;

import io.zab.message.Batch;
import io.zab.message.RecordKind;

/** Decides from the sizes of the log and the state whether a snapshot is worth its cost. Not thread-safe. */
final class SnapshotPolicy {
    /**
     * The most transactions that an epoch or registration record counts as. Each leaves an entry or file that only a
     * snapshot removes, and an idle cluster may write nothing else for years.
     */
    private static final long CHANGE_WEIGHT = 1000;

    private final long everyTransactions;
    private final long everyBytes;

    /** What an early snapshot must save. It follows the interval, so an unlimited interval rules out early ones too. */
    private final long savingBytesMin;

    private long stateBytes;

    // Since the last snapshot.
    private long transactions;
    private long logBytes;
    private long peakBytes;

    SnapshotPolicy(long everyTransactions, long everyBytes) {
        this.everyTransactions = everyTransactions;
        this.everyBytes = everyBytes;
        this.savingBytesMin = Math.max(1 << 20, everyBytes / 16);
    }

    void onApplied(Batch batch, long stateBytesNow) {
        boolean change = batch.kind() == RecordKind.EPOCH || batch.kind() == RecordKind.BIRTH;
        transactions +=
                change ? Math.max(batch.count(), Math.min(CHANGE_WEIGHT, everyTransactions / 100)) : batch.count();
        logBytes += batch.lengthBytes();
        stateBytes = stateBytesNow;
        peakBytes = Math.max(peakBytes, stateBytes);
    }

    /** A snapshot of a state with this size was begun or restored. */
    void onSnapshot(long stateBytesNow) {
        transactions = 0;
        logBytes = 0;
        stateBytes = stateBytesNow;
        peakBytes = stateBytesNow;
    }

    /** Whether the first snapshot comes so early that a trial would only delay it. */
    boolean isFrequent() {
        return everyTransactions <= 100;
    }

    boolean hasIntervalPassed() {
        return transactions >= everyTransactions || logBytes >= everyBytes;
    }

    /** Each such snapshot is at most half the size of the one before, so a drain writes no more than the backlog's size. */
    boolean hasShrunk() {
        return peakBytes - stateBytes >= Math.max(savingBytesMin, stateBytes);
    }

    /** Whether an empty peer may need much more transfer or heap for the last snapshot and the log than for a new snapshot. */
    boolean isReplayWasteful(long snapshotBytes) {
        return Math.max(snapshotBytes + logBytes, peakBytes) - stateBytes >= Math.max(savingBytesMin, stateBytes / 4);
    }
}
