package io.zab.storage;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.Zxid;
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
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Store} on a {@link Disk}. This class only orders the writes; {@link SegmentedLog}, {@link MetaFile}
 * and {@link Snapshots} define the formats.
 *
 * <p>Every change except an append commits with one write of {@code meta}. Everything that the new slot refers to is
 * made durable before that write, and everything that it makes obsolete is removed after it. Changes that no commit
 * depends on are left to {@link Housekeeping}. All others first wait for it.
 */
public final class DiskStore implements Store {
    private final Disk disk;
    private final AtomicLong syncs;
    private final Snapshots snapshots;
    private final Exports exports;
    private final SegmentCreator segmentFiles;
    private final Recovered recovered;
    private final MetaWriter meta;
    private final SegmentedLog log;
    private final Housekeeping housekeeping;
    private final SpareSegments spares;

    /** The base once all housekeeping is done. */
    private Zxid base;

    private List<String> lost = List.of();
    private @Nullable Throwable failure;

    private DiskStore(
            Disk disk,
            Recovery.Opened opened,
            AtomicLong syncs,
            long segmentBytes,
            Background background,
            LongSupplier salts) {
        this.disk = disk;
        this.syncs = syncs;
        meta = new MetaWriter(opened.metaFile(), opened.meta(), syncs);
        base = opened.meta().base();
        log = opened.log();
        recovered = opened.recovered();
        snapshots = new Snapshots(disk);
        exports = new Exports(disk);
        segmentFiles = new SegmentCreator(disk);
        housekeeping = new Housekeeping(background);
        spares = new SpareSegments(disk, segmentBytes, salts, meta, housekeeping, syncs);
    }

    /** Opens a directory for a caller that does all the work on its own thread, and keeps no spares. */
    public static DiskStore open(
            Disk disk, String owner, String cluster, PeerId peer, Supplier<StorageId> newStorageId, long segmentBytes)
            throws IOException {
        LongSupplier salts = () -> {
            throw new IllegalStateException("This store was opened without salts, so it cannot keep spares");
        };
        return open(disk, owner, cluster, peer, newStorageId, segmentBytes, Background.INLINE, salts);
    }

    /**
     * Opens and recovers a directory, initialising it if it is empty. A corrupt directory is quarantined and starts
     * empty ({@link Recovered#quarantine}). The store takes ownership of the disk and closes it.
     *
     * @param owner a one-line description of this process, shown to another process that finds the directory locked
     * @param newStorageId supplies the storage id if the directory is initialised
     * @param segmentBytes the size at which a new log segment is started
     * @param salts supplies random numbers that the application's users cannot predict
     * @throws DataDirectoryException if the directory is in use, belongs to another cluster or peer, or has a newer
     *     format; it is left unchanged
     */
    public static DiskStore open(
            Disk disk,
            String owner,
            String cluster,
            PeerId peer,
            Supplier<StorageId> newStorageId,
            long segmentBytes,
            Background background,
            LongSupplier salts)
            throws IOException {
        disk.lock(owner);
        try {
            AtomicLong syncs = new AtomicLong();
            Recovery.Opened opened = new Recovery(disk, segmentBytes, syncs).open(cluster, peer, newStorageId);
            return new DiskStore(disk, opened, syncs, segmentBytes, background, salts);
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
            switch (op) {
                case StoreOp.Append append -> log.append(append.batch());
                case StoreOp.SavePromise save -> savePromise(save);
                case StoreOp.Truncate truncate -> truncate(truncate.to(), truncate.committed());
                case StoreOp.ReceiveChunk piece -> snapshots.receive(piece.snapshot(), piece.offset(), piece.bytes());
                case StoreOp.InstallSnapshot install -> install(install.header());
                case StoreOp.PublishSnapshot publish -> publish(publish.snapshot(), publish.keepFrom());
                case StoreOp.Condemn condemn -> {
                    flush();
                    housekeeping.finish();
                    RollbackMarker.write(disk, condemn.why());
                }
            }
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
            throw e;
        }
    }

    @Override
    public void sync() throws IOException {
        requireNotFailed();
        try {
            flush();
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
            throw e;
        }
    }

    @Override
    public void prove() throws IOException {
        requireNotFailed();
        try {
            Zxid durable = log.durable();
            if (!housekeeping.isIdle() || !meta.proves(durable)) {
                housekeeping.add(() -> meta.prove(durable));
            }
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
            throw e;
        }
    }

