package io.zab.protocol.peer;

import io.zab.Zxid;
import io.zab.message.StoreOp;
import io.zab.protocol.Mark;
import io.zab.protocol.state.PeerContext;
import java.util.ArrayDeque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the application's snapshots. A snapshot is written in the background under a temporary name. It is
 * published once the log is durable up to its zxid, so that it is never ahead of the log on disk.
 */
final class SnapshotPublisher {
    private final PeerContext context;
    /** The position after which the log must stay readable for other peers. */
    private final Supplier<Zxid> retainAfter;
    /** The newest published or installed snapshot. */
    private @Nullable Zxid newest;
    /** Snapshots that are written but not yet published, oldest first. */
    private final ArrayDeque<Zxid> written = new ArrayDeque<>();
    /** The position up to which compaction was deferred for a lagging peer, or null. */
    private @Nullable Zxid deferredCompaction;

    SnapshotPublisher(PeerContext context, @Nullable Zxid newest, Supplier<Zxid> retainAfter) {
        this.context = context;
        this.retainAfter = retainAfter;
        this.newest = newest;
    }

    void onWritten(Zxid zxid) {
        written.add(zxid);
        publishDurable();
        if (!written.isEmpty()) {
            context.effects.mark(Mark.SNAPSHOT_AHEAD_OF_THE_LOG);
        }
    }

    /** Records that a received snapshot has replaced the application's state. */
    void onInstalled(Zxid zxid) {
        newest = zxid;
    }

    void publishDurable() {
        while (!written.isEmpty() && !context.history.durable().isBefore(written.element())) {
            publish(written.remove());
        }
        if (deferredCompaction != null && deferredCompaction.isBefore(context.history.base())) {
            deferredCompaction = null; // A received snapshot has replaced that log.
        }
        if (deferredCompaction != null && newest != null && !retainAfter.get().isBefore(deferredCompaction)) {
            // Do not wait for the next snapshot: the disk may have no space for it until this log is deleted.
            context.history.publish(newest, deferredCompaction, context.protocolNanos());
            deferredCompaction = null;
        }
    }

    private void publish(Zxid zxid) {
        if (zxid.isBefore(context.history.base()) || newest != null && !zxid.isAfter(newest)) {
            context.effects.mark(Mark.SNAPSHOT_OVERTAKEN);
            // A received snapshot has superseded this one. It is older than the store's base, so the store just deletes
            // it.
            context.history.store(new StoreOp.PublishSnapshot(zxid, Zxid.NONE), context.protocolNanos());
            return;
        }
        Zxid keepFrom = newest == null ? Zxid.NONE : Zxid.min(newest, retainAfter.get());
        deferredCompaction = null;
        if (newest != null && keepFrom.isBefore(newest)) {
            context.effects.mark(Mark.LOG_KEPT_FOR_ANOTHER);
            deferredCompaction = newest;
        }
        context.history.publish(zxid, keepFrom, context.protocolNanos());
        newest = zxid;
    }
}
