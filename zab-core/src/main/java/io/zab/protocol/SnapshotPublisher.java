package io.zab.protocol;

import io.zab.Zxid;
import io.zab.message.StoreOp;
import java.util.ArrayDeque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of this peer's application. Each is written under a temporary name beside the protocol, and published here once the log behind it is
 * durable: the state must never be ahead of what this disk could replay.
 */
final class SnapshotPublisher {
    private final PeerContext context;
    /** From where on the log is still read for others. */
    private final Supplier<Zxid> lentFrom;
    /** The newest that was published or installed. */
    private @Nullable Zxid newest;
    /** Oldest first. */
    private final ArrayDeque<Zxid> written = new ArrayDeque<>();
    /** So far the log would have been cut, had it not been read by others; null if it was. */
    private @Nullable Zxid cutLater;

    SnapshotPublisher(PeerContext context, @Nullable Zxid newest, Supplier<Zxid> lentFrom) {
        this.context = context;
        this.lentFrom = lentFrom;
        this.newest = newest;
    }

    void onWritten(Zxid zxid) {
        written.add(zxid);
        publishDurable();
        if (!written.isEmpty()) {
            context.effects.mark(Mark.SNAPSHOT_AHEAD_OF_THE_LOG);
        }
    }

    /** A leader's snapshot has taken the place of the application's state. */
    void onInstalled(Zxid zxid) {
        newest = zxid;
    }

    void publishDurable() {
        while (!written.isEmpty() && !context.history.durable().isBefore(written.element())) {
            publish(written.remove());
        }
        if (cutLater != null && newest != null && !lentFrom.get().isBefore(cutLater)) {
            // Not with the next snapshot: for that there may be no room as long as this log is there.
            context.history.publish(newest, cutLater, context.now);
            cutLater = null;
        }
    }

    private void publish(Zxid zxid) {
        if (zxid.isBefore(context.history.base()) || newest != null && !zxid.isAfter(newest)) {
            context.effects.mark(Mark.SNAPSHOT_OVERTAKEN);
            // A leader's snapshot has overtaken it. It is older than the store's base, so the store only removes it.
            context.history.store(new StoreOp.PublishSnapshot(zxid, Zxid.NONE), context.now);
            return;
        }
        Zxid keepFrom = newest == null ? Zxid.NONE : Zxid.min(newest, lentFrom.get());
        cutLater = null;
        if (newest != null && keepFrom.isBefore(newest)) {
            context.effects.mark(Mark.LOG_KEPT_FOR_ANOTHER);
            cutLater = newest;
        }
        context.history.publish(zxid, keepFrom, context.now);
        newest = zxid;
    }
}
