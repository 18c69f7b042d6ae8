package io.zab.protocol.state;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.Invariant;
import io.zab.protocol.Mark;
import io.zab.protocol.PeerSettings;
import io.zab.protocol.history.History;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the log that dispatches committed batches to the application in order, at most one window at a time. A
 * slow application slows the cursor instead of filling a queue.
 */
public final class ApplyFeed {
    private record Dispatched(Zxid end, int bytes) {}

    private final PeerContext context;
    private final @Nullable SnapshotHeader recovered;
    private final ArrayDeque<Dispatched> dispatched = new ArrayDeque<>();
    private long dispatchedBytes;
    private Zxid cursor;
    private Zxid applied;
    private long readingGeneration = -1;
    /** Twice what the last read dispatched. Records after the commit point are dropped and must be read again. */
    private long readBytesMax;
    /** A received snapshot. The application restores it once {@code installingOperation} is durable. */
    private @Nullable SnapshotHeader installing;

    private long installingOperation;
    private boolean restoring;

    /** Starts from {@code snapshot}, or from {@code base} if there is no snapshot. */
    ApplyFeed(PeerContext context, @Nullable SnapshotHeader snapshot, Zxid base) {
        this.context = context;
        this.cursor = snapshot == null ? base : snapshot.zxid();
        this.applied = cursor;
        this.recovered = snapshot;
        this.restoring = snapshot != null;
        this.readBytesMax = context.settings.limits().batchBytesMax();
    }

    /**
     * Asks the application to restore the recovered snapshot. No batch is dispatched until the restore completes: a
     * slow restore would let the window fill up, and this peer would accept no requests if it became leader.
     */
    public void begin() {
        if (recovered != null) {
            context.effects.restore(recovered);
        }
    }

    /** Whether the application is restoring a snapshot. */
    public boolean isRestoring() {
        return restoring;
    }

    /** Whether a restore is in progress, or waits for a received snapshot to become durable. */
    boolean isReplacingState() {
        return restoring || installing != null;
    }

    public Zxid applied() {
        return applied;
    }

    /** The last zxid dispatched to the application. */
    public Zxid cursor() {
        return cursor;
    }

    /** Whether the apply window is full, so that a leader must stop proposing. */
    public boolean isBehind() {
        return dispatchedBytes >= context.settings.limits().applyWindowBytes();
    }

    public void pump() {
        History history = context.history;
        while (installing == null && !restoring && !isBehind() && cursor.isBefore(limit())) {
            Batch next = history.cachedAfter(cursor);
            if (next == null) {
                readFromLog();
                return;
            }
            if (next.last().isAfter(limit())) {
                return; // Apply only whole batches.
            }
            dispatch(next);
        }
    }

    /** A database must not get ahead of the durable log, from which a restart rebuilds the rest of the state (rule D1). */
    private Zxid limit() {
        Zxid committed = context.history.committed();
        return context.driver.database() != null ? Zxid.min(committed, context.history.durable()) : committed;
    }

    private void dispatch(Batch batch) {
        cursor = batch.last();
        int weight = context.settings.limits().weigh(batch);
        dispatched.addLast(new Dispatched(cursor, weight));
        dispatchedBytes += weight;
        context.effects.apply(batch);
    }

    private void readFromLog() {
        long generation = context.history.generation();
        if (readingGeneration == generation) {
            return;
        }
        readingGeneration = generation;
        context.effects.mark(Mark.APPLIED_FROM_DISK);
        PeerSettings.Limits limits = context.settings.limits();
        int bytes = (int) Math.min(readBytesMax, limits.readBytes(limits.applyWindowBytes(), dispatchedBytes));
        context.logReads.submit(new ReadOp.ReadLog(cursor, bytes), result -> read(generation, result));
    }

    private void read(long generation, ReadResult result) {
        if (readingGeneration == generation) {
            readingGeneration = -1;
        }
        if (generation != context.history.generation() || installing != null || restoring) {
            context.effects.mark(Mark.APPLY_READ_OVERTAKEN);
            return; // The records may have been truncated or replaced since the read.
        }
        Invariant.check(
                result instanceof ReadResult.Batches, "committed records after %s cannot be read: %s", cursor, result);
        long used = 0;
        for (Batch batch : ((ReadResult.Batches) result).batches()) {
            if (!batch.previous().equals(cursor) || batch.last().isAfter(limit())) {
                break;
            }
            dispatch(batch);
            used += batch.lengthBytes();
        }
        readBytesMax = Math.max(context.settings.limits().batchBytesMax(), 2 * used);
        if (used > 0) {
            pump();
        }
    }

    /** Records that log operation {@code operation} installs a received snapshot. */
    public void install(SnapshotHeader header, long operation) {
        installing = header;
        installingOperation = operation;
    }

    public void onStored(long operation) {
        if (installing != null && operation >= installingOperation) {
            cursor = installing.zxid();
            restoring = true;
            dispatched.clear();
            dispatchedBytes = 0;
            context.effects.restore(installing);
            installing = null;
        }
    }

    /** Records apply progress. Returns false for a stale report about batches that a snapshot is replacing. */
    public boolean applied(Zxid zxid) {
        if (restoring) {
            return false;
        }
        Invariant.check(!zxid.isAfter(cursor), "applied %s, but records were dispatched only up to %s", zxid, cursor);
        applied = zxid;
        while (!dispatched.isEmpty() && !dispatched.getFirst().end.isAfter(zxid)) {
            dispatchedBytes -= dispatched.removeFirst().bytes;
        }
        return true;
    }

    /** Records a completed restore. Returns false if a later snapshot has superseded this one. */
    public boolean onRestored(Zxid zxid) {
        if (!restoring || !zxid.equals(cursor)) {
            return false;
        }
        restoring = false;
        applied = zxid;
        return true;
    }
}
