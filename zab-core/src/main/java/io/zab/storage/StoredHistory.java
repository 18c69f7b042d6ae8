package io.zab.storage;

import io.zab.DataDirectoryException;
import io.zab.SalvagePlan;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.SnapshotHeader;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history that a start would recover from a directory: the base snapshot and the log. Of a corrupt directory,
 * it reads the {@link IntactPrefix}. It writes nothing.
 */
public final class StoredHistory implements AutoCloseable {
    private static final int WINDOW_BYTES = 1024 * 1024;

    private interface Log {
        void read(Consumer<Batch> reader) throws IOException;
    }

    private final Disk disk;
    private final @Nullable SnapshotHeader snapshot;
    private final SalvagePlan plan;
    private final Log log;
    private final Closeable files;

    private StoredHistory(Disk disk, @Nullable SnapshotHeader snapshot, SalvagePlan plan, Log log, Closeable files) {
        this.disk = disk;
        this.snapshot = snapshot;
        this.plan = plan;
        this.log = log;
        this.files = files;
    }

    /**
     * Validates a directory, which the caller has locked. A torn tail is left out, as at a start.
     *
     * @throws DataDirectoryException if it has no readable history, has a newer format or is not a data directory
     */
    public static StoredHistory open(Disk disk) throws IOException {
        try {
            try {
                return openIntact(disk);
            } catch (Corruption e) {
                return openCorrupt(disk, e);
            }
        } catch (NewerFormat e) {
            throw new DataDirectoryException("In " + disk.describe() + ", " + e.getMessage(), e);
        }
    }

    private static StoredHistory openIntact(Disk disk) throws IOException {
        openExisting(disk, Identity.NAME).close();
        Identity.read(disk);
        Meta meta;
        try (DiskFile file = openExisting(disk, MetaFile.NAME)) {
            meta = MetaFile.read(file).meta();
        }
        SnapshotHeader snapshot = meta.base().equals(Zxid.NONE) ? null : verifySnapshot(disk, meta.base());
        LogScan scan = LogScan.read(disk, meta, new LogSummary(snapshot));
        if (!scan.summary().isSealed()) {
            scan.close();
            throw nothingToSalvage(disk, "its node never joined a cluster");
        }
        SalvagePlan plan =
                new SalvagePlan(scan.last(), scan.last(), meta.promise().epoch(), List.of());
        return new StoredHistory(disk, snapshot, plan, reader -> readLog(scan, meta.base(), reader), scan::close);
    }

    private static StoredHistory openCorrupt(Disk disk, Corruption first) throws IOException {
        IntactPrefix prefix = new IntactPrefix(disk);
        boolean marked = disk.exists(Identity.NAME) || disk.exists(MetaFile.NAME);
        if (!prefix.isFormed()) {
            throw nothingToSalvage(
                    disk,
                    marked
                            ? "neither a snapshot nor the start of the log is intact: " + first.getMessage()
                            : "it is not a complete data directory: it has no file " + Identity.NAME);
        }
        List<Inspection.Found> found = new ArrayList<>();
        found.add(new Inspection.Found(first.file(), first.offset(), first.reason()));
        if (marked) {
            // A negative offset is the rollback marker, which is not corruption.
            Inspection.of(disk).damages().stream()
                    .filter(other -> other.offset() >= 0 && !other.equals(found.getFirst()))
                    .forEach(found::add);
        }
        SalvagePlan plan = new SalvagePlan(
                prefix.last(),
                prefix.lastKnown(),
                prefix.highestEpoch(),
                found.stream().map(Inspection.Found::toString).toList());
        return new StoredHistory(disk, prefix.snapshot(), plan, prefix::read, () -> {});
    }

    private static DataDirectoryException nothingToSalvage(Disk disk, String reason) throws IOException {
        int quarantine = Quarantine.newest(disk);
        return new DataDirectoryException(disk.describe() + " has nothing to salvage, because " + reason + ". "
                + (quarantine == 0
                        ? "Use another node's directory, or a backup"
                        : "Its earlier files are in its folder " + Quarantine.path(quarantine)
                                + ": salvage that folder"));
    }

    static DiskFile openExisting(Disk disk, String name) throws IOException {
        if (!disk.exists(name)) {
            throw new Corruption(name, 0, "the file is missing");
        }
        return disk.open(name, false);
    }

    private static SnapshotHeader verifySnapshot(Disk disk, Zxid zxid) throws IOException {
        try (DiskFile file = openExisting(disk, Snapshots.path(zxid))) {
            return Snapshots.verify(disk, file, zxid);
        }
    }

