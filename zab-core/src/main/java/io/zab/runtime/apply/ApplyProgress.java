package io.zab.runtime.apply;

import io.zab.Zxid;
import io.zab.runtime.admission.ApplyCosts;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What the apply thread is doing and how much it has left, for other threads to read. */
public final class ApplyProgress {
    /** A new transaction's duration has this share in the mean. */
    private static final int SMOOTHING = 32;

    // Each field has one writing thread, so ordered writes are enough.
    private final AtomicLong steps = new AtomicLong();
    private final AtomicLong queuedRecords = new AtomicLong();
    private final AtomicLong finishedRecords = new AtomicLong();
    private final AtomicLong meanNanos = new AtomicLong();
    private final AtomicLong position = new AtomicLong();
    private final AtomicLong begun = new AtomicLong();
    private final ApplyCosts costs = new ApplyCosts();
    private volatile @Nullable Thread busy;

    // Apply thread.
    private long recordsOfEarlierBatches;

    /** Protocol thread. */
    void onQueued(int records) {
        queuedRecords.lazySet(queuedRecords.get() + records);
    }

    // ---- Apply thread

    /** Starts a piece of work that is expected to be short. */
    void onBusy() {
        steps.lazySet(steps.get() + 1);
        if (busy == null) {
            busy = Thread.currentThread();
        }
    }

    /** Starts waiting for work, or restoring a snapshot, which may take any time. */
    void onIdle() {
        busy = null;
    }

    void onBegin(Zxid transaction) {
        begun.lazySet(transaction.value());
    }

    void onTransaction(int mount, long nanos) {
        costs.onApplied(mount, nanos);
        steps.lazySet(steps.get() + 1);
        finishedRecords.lazySet(finishedRecords.get() + 1);
        long mean = meanNanos.get();
        meanNanos.lazySet(mean == 0 ? nanos : mean + (nanos - mean) / SMOOTHING);
    }

    void onPosition(Zxid applied) {
        position.lazySet(applied.value());
    }

    /** Also counts the records of the batch that were not transactions. */
    void onBatch(int records) {
        recordsOfEarlierBatches += records;
        finishedRecords.lazySet(recordsOfEarlierBatches);
    }

    // ---- Any thread

    /** Returns a number that changes whenever the apply thread finishes a transaction or starts other work. */
    long steps() {
        return steps.get();
    }

    /** Returns the transaction that is being applied, or null. */
    @Nullable
    Zxid running() {
        long zxid = begun.get();
        return zxid > position.get() ? new Zxid(zxid) : null;
    }

    /** Returns the apply thread, or null while it is idle or restoring. */
    @Nullable
    Thread busyThread() {
        return busy;
    }

    /** Returns the committed records of all nodes that wait for the apply thread. */
    public long backlog() {
        return Math.max(0, queuedRecords.get() - finishedRecords.get());
    }

    /** Returns the last applied or restored record, which may be inside a batch. */
    public Zxid position() {
        return new Zxid(position.get());
    }

    public ApplyCosts costs() {
        return costs;
    }

    /** Returns the mean duration of the recent transactions. */
    public long meanNanos() {
        return meanNanos.get();
    }
}