    @Override
    public void reviewSpares(boolean diskHasSpace) throws IOException {
        requireNotFailed();
        try {
            disk.retryDiscards();
            exports.onSecond(diskHasSpace);
            spares.onSecond(diskHasSpace);
        } catch (IOException | RuntimeException | Error e) {
            fail(e);
            throw e;
        }
    }

    private void fail(Throwable cause) {
        failure = cause;
        housekeeping.cancel();
    }

    /**
     * After a failed write or fsync the disk's content is unknown, and another fsync could report success for lost
     * data.
     */
    private void requireNotFailed() throws IOException {
        if (failure != null) {
            throw new IOException(disk.describe() + " failed before and cannot be used until it is reopened", failure);
        }
        try {
            housekeeping.requireNotFailed();
        } catch (IOException e) {
            fail(e);
            throw e;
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
        log.writePending(meta.current().number());
    }

    private void roll() throws IOException {
        if (!rollToSpare()) {
            housekeeping.finish(); // This may make a spare ready.
            if (!rollToSpare()) {
                rollToNewFile();
            }
        }
    }

    private boolean rollToSpare() throws IOException {
        Segment next = spares.take(log.durable());
        if (next == null) {
            return false;
        }
        log.switchTo(next);
        spares.rename(next.name());
        spares.onRoll();
        return true;
    }

    /** The meta slot names the segment before it gets any data, so that losing the file is detected. */
    private void rollToNewFile() throws IOException {
        SegmentName name = new SegmentName(log.durable(), meta.current().generation());
        DiskFile file = segmentFiles.tryCreate(name);
        if (file == null) {
            return;
        }
        disk.mark(StorageMark.ROLLED);
        Segment next = log.prepare(name, file);
        meta.write(meta.current().withSegment(log.durable(), log.durable()));
        log.roll(next);
        spares.onRoll();
    }

    private void savePromise(StoreOp.SavePromise save) throws IOException {
        if (save.promise().epoch() < meta.current().promise().epoch()) {
            throw new IllegalStateException("The accepted epoch must not decrease: " + save.promise() + " after "
                    + meta.current().promise());
        }
        // A barrier in both directions: earlier records are durable before the accepted epoch is, and the slot is
        // synced here, so no record of the new epoch can reach the disk without it.
        flush();
        housekeeping.finish();
        meta.write(meta.current().withPromise(save.promise(), log.durable()));
        // A snapshot transfer from an earlier epoch is never resumed, and nothing else may ever free its space.
        snapshots.dropReceived();
    }

    private void truncate(Zxid to, Zxid committed) throws IOException {
        flush();
        if (to.equals(log.last())) {
            return;
        }
        log.requireBatchEnd(to);
        housekeeping.finish();
        Segment next = log.prepare(new SegmentName(to, meta.current().generation() + 1));
        // Write the slot before truncating. In the other order, a crash in between would leave a log that ends before
        // its durable bound.
        meta.write(meta.current().truncatedTo(to, committed));
        log.replaceTail(next);
    }

    private void install(SnapshotHeader header) throws IOException {
        Zxid zxid = header.zxid();
        flush();
        housekeeping.finish();
        // Make the snapshot durable, then commit it in the slot, then remove the old log. One of the two histories is
        // complete at every moment.
        snapshots.keepReceived(header);
        Segment next = log.prepare(new SegmentName(zxid, meta.current().generation() + 1));
        meta.write(meta.current().replacedBy(zxid));
        log.replaceAll(next);
        base = zxid;
        snapshots.deleteBefore(zxid);
        exports.drop();
    }

    private void publish(Zxid zxid, Zxid keepFrom) throws IOException {
        flush();
        exports.dropBefore(keepFrom);
        if (!zxid.isAfter(base)) {
            // A newer one was installed meanwhile, or this is the base again.
            housekeeping.add(() -> snapshots.discardWritten(zxid));
            log.retireBefore(Zxid.min(keepFrom, base), spares);
            return;
        }
        if (zxid.isAfter(log.durable())) {
            throw new IllegalStateException(
                    "Snapshot " + zxid + " is ahead of the log, which ends at " + log.durable());
        }
        log.requireBatchEnd(zxid);
        Zxid former = base;
        Zxid durable = log.durable();
        base = zxid;
        housekeeping.add(() -> snapshots.keepWritten(zxid));
        housekeeping.add(() -> meta.write(meta.current().withBase(zxid, durable)));
        // Keep the previous snapshot, which the previous slot needs if the new slot becomes corrupt.
        housekeeping.add(() -> snapshots.deleteBefore(former));
        // Delete only what the new snapshot covers, regardless of keepFrom.
        log.retireBefore(Zxid.min(keepFrom, zxid), spares);
    }

    @Override
    public ReadResult read(ReadOp op) throws IOException {
        requireNotFailed();
        return switch (op) {
            case ReadOp.ReadLog read -> readLog(read.after(), read.maxBytes());
            case ReadOp.OpenSnapshot _ -> openForTransfer();
            case ReadOp.ReadSnapshot read -> readForTransfer(read);
            case ReadOp.CloseSnapshot close -> {
                if (!exports.release(close.snapshot())) {
                    snapshots.release(close.snapshot());
                }
                yield new ReadResult.Unavailable("Snapshot " + close.snapshot() + " is closed");
            }
        };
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
        if (base.equals(Zxid.NONE)) {
            return new ReadResult.Unavailable("There is no snapshot");
        }
        if (!meta.current().base().equals(base)) {
            housekeeping.finish();
        }
        if (exports.holds(base) || isCheckpoint(base)) {
            return exports.open();
        }
        DiskFile file = snapshots.acquire(base);
        Snapshots.requireOwnHead(disk, file, base);
        return new ReadResult.SnapshotOpened(snapshots.header(base), file.size());
    }

    /** Verifies the head, because a corrupt format byte would make a sender wait for an export that never comes. */
    private boolean isCheckpoint(Zxid zxid) throws IOException {
        if (snapshotFormat(zxid) != Checkpoint.SNAPSHOT_FORMAT) {
            return false;
        }
        snapshots.open(zxid).close();
        return true;
    }

    private ReadResult readForTransfer(ReadOp.ReadSnapshot read) throws IOException {
        ByteBuffer bytes = exports.read(read.snapshot(), read.offset(), read.maxBytes());
        if (bytes == null) {
            bytes = snapshots.read(read.snapshot(), read.offset(), read.maxBytes());
        }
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
    public long snapshotBytes(Zxid zxid) throws IOException {
        try (DiskFile file = disk.open(Snapshots.path(zxid), false)) {
            return file.size();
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
    public Exports exports() {
        return exports;
    }

    @Override
    public long logBytes() {
        return log.bytes();
    }

    @Override
    public boolean exists() throws IOException {
        return disk.exists(Identity.NAME);
    }

    @Override
    public List<String> lostFiles() throws IOException {
        if (!housekeeping.isIdle()) {
            return lost; // Files are being renamed.
        }
        List<String> found = new ArrayList<>();
        if (lacks(Identity.NAME, 1)) {
            found.add(Identity.NAME);
        }
        if (lacks(MetaFile.NAME, 1) || meta.wasReplaced(disk)) {
            found.add(MetaFile.NAME);
        }
        if (!base.equals(Zxid.NONE) && lacks(Snapshots.path(base), 1)) {
            found.add(Snapshots.path(base));
        }
        for (Segment segment : log.segmentsAfter(base)) {
            if (lacks(segment.path(), segment.end()) || segment.wasTruncated() || segment.wasReplaced(disk)) {
                found.add(segment.path());
            }
        }
        lost = List.copyOf(found);
        return lost;
    }

    private boolean lacks(String name, long bytes) throws IOException {
        return !disk.exists(name) || disk.isShorter(name, bytes);
    }

    @Override
    public void renewLock() throws IOException {
        try {
            disk.renewLock();
        } catch (DataDirectoryException e) {
            fail(e);
            throw e;
        }
    }

    @Override
    public long usableBytes() throws IOException {
        return disk.usableBytes();
    }

    @Override
    public Zxid durableSnapshot() {
        return meta.current().base();
    }

    @Override
    public long syncs() {
        return syncs.get();
    }

    /** Frees the spares, records the durable bound so that the next start has nothing to rewrite, and unlocks. */
    @Override
    public void close() throws IOException {
        // Resources close in reverse order, so the lock is released after all files are closed.
        try (disk;
                exports;
                snapshots;
                meta;
                log;
                spares;
                housekeeping) {
            if (failure == null) {
                failure = new IOException("The store is closed");
                housekeeping.requireNotFailed();
                flush();
                spares.freeAll();
                housekeeping.finish();
                meta.prove(log.durable());
            }
        }
    }
}
