package io.zab.runtime.apply;

import io.zab.message.Batch;
import io.zab.message.RecordKind;
import io.zab.protocol.DriverSettings;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the sizes of the log and the state whether a snapshot is worth its cost. Confined to the apply thread, except
 * for {@link #onStored}.
 */
public final class SnapshotPolicy {
    /**
     * The most transactions that an epoch or registration record counts as. Each leaves an entry or file that only a
     * snapshot removes, and an idle cluster may write nothing else for years.
     */
    private static final long CHANGE_WEIGHT = 1000;

    /** After a larger snapshot, the default trigger also waits for a log of half its size. */
    private static final long LARGE_BYTES = 16 << 20;

    /** That wait ends when a replay would take this many times as long as the snapshot. */
    private static final int REPLAY_FACTOR = 10;

    /** A shorter replay never ends the wait. Otherwise a slow apply and a fast disk would make snapshots frequent again. */
    private static final long REPLAY_NANOS_MIN = TimeUnit.MINUTES.toNanos(1);

    /**
     * The last snapshot that was written or restored.
     *
     * @param reportedBytes the size that the state machines reported for its state
     * @param nanos how long the write or the restore took
     */
    private record Stored(long bytes, long reportedBytes, long nanos) {
        /** The state of a database, or of a state machine that reports no size. It counts as unchanged. */
        long unreportedBytes() {
            return Math.max(0, bytes - reportedBytes);
        }
    }

    private final long everyTransactions;
    private final long everyBytes;
    private final LongSupplier spareDiskBytes;
    private final BooleanSupplier replaying;
    private final @Nullable SnapshotTurns turns;

    /** What an early snapshot must save. It follows the interval, so an unlimited interval rules out early ones too. */
    private final long savingBytesMin;

    private volatile Stored last = new Stored(0, 0, 0);
    private long reportedBytes;

    // Since the last snapshot.
    private long transactions;
    private long transactionsOfChanges;
    private long logBytes;
    private long applyNanos;
    private long peakBytes;
    private boolean hadTurn;

    /**
     * Creates a policy that extends its interval for a large state and during a replay, while the disk has space for that.
     *
     * @param spareDiskBytes the free space above the reserve
     * @param turns may end an interval early
     */
    public SnapshotPolicy(
            long everyTransactions,
            long everyBytes,
            LongSupplier spareDiskBytes,
            BooleanSupplier replaying,
            @Nullable SnapshotTurns turns) {
        this.turns = turns;
        this.everyTransactions = everyTransactions;
        this.everyBytes = everyBytes;
        this.spareDiskBytes = spareDiskBytes;
        this.replaying = replaying;
        this.savingBytesMin = Math.max(1 << 20, everyBytes / 16);
    }

    /** Returns a policy that neither extends nor shortens its interval. */
    public static SnapshotPolicy exactly(long everyTransactions, long everyBytes) {
        return new SnapshotPolicy(everyTransactions, everyBytes, () -> 0, () -> false, null);
    }

    /** @param nanosPerRecord the mean duration of the recent transactions */
    void onApplied(Batch batch, long nanosPerRecord, long reportedBytesNow) {
        boolean change = batch.kind() == RecordKind.EPOCH || batch.kind() == RecordKind.BIRTH;
        long weight =
                change ? Math.max(batch.count(), Math.min(CHANGE_WEIGHT, everyTransactions / 100)) : batch.count();
        transactions += weight;
        transactionsOfChanges += change ? weight : 0;
        logBytes += batch.lengthBytes();
        applyNanos += batch.count() * nanosPerRecord;
        reportedBytes = reportedBytesNow;
        peakBytes = Math.max(peakBytes, reportedBytes);
        if (turns != null && !hadTurn) {
            double share = passedShare();
            hadTurn = share >= SnapshotTurns.EARLIEST
                    && turns.isOwnTurn(batch, transactions, Math.round(transactions / share));
        }
    }

    /** A snapshot of a state with this reported size was begun or restored. */
    void onSnapshot(long reportedBytesNow) {
        transactions = 0;
        transactionsOfChanges = 0;
        logBytes = 0;
        applyNanos = 0;
        hadTurn = false;
        reportedBytes = reportedBytesNow;
        peakBytes = reportedBytesNow;
    }

    /** That snapshot has been written or restored. Any thread. */
    void onStored(long bytes, long reportedBytesThen, long nanos) {
        last = new Stored(bytes, reportedBytesThen, nanos);
    }

    /** Whether the first snapshot comes so early that a trial would only delay it. */
    boolean isFrequent() {
        return everyTransactions <= 100;
    }

    boolean hasIntervalPassed() {
        return passedShare() >= (hadTurn ? SnapshotTurns.EARLIEST : 1);
    }

    /** Returns how much of the interval has passed, including its extension. */
    private double passedShare() {
        double share = Math.max((double) transactions / everyTransactions, (double) logBytes / everyBytes);
        Stored snapshot = last;
        // For an extension, the disk must still hold the next two snapshots and the log of one more interval.
        if (spareDiskBytes.getAsLong() - 2 * snapshot.bytes < everyBytes) {
            return share;
        }
        // A snapshot during a replay only slows it down, and the one at its end replaces the same log.
        if (replaying.getAsBoolean()) {
            return 0;
        }
        if (snapshot.bytes <= LARGE_BYTES) {
            return share;
        }
        long halfSnapshotBytes = snapshot.bytes / 2;
        double ofLog = (double) logBytes / halfSnapshotBytes;
        double ofReplay = (double) applyNanos / Math.max(REPLAY_NANOS_MIN, REPLAY_FACTOR * snapshot.nanos);
        double ofChanges = (double) transactionsOfChanges / everyTransactions;
        return Math.min(share, Math.max(ofLog, Math.max(ofReplay, ofChanges)));
    }

    /** Each such snapshot is at most half the size of the one before, so a drain writes no more than the backlog's size. */
    boolean hasShrunk() {
        return peakBytes - reportedBytes >= Math.max(savingBytesMin, reportedBytes + last.unreportedBytes());
    }

    /**
     * Whether an empty peer should wait for a new snapshot. That must come in time, and need much less transfer or heap than
     * the last snapshot and the log.
     */
    boolean isReplayWasteful() {
        Stored snapshot = last;
        long stateBytes = reportedBytes + snapshot.unreportedBytes();
        long saving = Math.max(snapshot.bytes + logBytes - stateBytes, peakBytes - reportedBytes);
        double remainingShare =
                Math.min(1, (stateBytes + 1.0) / (Math.max(snapshot.bytes, snapshot.reportedBytes) + 1));
        return saving >= Math.max(savingBytesMin, stateBytes / 4)
                && snapshot.nanos * remainingShare < DriverSettings.FRESH_SNAPSHOT_WAIT_NANOS;
    }
}
