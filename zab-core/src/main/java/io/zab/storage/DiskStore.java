package io.zab.storage;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.ReadOp;
import io.zab.message.ReadResult;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import io.zab.message.StoreOp;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Store} on a {@link Disk}. This class only orders the writes; {@link SegmentedLog}, {@link MetaFile}
 * and {@link Snapshots} define the formats.
 *
 * <p>Every change except an append commits with one write of {@code meta}. Everything that the new slot refers to is
 * made durable before that write, and everything that it makes obsolete is removed after it.
 */
public final class DiskStore implements Store {
    private final Disk disk;
    private final AtomicLong syncs = new AtomicLong();
    private final Snapshots snapshots;
    private final SegmentCreator segmentFiles;
    private final Recovered recovered;
    private final DiskFile metaFile;
    private final SegmentedLog log;
    private Identity identity;
    private Meta meta;
    /** Whether both meta slots are equal except for the bound, so that losing either is harmless. */
    private boolean metaSlotsMatch;

    private @Nullable Throwable failure;

    private DiskStore(Disk disk, String cluster, PeerId peer, Supplier<StorageId> newStorageId, long segmentBytes)
            throws IOException {
        this.disk = disk;
        Recovery.Opened opened = new Recovery(disk, segmentBytes, syncs).open(cluster, peer, newStorageId);
        identity = opened.identity();
        metaFile = opened.metaFile();
        meta = opened.meta();
        log = opened.log();
        recovered = opened.recovered();
        snapshots = new Snapshots(disk);
        segmentFiles = new SegmentCreator(disk);
    }

