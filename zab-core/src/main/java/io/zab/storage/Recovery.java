package io.zab.storage;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.HistoryRange;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.message.StorageId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a data directory in two phases: it validates everything without writing, then cleans up after crashes. Recovery
 * is itself crash-safe, because every step leaves a directory that recovers to the same history.
 *
 * <p>A corrupt directory, or one marked as rolled back (rule B9), is quarantined (rule B8) and replaced by an empty one
 * with a new storage id. Its earlier acknowledgements can no longer be trusted, so it must not vote until it has caught
 * up from a leader that was elected without it.
 */
final class Recovery {
    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);
    private static final String CHECK_THE_DISK = ". Check the disk, which may be failing";

    private final Disk disk;
    private final long segmentBytes;
    private final AtomicLong syncs;

    /**
     * An opened directory.
     *
     * @param metaFile the open meta file, whose newest slot is durable
     * @param log the log, fully durable and with an empty newest segment
     */
    record Opened(DiskFile metaFile, Meta meta, SegmentedLog log, Recovered recovered) {}

    Recovery(Disk disk, long segmentBytes, AtomicLong syncs) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.syncs = syncs;
    }

    /**
     * Opens this peer's directory. Initialises it if it is new, corrupt or marked as rolled back.
     *
     * @throws DataDirectoryException if it belongs to another peer or has a newer format, in which case it is
     *     unchanged, or if the quarantine fails, in which case no file is lost
     */
    Opened open(String cluster, PeerId peer, Supplier<StorageId> newStorageId) throws IOException {
        try {
            try {
                if (!disk.exists(Identity.NAME)) {
                    finishQuarantine();
                    requireNeverFormed();
                    requireNoDatabase();
                    format(new Identity(cluster, peer, newStorageId.get(), Quarantine.newest(disk)));
                }
                if (!RollbackMarker.exists(disk)) {
                    return read(cluster, peer);
                }
                Identity.read(disk).check(cluster, peer, disk.describe());
                int number = quarantine(RollbackMarker.read(disk));
                format(new Identity(cluster, peer, newStorageId.get(), number));
            } catch (Corruption corruption) {
                int number = quarantine(corruption.getMessage() + CHECK_THE_DISK);
                format(new Identity(cluster, peer, newStorageId.get(), number));
            }
            return read(cluster, peer);
        } catch (NewerFormat e) {
            throw new DataDirectoryException("In " + disk.describe() + ", " + e.getMessage() + ".", e);
        } catch (Corruption e) {
            throw new DataDirectoryException(
                    "In " + disk.describe() + ", which was just initialised, " + e.getMessage()
                            + ". This disk loses written data: give the peer an empty directory on another disk.",
                    e);
        }
    }

    private Opened read(String cluster, PeerId peer) throws IOException {
        DiskFile metaFile = null;
        try {
            Identity identity = Identity.read(disk);
            identity.check(cluster, peer, disk.describe());
            requireFile(MetaFile.NAME);
            metaFile = disk.open(MetaFile.NAME, false);
            MetaFile.Found found = MetaFile.read(metaFile);
            SnapshotHeader snapshot = readBase(found.meta());
            LogScan scan = LogScan.read(disk, found.meta(), new LogSummary(snapshot));
            found.notes().forEach(note -> warn("{}: {}", disk.describe(), note));
            try {
                if (identity.format() < Identity.FORMAT) {
                    identity.withNewestFormat().write(disk);
                }
                return repair(identity, metaFile, found.meta(), snapshot, scan);
            } catch (IOException | RuntimeException e) {
                scan.close();
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            closeQuietly(metaFile, e);
            throw e;
        }
    }

    /**
     * Resumes an interrupted quarantine. Files found beside an older quarantine without an identity are quarantined
     * too.
     */
    private void finishQuarantine() throws IOException {
        if (!Quarantine.isUnfinished(disk)) {
            return;
        }
        Quarantine.resume(disk);
        if (notNewReason() != null || isCorruptMetaLeft()) {
            quarantine(Quarantine.UNFINISHED_REASON);
        }
    }

    /**
     * Whether a corrupt meta file has yet to be moved. It looks like a torn first write, but must not be overwritten.
     */
    private boolean isCorruptMetaLeft() throws IOException {
        int number = Quarantine.newest(disk);
        if (!disk.exists(MetaFile.NAME) || disk.exists(Quarantine.path(number) + "/" + MetaFile.NAME)) {
            return false;
        }
        try (DiskFile file = disk.open(MetaFile.NAME, false)) {
            return file.size() > 0 && MetaFile.find(file, new ArrayList<>()) == null;
        }
    }

    /** Quarantines the directory's files and returns the number of the folder. */
    private int quarantine(String reason) throws IOException {
        int number;
        try {
            number = Quarantine.moveFiles(disk);
        } catch (IOException e) {
            throw new DataDirectoryException(
                    "In " + disk.describe() + ", " + reason + ". Its files could not be moved to "
                            + Quarantine.FOLDER + ": " + e
                            + ". No file is lost, and the next start resumes the move:"
                            + " check the disk, permissions and free space, then start again",
                    e);
        }
        warn(
                "{}: {}. All files were moved to {}; none was deleted. This peer starts with an empty"
                        + " directory and a new storage id. It is a learner until it has caught up from a leader that"
                        + " was elected without it, and then becomes a voting member automatically. After that, the"
                        + " quarantined files may be deleted",
                disk.describe(),
                reason,
                Quarantine.path(number));
        return number;
    }

    private static void closeQuietly(@Nullable DiskFile file, Exception cause) {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private void requireFile(String name) throws IOException {
        if (!disk.exists(name)) {
            throw new Corruption(name, 0, "the file is missing");
        }
    }

    /** Initialises an empty directory. The identity is written last; until it exists, a restart repeats all steps. */
    private void format(Identity identity) throws IOException {
        requireNeverFormed();
        if (disk.exists(SegmentName.FOLDER)) {
            disk.mark(StorageMark.MADE_AGAIN);
        }
        disk.createFolder(SegmentName.FOLDER);
        disk.createFolder(Snapshots.FOLDER);
        try (DiskFile segment =
                disk.open(new SegmentName(Meta.FIRST.segment(), Meta.FIRST.generation()).path(), true)) {
            segment.setSize(0);
            segment.sync();
        }
        disk.syncDirectory(SegmentName.FOLDER);
        try (DiskFile file = disk.open(MetaFile.NAME, true)) {
            file.setSize(0);
            MetaFile.write(file, Meta.FIRST);
        }
        disk.syncDirectory("");
        identity.write(disk);
    }

    /** The log's volume may be lost. The node must then not form a new cluster as if it had never had data. */
    private void requireNoDatabase() throws IOException {
        if (!disk.databases().isEmpty()) {
            throw new Corruption(Identity.NAME, 0, "the file is missing, but there is a database");
        }
    }

    private void requireNeverFormed() throws IOException {
        String reason = notNewReason();
        if (reason != null) {
            throw new Corruption(Identity.NAME, 0, "the file is missing, but " + reason);
        }
    }

    /**
     * Returns why a directory without an identity cannot be new, or null if it holds only what an interrupted
     * {@link #format} leaves.
     */
    private @Nullable String notNewReason() throws IOException {
        if (RollbackMarker.exists(disk)) {
            return "the directory is marked as rolled back";
        }
        if (disk.exists(MetaFile.NAME)) {
            try (DiskFile file = disk.open(MetaFile.NAME, false)) {
                Meta meta = MetaFile.find(file, new ArrayList<>());
                if (meta != null && !meta.equals(Meta.FIRST)) {
                    return "meta says " + meta;
                }
            }
        }
        for (String name : disk.list(SegmentName.FOLDER)) {
            if (SegmentName.parse(name) != null || SegmentName.parseSpare(name) != SegmentName.NO_SALT) {
                try (DiskFile file = disk.open(SegmentName.FOLDER + "/" + name, false)) {
                    if (file.size() > 0) {
                        return "there is a log";
                    }
                }
            }
        }
        for (String name : disk.list(Snapshots.FOLDER)) {
            if (Snapshots.parse(name) != null) {
                return "there are snapshots";
            }
        }
        return null;
    }

    private @Nullable SnapshotHeader readBase(Meta meta) throws IOException {
        if (meta.base().equals(Zxid.NONE)) {
            return null;
        }
        String path = Snapshots.path(meta.base());
        requireFile(path);
        try (DiskFile file = disk.open(path, false)) {
            return Snapshots.verify(disk, file, meta.base());
        }
    }

    /** The second phase: validation has passed, and the directory may now be modified. */
    private Opened repair(
            Identity identity, DiskFile metaFile, Meta found, @Nullable SnapshotHeader snapshot, LogScan scan)
            throws IOException {
        // A copy of the directory may omit this folder if it was empty, which would make every snapshot fail.
        disk.createFolder(Snapshots.FOLDER);
        // The slot may exist only in the page cache, after a kill or a failed fsync. Rewrite it in place. Writing the
        // next number would overwrite the previous slot, which is the fallback if this one is lost.
        MetaFile.write(metaFile, found);
        // The identity's directory entry may also be unsynced, if the process that created it was killed.
        disk.syncDirectory("");
        syncs.addAndGet(2);
        Meta settled = settleSpare(metaFile, found, scan);
        deleteLeftovers(found, scan.leftovers());

        SegmentedLog log =
                new SegmentedLog(disk, segmentBytes, syncs, scan.segments(), scan.last(), scan.groupNumber());
        Meta meta;
        try {
            meta = scan.unproven().isEmpty() && scan.torn() == null
                    ? continueGeneration(metaFile, settled, log)
                    : rewrite(metaFile, settled, log, scan);
        } catch (IOException | RuntimeException e) {
            log.close(); // the scan does not own the newly created segment
            throw e;
        }
        HistoryRange range = new HistoryRange(log.base(), scan.summary().ends());
        Recovered recovered = new Recovered(
                identity.storage(),
                meta.promise(),
                snapshot,
                range,
                scan.summary().configurations(),
                meta.committed(),
                identity.quarantine());
        return new Opened(metaFile, meta, log, recovered);
    }

    /**
     * Durably renames the spare that {@code meta} names if the log continues in it, and then drops it from the slot. No
     * spare outlives a process, because a lost write may have used its salt.
     */
    private Meta settleSpare(DiskFile metaFile, Meta found, LogScan scan) throws IOException {
        if (found.spare() == SegmentName.NO_SALT) {
            return found;
        }
        for (Segment segment : scan.segments()) {
            segment.completeRename(disk);
        }
        // A killed process may have renamed it without syncing the folder.
        disk.syncDirectory(SegmentName.FOLDER);
        Meta settled = found.withoutSpare();
        MetaFile.write(metaFile, settled);
        // Neither slot may name an unused spare when it is deleted.
        MetaFile.write(metaFile, settled.next());
        syncs.addAndGet(3);
        return settled.next();
    }

    private void deleteLeftovers(Meta meta, List<String> leftoverSegments) throws IOException {
        for (String path : leftoverSegments) {
            disk.mark(StorageMark.LEFTOVER_SEGMENT_DELETED);
            SegmentName name = SegmentName.parse(path.substring(SegmentName.FOLDER.length() + 1));
            if (name != null && name.generation() > meta.generation()) {
                disk.delete(path); // It would become a part of the log when its generation is used again.
            } else {
                disk.discard(path);
            }
        }
        for (String name : disk.list(Snapshots.FOLDER)) {
            Zxid zxid = Snapshots.parse(name);
            if (Snapshots.isTemporary(name) || zxid != null && zxid.isAfter(meta.base())) {
                disk.mark(StorageMark.LEFTOVER_SNAPSHOT_DELETED);
                disk.discard(Snapshots.FOLDER + "/" + name);
            }
        }
    }

    /** Continues a fully proven log in a new segment, so that no group overwrites bytes of unknown state. */
    private Meta continueGeneration(DiskFile metaFile, Meta found, SegmentedLog log) throws IOException {
        disk.mark(StorageMark.NOTHING_UNPROVEN);
        Segment next = log.prepare(new SegmentName(log.last(), found.generation()));
        Meta meta = found.withSegment(log.last(), log.last());
        MetaFile.write(metaFile, meta);
        syncs.incrementAndGet();
        log.roll(next);
        return meta;
    }

    /**
     * Makes the records after the durable bound durable. They may exist only in the page cache, and an fsync that
     * failed once may falsely succeed, so they are copied to a new file. Writing the meta slot commits the copies. The
     * originals are then removed, along with any torn tail.
     */
    private Meta rewrite(DiskFile metaFile, Meta found, SegmentedLog log, LogScan scan) throws IOException {
        Zxid bound = scan.bound();
        LogScan.Torn torn = scan.torn();
        if (torn != null) {
            disk.mark(StorageMark.TORN_TAIL_CUT);
            info(
                    "{}: truncated a torn tail from {} at offset {} ({}); the log ends at {}, durable up to {}",
                    disk.describe(),
                    torn.file(),
                    torn.offset(),
                    torn.why(),
                    scan.last(),
                    bound);
        }
        if (!scan.unproven().isEmpty()) {
            disk.mark(StorageMark.UNPROVEN_COPIED);
        }
        Segment copies = log.prepare(new SegmentName(bound, found.generation() + 1));
        log.copyInto(copies, scan.unproven(), found.number());
        Meta meta = found.withGeneration(bound, scan.last());
        MetaFile.write(metaFile, meta);
        // Write both slots before removing the originals. Otherwise one lost sector would bring back a slot that does
        // not refer to the copies.
        Meta again = meta.withBound(scan.last());
        MetaFile.write(metaFile, again);
        syncs.addAndGet(2);
        log.replaceTail(copies);
        return again;
    }

    private void warn(String format, Object... arguments) {
        if (disk.isSimulated()) {
            LOG.trace(format, arguments);
        } else {
            LOG.warn(format, arguments);
        }
    }

    private void info(String format, Object... arguments) {
        if (disk.isSimulated()) {
            LOG.trace(format, arguments);
        } else {
            LOG.info(format, arguments);
        }
    }
}
