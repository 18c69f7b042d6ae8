package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.ReadResult;
import io.zab.message.SnapshotHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The full snapshot that a node sends in place of its checkpoint (rule D5). It is written when a receiver waits or the last one
 * failed, is shared by all receivers, and never becomes the base. Thread-safe.
 *
 * <p>The log thread serves the senders. The apply thread calls {@link #begin} when it is told of a demand, and any one thread then
 * writes the file and calls {@link #finish} or {@link #fail}.
 */
public final class Exports implements AutoCloseable {
    /** A waiting sender asks again with each heartbeat, or with its next attempt to lead. */
    private static final int DEMAND_SECONDS = 2;

    private static final int BACK_OFF_SECONDS = 10;
    private static final int DOUBLINGS_MAX = 5;
    private static final int IDLE_SECONDS = 600;

    private final Disk disk;
    private volatile Runnable onDemand = () -> {};
    /** The apply thread checks this after every batch, without the lock. */
    private final AtomicInteger demandSeconds = new AtomicInteger();

    /** The position of the file that is being written or is ready. */
    private volatile @Nullable Zxid position;
    /** Whether the file that is being written must not be sent. */
    private boolean dropped;

    private @Nullable SnapshotOutput writing;
    private @Nullable Ready ready;
    private volatile @Nullable String failure;
    private int failures;
    private int retrySeconds;
    private int backOffSeconds;
    private boolean closed;

    private static final class Ready {
        final DiskFile file;
        final SnapshotChunkReader chunks;
        int readers;
        int idleSeconds;

        Ready(DiskFile file, SnapshotChunkReader chunks) {
            this.file = file;
            this.chunks = chunks;
        }
    }

    Exports(Disk disk) {
        this.disk = disk;
    }

    // ---- The writer

    /** Sets what the log thread runs whenever a sender finds no export. It must not block. */
    public void onDemand(Runnable listener) {
        onDemand = listener;
    }

    /** Returns whether a receiver waits, and no export is being written. */
    public boolean isWanted() {
        return demandSeconds.get() > 0;
    }

    /** Returns why the last export failed, until one succeeds or the state is replaced. Never blocks. */
    public @Nullable String failure() {
        return failure;
    }

    /** Returns whether an export takes space on the disk. Never blocks. */
    public boolean hasFile() {
        return position != null;
    }

    /** Reserves the file for the state at this position. */
    public synchronized void begin(Zxid zxid) {
        demandSeconds.set(0);
        position = zxid;
        dropped = false;
    }

    /** Opens the reserved file. The caller must close the stream. */
    public OutputStream write(SnapshotHeader header, int format) throws IOException {
        requireCurrent();
        SnapshotOutput output = new SnapshotOutput(disk, Snapshots.exportPath(header.zxid()), header, format);
        synchronized (this) {
            writing = output;
            if (closed) {
                output.abandon();
            }
        }
        return output;
    }

    /** Throws if the export that is being written can no longer be sent. */
    public synchronized void requireCurrent() throws IOException {
        if (dropped || closed) {
            throw new IOException("the export is no longer needed");
        }
    }

    /** Offers the complete file to the senders. */
    public synchronized void finish() throws IOException {
        requireCurrent();
        Zxid zxid = Objects.requireNonNull(position);
        DiskFile file = disk.open(Snapshots.exportPath(zxid), false);
        try {
            ready = new Ready(file, new SnapshotChunkReader(file, Snapshots.exportPath(zxid), zxid));
        } catch (IOException | RuntimeException e) {
            DiskFile.closeAfter(file, e);
            throw e;
        }
        writing = null;
        failure = null;
    }

    /** Deletes the incomplete file. Returns whether the export was still needed; senders are then refused for a while. */
    public synchronized boolean fail(Throwable cause) {
        boolean needed = !dropped && !closed;
        if (needed) {
            failures = failure == null ? 0 : Math.min(failures + 1, DOUBLINGS_MAX);
            failure = "the full copy of the state could not be written: " + cause;
            backOffSeconds = BACK_OFF_SECONDS;
            retrySeconds = BACK_OFF_SECONDS << failures;
        }
        writing = null;
        try {
            delete();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        return needed;
    }

    /** Ends the export, because the state that it was taken from is wrong or has been replaced. */
    public synchronized void drop() throws IOException {
        dropped = true;
        failure = null;
        if (ready != null) {
            delete();
        }
    }

    private void delete() throws IOException {
        Zxid zxid = position;
        Ready was = ready;
        position = null;
        ready = null;
        if (was != null) {
            was.file.close();
        }
        if (zxid != null && !closed) {
            disk.discard(Snapshots.exportPath(zxid));
        }
    }

    // ---- The log thread

    synchronized boolean holds(Zxid zxid) {
        return ready != null && zxid.equals(position);
    }

    synchronized ReadResult open() throws IOException {
        if (ready != null) {
            ready.readers++;
            ready.idleSeconds = 0;
            return new ReadResult.SnapshotOpened(ready.chunks.header(), ready.file.size());
        }
        if (failure != null && backOffSeconds > 0) {
            return new ReadResult.Unavailable(failure);
        }
        demand();
        return new ReadResult.ExportPending();
    }

    private void demand() {
        if (position == null) {
            demandSeconds.set(DEMAND_SECONDS);
            onDemand.run();
        }
    }

    /** Returns null if that export is not open. */
    synchronized @Nullable ByteBuffer read(Zxid zxid, long offset, int maxBytes) throws IOException {
        if (ready == null || !zxid.equals(position)) {
            return null;
        }
        ByteBuffer piece = ready.chunks.read(offset, maxBytes);
        // The head of a checkpoint at the same zxid passes every checksum.
        long format = SnapshotFormat.FORMAT_OFFSET - offset;
        if (format >= 0 && format < piece.limit() && piece.get((int) format) == Checkpoint.SNAPSHOT_FORMAT) {
            throw new Corruption(Snapshots.exportPath(zxid), 0, "the export has the head of a checkpoint");
        }
        return piece;
    }

    /** Returns false if that export is not open. */
    synchronized boolean release(Zxid zxid) {
        if (ready == null || !zxid.equals(position)) {
            return false;
        }
        ready.readers--;
        return true;
    }

    /** A receiver of an earlier export could not continue from the log. */
    synchronized void dropBefore(Zxid logBase) throws IOException {
        if (position != null && position.isBefore(logBase)) {
            drop();
        }
    }

    synchronized void onSecond(boolean diskHasSpace) throws IOException {
        demandSeconds.updateAndGet(left -> Math.max(0, left - 1));
        backOffSeconds = Math.max(0, backOffSeconds - 1);
        if (failure != null && --retrySeconds <= 0) {
            demand(); // No receiver asks a follower, and only a success lets it take over from a leader that fails too.
        }
        if (ready != null
                && ready.readers <= 0
                && ++ready.idleSeconds >= (diskHasSpace ? IDLE_SECONDS : BACK_OFF_SECONDS)) {
            delete();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        try {
            drop();
            if (writing != null) {
                writing.abandon();
            }
        } finally {
            closed = true;
        }
    }
}