    /**
     * Returns this history, or one from an older snapshot if this one starts after {@code from}. The result has the same
     * plan, and needs no closing.
     *
     * @throws DataDirectoryException if the log after the older snapshot does not reach {@code to}
     */
    public StoredHistory covering(Zxid from, Zxid to) throws IOException {
        if (snapshot == null || !snapshot.zxid().isAfter(from)) {
            return this;
        }
        IntactPrefix older = new IntactPrefix(disk, from);
        if (older.last().isBefore(to)) {
            throw new DataDirectoryException(disk.describe() + " no longer holds the whole log up to " + to
                    + ", because a snapshot has replaced it. A remaining segment may still contain that record."
                    + " The directory can be salvaged up to "
                    + (older.isFormed() ? older.last() + ", or up to " : "") + snapshot.zxid()
                    + " or later. Otherwise use another node's directory, or a backup");
        }
        return new StoredHistory(disk, older.snapshot(), plan, older::read, () -> {});
    }

    /** Returns the history from the previous snapshot, or else from the beginning. Returns null unless its log reaches {@code to}. */
    public @Nullable StoredHistory previous(Zxid to) throws IOException {
        return snapshot == null
                ? null
                : reaching(new IntactPrefix(disk, new Zxid(snapshot.zxid().value() - 1)), to);
    }

    /** Returns the log after a position that has no snapshot to read. Returns null unless it reaches {@code to}. */
    public @Nullable StoredHistory logAfter(SnapshotHeader start, Zxid to) throws IOException {
        return reaching(new IntactPrefix(disk, start), to);
    }

    private @Nullable StoredHistory reaching(IntactPrefix prefix, Zxid to) {
        return prefix.last().isBefore(to)
                ? null
                : new StoredHistory(disk, prefix.snapshot(), plan, prefix::read, () -> {});
    }

    /** Returns where the history ends, and what corruption has cost. */
    public SalvagePlan plan() {
        return plan;
    }

    /** Returns why the directory is marked as rolled back, or null if it is not. */
    public @Nullable String rollback() throws IOException {
        return RollbackMarker.exists(disk) ? RollbackMarker.read(disk) : null;
    }

    /** Returns the header of the base snapshot, or null if the log starts at the beginning of the history. */
    public @Nullable SnapshotHeader snapshot() {
        return snapshot;
    }

    /** Returns the base snapshot if it is a checkpoint. */
    public @Nullable Checkpoint checkpoint() throws IOException {
        List<Checkpoint> found = new ArrayList<>();
        readSnapshot((format, state) -> {
            if (format == Checkpoint.SNAPSHOT_FORMAT) {
                found.add(Checkpoint.read(new DataInputStream(state.open())));
            }
        });
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Returns whether an observer that skips data wrote the base snapshot. */
    public boolean isIncomplete() throws IOException {
        Checkpoint checkpoint = checkpoint();
        if (snapshot == null || checkpoint != null) {
            return checkpoint != null && checkpoint.innerFormat() == SnapshotFormat.INCOMPLETE;
        }
        try (DiskFile file = disk.open(Snapshots.path(snapshot.zxid()), false)) {
            return SnapshotFormat.formatOf(file) == SnapshotFormat.INCOMPLETE;
        }
    }

    /** Reads the base snapshot. */
    public interface SnapshotReader {
        /** Each call of {@code state} opens another stream, which needs no closing. */
        void read(int format, Source state) throws IOException;
    }

    /** Opens a stream on a snapshot's state. */
    public interface Source {
        InputStream open() throws IOException;
    }

    /** Passes the base snapshot to {@code reader}, if there is one. */
    public void readSnapshot(SnapshotReader reader) throws IOException {
        if (snapshot != null) {
            Zxid base = snapshot.zxid();
            String path = Snapshots.path(base);
            try (DiskFile file = disk.open(path, false)) {
                reader.read(SnapshotFormat.formatOf(file), () -> new SnapshotInput(file, path, base, () -> {}));
            }
        }
    }

    /** Passes every batch after the base snapshot to {@code reader}, whether or not it was committed. */
    public void readLog(Consumer<Batch> reader) throws IOException {
        log.read(reader);
    }

    private static void readLog(LogScan scan, Zxid base, Consumer<Batch> reader) throws IOException {
        Zxid at = base;
        for (Segment segment : scan.segments()) {
            if (segment.last().isAfter(at)) {
                SegmentCursor cursor = new SegmentCursor(segment, at, WINDOW_BYTES);
                while (cursor.hasNext()) {
                    reader.accept(cursor.next());
                }
                at = segment.last();
            }
        }
    }

    public Disk disk() {
        return disk;
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
