package io.zab.runtime.continuous;

import io.zab.Zxid;
import io.zab.message.Batch;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Brings the log files up to the applied position. Confined to the copy's thread.
 *
 * <p><b>Invariant:</b> it writes only batches that the {@link AppliedLog} contains, and each directly after its predecessor. Where one
 * is no longer available, it starts a new file, whose head shows the gap.
 */
final class Copier {
    /** Reads the node's own log, which may end with uncommitted batches. */
    interface NodeLogReader {
        /** Returns the next batches, or none if the log no longer has them. */
        List<Batch> readAfter(Zxid position) throws IOException;
    }

    private final AppliedLog applied;
    private final NodeLogReader nodeLog;
    private final LogWriter.Target target;
    private final LogWriter.Space space;
    private @Nullable LogWriter writer;
    private @Nullable Position synced;
    private @Nullable Position unreported;
    private long bytes;

    Copier(AppliedLog applied, NodeLogReader nodeLog, LogWriter.Target target, LogWriter.Space space) {
        this.applied = applied;
        this.nodeLog = nodeLog;
        this.target = target;
        this.space = space;
    }

    /** Returns the bytes of all batches that it has written. */
    long bytes() {
        return bytes;
    }

    /** Returns where the copy has begun anew since the last call, or null. A full backup must lead there. */
    @Nullable
    Position takeStart() {
        Position start = unreported;
        unreported = null;
        return start;
    }

    /**
     * Copies the log up to a position that has been applied. After a failure, the next call looks at the folder again.
     *
     * @param layouts those that were active at that position or later
     */
    void copyThrough(Position end, byte[] layouts, boolean sync) throws IOException {
        LogWriter files = writer;
        writer = null;
        if (files == null) {
            files = new LogWriter(target, space);
            start(files, resumption(files.position(), end), layouts);
        }
        for (AppliedLog.Entry entry : applied.queued()) {
            if (entry.batch().last().isAfter(end.zxid())) {
                break;
            }
            if (entry.batch().last().isAfter(endOf(files).zxid())) {
                advance(files, entry.before(), layouts);
                append(files, entry.batch(), layouts);
            }
        }
        advance(files, end, layouts);
        files.rollIfDue(layouts, applied.isCutAt(endOf(files).zxid()));
        files.flush();
        applied.discardThrough(endOf(files).zxid());
        if (sync) {
            files.sync();
            synced = files.position();
        }
        writer = files;
    }

    private Position resumption(@Nullable Position found, Position end) {
        if (found != null && applied.contains(found.place())) {
            // After a failed fsync, the file may show bytes that its disk lacks.
            return synced != null && synced.zxid().isBefore(found.zxid()) ? synced : found;
        }
        var queued = applied.queued().iterator();
        return queued.hasNext() ? queued.next().before() : end;
    }

    private void start(LogWriter files, Position start, byte[] layouts) throws IOException {
        files.startFile(start, layouts);
        synced = start;
        unreported = start;
    }

    /** Fills in what the queue has dropped from the node's own log. */
    private void advance(LogWriter files, Position to, byte[] layouts) throws IOException {
        while (endOf(files).zxid().isBefore(to.zxid())) {
            Zxid before = endOf(files).zxid();
            for (Batch batch : nodeLog.readAfter(before)) {
                if (!batch.previous().equals(endOf(files).zxid())
                        || batch.last().isAfter(to.zxid())
                        || !applied.contains(Position.after(batch).place())) {
                    break;
                }
                append(files, batch, layouts);
            }
            if (endOf(files).zxid().equals(before)) {
                start(files, to, layouts);
            }
        }
    }

    private void append(LogWriter files, Batch batch, byte[] layouts) throws IOException {
        files.rollIfDue(layouts, applied.isCutAt(batch.previous()));
        files.append(batch);
        bytes += batch.lengthBytes();
    }

    private static Position endOf(LogWriter files) {
        return Objects.requireNonNull(files.position());
    }
}