    /**
     * Opens and recovers a directory, initialising it if it is empty. A corrupt directory is quarantined and starts
     * empty ({@link Recovered#quarantine}). The store takes ownership of the disk and closes it.
     *
     * @param owner a one-line description of this process, shown to another process that finds the directory locked
     * @param newStorageId supplies the storage id if the directory is initialised
     * @param segmentBytes the size at which a new log segment is started
     * @throws DataDirectoryException if the directory is in use, belongs to another cluster or peer, or has a newer
     *     format; it is left unchanged
     */
    public static DiskStore open(
            Disk disk, String owner, String cluster, PeerId peer, Supplier<StorageId> newStorageId, long segmentBytes)
            throws IOException {
        disk.lock(owner);
        try {
            return new DiskStore(disk, cluster, peer, newStorageId, segmentBytes);
        } catch (IOException | RuntimeException e) {
            try {
                disk.close();
            } catch (IOException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    @Override
    public Recovered recovered() {
        return recovered;
    }

    @Override
    public void perform(StoreOp op) throws IOException {
        requireNotFailed();
        try {
            if (op instanceof StoreOp.Append append) {
                raiseFormatFor(append.batch());
                log.append(append.batch());
            } else if (op instanceof StoreOp.SavePromise save) {
                savePromise(save);
            } else if (op instanceof StoreOp.Truncate truncate) {
                truncate(truncate.to(), truncate.committed());
            } else if (op instanceof StoreOp.ReceiveChunk piece) {
                snapshots.receive(piece.snapshot(), piece.offset(), piece.bytes());
            } else if (op instanceof StoreOp.InstallSnapshot install) {
                install(install.header());
            } else if (op instanceof StoreOp.PublishSnapshot publish) {
                publish(publish.snapshot(), publish.keepFrom());
            } else if (op instanceof StoreOp.Condemn condemn) {
                flush();
                RollbackMarker.write(disk, condemn.why());
            } else {
                throw new IllegalArgumentException("Unknown operation " + op);
            }
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    /** A version without mounts must refuse this directory before it can meet a record that it cannot apply. */
    private void raiseFormatFor(Batch batch) throws IOException {
        if (identity.format() < Identity.FORMAT && batch.usesMounts()) {
            identity = identity.withNewestFormat();
            identity.write(disk);
        }
    }

    @Override
    public void sync() throws IOException {
        requireNotFailed();
        try {
            flush();
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    @Override
    public void prove() throws IOException {
        requireNotFailed();
        try {
            proveDurable();
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    private void proveDurable() throws IOException {
        if (!metaSlotsMatch || meta.bound().isBefore(log.durable())) {
            writeMeta(meta.withBound(log.durable()));
        }
    }

    /**
     * After a failed write or fsync the disk's content is unknown, and another fsync could report success for lost
     * data.
     */
    private void requireNotFailed() throws IOException {
        if (failure != null) {
            throw new IOException(disk.describe() + " failed before and cannot be used until it is reopened", failure);
        }
    }

    /** Writes the appended batches as one group, with one fsync. */
    private void flush() throws IOException {
        if (!log.hasPending()) {
            return;
        }
        if (log.isSegmentFull()) {
            roll();
        }
        log.writePending(meta.number());
    }

    /** Starts a new segment. The meta slot names it before it gets any data, so that losing the file is detected. */
    private void roll() throws IOException {
        SegmentName name = new SegmentName(log.durable(), meta.generation());
        DiskFile file = segmentFiles.tryCreate(name);
        if (file == null) {
            return;
        }
        disk.mark(StorageMark.ROLLED);
        Segment next = log.prepare(name, file);
        writeMeta(meta.withSegment(log.durable(), log.durable()));
        log.roll(next);
    }

    /** Commits a change. The caller must have made everything that the slot refers to durable. */
    private void writeMeta(Meta next) throws IOException {
        MetaFile.write(metaFile, next);
        syncs.incrementAndGet();
        metaSlotsMatch = next.differsOnlyInBound(meta);
        meta = next;
    }

    private void savePromise(StoreOp.SavePromise save) throws IOException {
        if (save.promise().epoch() < meta.promise().epoch()) {
            throw new IllegalStateException(
                    "The accepted epoch must not decrease: " + save.promise() + " after " + meta.promise());
        }
        // A barrier in both directions: earlier records are durable before the accepted epoch is, and the slot is
        // synced here, so no record of the new epoch can reach the disk without it.
        flush();
        writeMeta(meta.withPromise(save.promise(), log.durable()));
        // A snapshot transfer from an earlier epoch is never resumed, and nothing else may ever free its space.
        snapshots.dropReceived();
    }

    private void truncate(Zxid to, Zxid committed) throws IOException {
        flush();
        if (to.equals(log.last())) {
            return;
        }
        log.requireBatchEnd(to);
        Segment next = log.prepare(new SegmentName(to, meta.generation() + 1));
        // Write the slot before truncating. In the other order, a crash in between would leave a log that ends before
        // its durable bound.
        writeMeta(meta.truncatedTo(to, committed));
        log.replaceTail(next);
    }

    private void install(SnapshotHeader header) throws IOException {
        Zxid zxid = header.zxid();
        flush();
        // Make the snapshot durable, then commit it in the slot, then remove the old log. One of the two histories is
        // complete at every moment.
        snapshots.keepReceived(header);
        Segment next = log.prepare(new SegmentName(zxid, meta.generation() + 1));
        writeMeta(meta.replacedBy(zxid));
        log.replaceAll(next);
        snapshots.deleteBefore(zxid);
    }

    private void publish(Zxid zxid, Zxid keepFrom) throws IOException {
        flush();
        if (!zxid.isAfter(meta.base())) {
            snapshots.discardWritten(zxid); // a newer one was installed meanwhile
            log.deleteBefore(Zxid.min(keepFrom, meta.base()));
            return;
        }
        if (zxid.isAfter(log.durable())) {
            throw new IllegalStateException(
                    "Snapshot " + zxid + " is ahead of the log, which ends at " + log.durable());
        }
        log.requireBatchEnd(zxid);
        Zxid former = meta.base();
        snapshots.keepWritten(zxid);
        writeMeta(meta.withBase(zxid, log.durable()));
        // Keep the previous snapshot, which the previous slot needs if the new slot becomes corrupt.
        snapshots.deleteBefore(former);
        // Delete only what the new snapshot covers, regardless of keepFrom.
        log.deleteBefore(Zxid.min(keepFrom, zxid));
    }

    @Override
    public ReadResult read(ReadOp op) throws IOException {
        requireNotFailed();
        if (op instanceof ReadOp.ReadLog read) {
            return readLog(read.after(), read.maxBytes());
        }
        if (op instanceof ReadOp.OpenSnapshot) {
            return openForTransfer();
        }
        if (op instanceof ReadOp.ReadSnapshot read) {
            return readForTransfer(read);
        }
        if (op instanceof ReadOp.CloseSnapshot close) {
            snapshots.release(close.snapshot());
            return new ReadResult.Unavailable("Snapshot " + close.snapshot() + " is closed");
        }
        throw new IllegalArgumentException("Unknown read " + op);
    }

    private ReadResult readLog(Zxid after, int maxBytes) throws IOException {
        if (after.isBefore(log.base())) {
            return new ReadResult.Unavailable(
                    "The log starts at " + log.base() + ", so it cannot return the records after " + after);
        }
        if (!after.isBefore(log.last())) {
            return new ReadResult.Unavailable(
                    "The log ends at " + log.last() + ", so it has no records after " + after);
        }
        return new ReadResult.Batches(log.read(after, maxBytes));
    }

    private ReadResult openForTransfer() throws IOException {
        if (meta.base().equals(Zxid.NONE)) {
            return new ReadResult.Unavailable("There is no snapshot");
        }
        DiskFile file = snapshots.acquire(meta.base());
        return new ReadResult.SnapshotOpened(snapshots.header(meta.base()), file.size());
    }

    private ReadResult readForTransfer(ReadOp.ReadSnapshot read) throws IOException {
        ByteBuffer bytes = snapshots.read(read.snapshot(), read.offset(), read.maxBytes());
        return bytes == null
                ? new ReadResult.Unavailable("Snapshot " + read.snapshot() + " is not open")
                : new ReadResult.SnapshotBytes(bytes);
    }

    @Override
    public OutputStream writeSnapshot(SnapshotHeader header) throws IOException {
        return writeSnapshot(header, 1);
    }

    @Override
    public OutputStream writeSnapshot(SnapshotHeader header, int format) throws IOException {
        return snapshots.write(header, format);
    }

    @Override
    public int snapshotFormat(Zxid zxid) throws IOException {
        try (DiskFile file = disk.open(Snapshots.path(zxid), false)) {
            return SnapshotFormat.formatOf(file);
        }
    }

    @Override
    public void discardSnapshot(Zxid zxid) throws IOException {
        snapshots.discardWritten(zxid);
    }

    @Override
    public DataInputStream openSnapshot(Zxid zxid) throws IOException {
        return new DataInputStream(snapshots.open(zxid));
    }

    @Override
    public boolean exists() throws IOException {
        return disk.exists(Identity.NAME);
    }

    @Override
    public List<String> lostFiles() throws IOException {
        List<String> lost = new ArrayList<>();
        if (!disk.exists(Identity.NAME)) {
            lost.add(Identity.NAME);
        }
        if (!disk.exists(MetaFile.NAME) || disk.isReplaced(MetaFile.NAME) || metaFile.size() == 0) {
            lost.add(MetaFile.NAME);
        }
        if (!meta.base().equals(Zxid.NONE) && !disk.exists(Snapshots.path(meta.base()))) {
            lost.add(Snapshots.path(meta.base()));
        }
        lost.addAll(log.lostSegments());
        return lost;
    }

    @Override
    public void renewLock() throws IOException {
        try {
            disk.renewLock();
        } catch (DataDirectoryException e) {
            failure = e;
            throw e;
        }
    }

    @Override
    public long usableBytes() throws IOException {
        return disk.usableBytes();
    }

    @Override
    public long syncs() {
        return syncs.get();
    }

    /** Records the durable bound, so that the next start has nothing to rewrite, and unlocks the directory. */
    @Override
    public void close() throws IOException {
        // Resources close in reverse order, so the lock is released after all files are closed.
        try (disk;
                snapshots;
                metaFile;
                log) {
            if (failure == null) {
                failure = new IOException("The store is closed");
                flush();
                proveDurable();
            }
        }
    }
}
