package io.zab.message;

import io.zab.Zxid;
import java.nio.ByteBuffer;

/**
 * A write operation on the log. Operations are numbered and performed in order. "Durable through n" means that all
 * operations up to n survive a power loss, except that a {@link PublishSnapshot} may complete later.
 */
public sealed interface StoreOp {
    /**
     * Saves the accepted epoch. This is a write barrier: earlier operations become durable before it, and later ones
     * after it.
     */
    record SavePromise(Promise promise) implements StoreOp {}

    /** Appends a batch to the log. */
    record Append(Batch batch) implements StoreOp {}

    /**
     * Removes all records after {@code to}, which must be the end of a batch at or after the base. Also saves the
     * commit point, because the seal that proved it may be among the removed records.
     */
    record Truncate(Zxid to, Zxid committed) implements StoreOp {}

    /** Writes a chunk of a received snapshot to a temporary file. Offset 0 starts a new file. */
    record ReceiveChunk(Zxid snapshot, long offset, ByteBuffer bytes) implements StoreOp {}

    /**
     * Verifies the received snapshot and atomically replaces the base and the log with it. The log is then empty and
     * starts at the snapshot's zxid.
     */
    record InstallSnapshot(SnapshotHeader header) implements StoreOp {}

    /**
     * Makes a local snapshot, already durable under its temporary name, the one from which this peer recovers. Then
     * deletes all older snapshots but one, and the segments that end at or before {@code keepFrom}.
     *
     * <p>A snapshot that a received one has superseded is deleted instead. Publishing the current base again only
     * deletes segments that were still needed earlier.
     */
    record PublishSnapshot(Zxid snapshot, Zxid keepFrom) implements StoreOp {}

    /**
     * Marks this directory as rolled back, so that the next start quarantines it (rule B9). This is the last operation
     * of a process.
     *
     * @param why a description for operators
     */
    record Condemn(String why) implements StoreOp {}
}
