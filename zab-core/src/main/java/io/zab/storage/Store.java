package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.StoreOp;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * A peer's open data directory. The log thread performs operations in the order in which the protocol issued them.
 * Other threads write and read snapshots through their own files.
 *
 * <p>An {@link IOException} from {@link #perform}, {@link #sync} or {@link #read} is fatal, because a failed fsync must
 * never be retried. The node stops, and the next start rewrites the records after the durable bound.
 */
public interface Store extends AutoCloseable {
    /** Returns what the directory held when it was opened. */
    Recovered recovered();

    /** Performs one operation. Unless the operation specifies otherwise, it is durable only after {@link #sync}. */
    void perform(StoreOp op) throws IOException;

    /**
     * Makes all operations so far durable, with one fsync for all appended batches. There are two exceptions. Pieces of
     * an incoming snapshot become durable when it is installed. A local snapshot may be published in the background;
     * until then, a start uses the previous one and the log.
     */
    void sync() throws IOException;

    /**
     * Records the durable state in a second place, if needed. Without this, losing the last group or the last meta slot
     * would look like a torn write and go undetected. The log thread calls it periodically; the loss of newer writes
     * can still go undetected. The write may complete in the background.
     */
    void prove() throws IOException;

    /**
     * Lets the store keep spare segments while the log is busy, and free them otherwise. The log thread calls this once
     * per second.
     *
     * @param diskHasSpace whether the disk can afford spares
     */
    default void reviewSpares(boolean diskHasSpace) throws IOException {}

    /**
     * Performs a read, which sees all earlier operations. Closing a snapshot returns {@link ReadResult.Unavailable}.
     */
    ReadResult read(ReadOp op) throws IOException;

    /**
     * Starts writing a local snapshot under a temporary name. Any one thread may do this while the log thread runs.
     *
     * <p>Closing the stream fsyncs and verifies the file, after which {@link StoreOp.PublishSnapshot} may follow. If
     * the application fails midway, close the stream and call {@link #discardSnapshot} instead: the file has valid
     * checksums but incomplete content.
     */
    OutputStream writeSnapshot(SnapshotHeader header) throws IOException;

    /** Like {@link #writeSnapshot(SnapshotHeader)}, which writes format 1. Format 2 has one section per mount. */
    default OutputStream writeSnapshot(SnapshotHeader header, int format) throws IOException {
        if (format != 1) {
            throw new IOException("This store cannot write snapshot format " + format);
        }
        return writeSnapshot(header);
    }

    /** Returns the format of a published or installed snapshot. Any thread. */
    default int snapshotFormat(Zxid zxid) throws IOException {
        return 1;
    }

    /** Returns the size of a published or installed snapshot's file. Any thread. */
    default long snapshotBytes(Zxid zxid) throws IOException {
        return 0;
    }

    /** Returns the snapshot that a start would use even after a power loss, or {@link Zxid#NONE}. Thread-safe. */
    default Zxid durableSnapshot() {
        return Zxid.NONE;
    }

    /** Deletes a snapshot that will not be published. The writing thread calls this after closing the stream. */
    void discardSnapshot(Zxid zxid) throws IOException;

    /** Returns the full snapshots that this store sends in place of a {@link Checkpoint}. Thread-safe. */
    default Exports exports() {
        throw new UnsupportedOperationException("This store cannot hold a checkpoint");
    }

    /** Returns the size of the log. Call it before the log thread starts. */
    default long logBytes() {
        return 0;
    }

    /**
     * Opens a published or installed snapshot for the application to restore. Checksums are verified while reading.
     * Thread-safe.
     */
    DataInputStream openSnapshot(Zxid zxid) throws IOException;

    /**
     * Whether the directory still exists. If it is deleted while open, writes still succeed but are lost when the
     * process ends. Thread-safe.
     */
    boolean exists() throws IOException;

    /** Returns the files that the next start needs but that are absent, too short, or copies that lack a later write. Log thread. */
    default List<String> lostFiles() throws IOException {
        return List.of();
    }

    /**
     * Takes the directory lock again, in case the operating system has released it. Log thread.
     *
     * @throws io.zab.DataDirectoryException if another process has opened the directory; the store then writes no more
     * @throws IOException if this attempt failed; a later one may succeed
     */
    default void renewLock() throws IOException {}

    /** Returns an estimate of the free space in bytes. Thread-safe. */
    long usableBytes() throws IOException;

    /** Returns the number of fsyncs so far. Thread-safe. */
    long syncs();

    /** Closes all files and unlocks the directory. */
    @Override
    void close() throws IOException;
}
