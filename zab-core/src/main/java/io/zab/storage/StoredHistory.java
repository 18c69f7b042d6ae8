package io.zab.storage;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.message.SnapshotHeader;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the history that a start would recover from a directory: the base snapshot and the log. It writes nothing. */
public final class StoredHistory implements AutoCloseable {
    private static final int WINDOW_BYTES = 1024 * 1024;

    private final Disk disk;
    private final PeerId peer;
    private final Zxid base;
    private final @Nullable SnapshotHeader snapshot;
    private final LogScan scan;

    private StoredHistory(Disk disk) throws IOException {
        this.disk = disk;
        this.peer = Identity.read(disk).peer();
        Meta meta;
        try (DiskFile file = openExisting(disk, MetaFile.NAME)) {
            meta = MetaFile.read(file).meta();
        }
        this.base = meta.base();
        this.snapshot = base.equals(Zxid.NONE) ? null : verifySnapshot(disk, base);
        this.scan = LogScan.read(disk, meta, new LogSummary(snapshot));
    }

    /**
     * Validates a directory, which the caller has locked. A torn tail is left out, as at a start.
     *
     * @throws DataDirectoryException if it is corrupt, has a newer format or is not a data directory
     */
    public static StoredHistory open(Disk disk) throws IOException {
        if (!disk.exists(Identity.NAME)) {
            throw new DataDirectoryException(
                    disk.describe() + " is not a complete data directory: it has no file " + Identity.NAME);
        }
        try {
            return new StoredHistory(disk);
        } catch (Corruption e) {
            throw new DataDirectoryException(
                    "In " + disk.describe() + ", " + e.getMessage() + ". Use another node's directory, or a backup", e);
        } catch (NewerFormat e) {
            throw new DataDirectoryException("In " + disk.describe() + ", " + e.getMessage(), e);
        }
    }

    private static DiskFile openExisting(Disk disk, String name) throws IOException {
        if (!disk.exists(name)) {
            throw new Corruption(name, 0, "the file is missing");
        }
        return disk.open(name, false);
    }

    private static SnapshotHeader verifySnapshot(Disk disk, Zxid zxid) throws IOException {
        try (DiskFile file = openExisting(disk, Snapshots.path(zxid))) {
            return SnapshotInput.verify(file, Snapshots.path(zxid), zxid);
        }
    }

    public PeerId peer() {
        return peer;
    }

    /** Returns why the directory is marked as rolled back, or null if it is not. */
    public @Nullable String rollback() throws IOException {
        return RollbackMarker.exists(disk) ? RollbackMarker.read(disk) : null;
    }

    /** Returns the header of the base snapshot, or null if the log starts at the beginning of the history. */
    public @Nullable SnapshotHeader snapshot() {
        return snapshot;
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
            String path = Snapshots.path(base);
            try (DiskFile file = disk.open(path, false)) {
                reader.read(SnapshotFormat.formatOf(file), () -> new SnapshotInput(file, path, base, () -> {}));
            }
        }
    }

    /** Passes every batch after the base snapshot to {@code reader}, whether or not it was committed. */
    public void readLog(Consumer<Batch> reader) throws IOException {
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

    @Override
    public void close() throws IOException {
        scan.close();
    }
}
