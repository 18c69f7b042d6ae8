package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Manages the {@code snapshots} folder. A snapshot is written or received under a temporary name and renamed when
 * complete. Deleting an open snapshot is deferred until its last reader closes it. Thread-safe.
 */
final class Snapshots implements AutoCloseable {
    static final String FOLDER = "snapshots";
    private static final Pattern FORM = Pattern.compile("([0-7][0-9a-f]{15})\\.snap");

    private final Disk disk;
    private final Map<Zxid, Opened> opened = new LinkedHashMap<>();
    private final Set<Zxid> retired = new LinkedHashSet<>();
    private @Nullable Receiving receiving;
    private @Nullable SnapshotOutput writing;
    private boolean closed;

    private static final class Opened {
        final DiskFile file;
        int readers;
        /** Reads the snapshot for sending to peers; created on first use. */
        @Nullable
        SnapshotChunkReader chunks;

        Opened(DiskFile file) {
            this.file = file;
        }
    }

    private record Receiving(Zxid zxid, DiskFile file, long length) {}

    Snapshots(Disk disk) {
        this.disk = disk;
    }

    static String path(Zxid zxid) {
        return path(zxid, "snap");
    }

    static String writtenPath(Zxid zxid) {
        return path(zxid, "written");
    }

    static String receivedPath(Zxid zxid) {
        return path(zxid, "received");
    }

    static String exportPath(Zxid zxid) {
        return path(zxid, "export");
    }

    private static String path(Zxid zxid, String form) {
        return FOLDER + "/" + HexFormat.of().toHexDigits(zxid.value()) + "." + form;
    }

    /** Returns the zxid in the file name of a complete snapshot, or null for any other name. */
    static @Nullable Zxid parse(String name) {
        Matcher matcher = FORM.matcher(name);
        return matcher.matches() ? new Zxid(Long.parseLong(matcher.group(1), 16)) : null;
    }

    /** Whether this names an incomplete snapshot or an export, neither of which outlives its process. */
    static boolean isTemporary(String name) {
        return name.endsWith(".written") || name.endsWith(".received") || name.endsWith(".export");
    }

    /** Reads and verifies the whole of a snapshot that has its final name. */
    static SnapshotHeader verify(Disk disk, DiskFile file, Zxid zxid) throws IOException {
        SnapshotHeader header = SnapshotInput.verify(file, path(zxid), zxid);
        requireOwnHead(disk, file, zxid);
        return header;
    }

    /**
     * Detects a checkpoint under the head of a full snapshot at the same zxid, such as its export. The chunks' checksums omit the
     * format, but only a checkpoint starts with the id of a database's folder.
     */
    static void requireOwnHead(Disk disk, DiskFile file, Zxid zxid) throws IOException {
        List<String> databases = disk.databases();
        if (databases.isEmpty() || SnapshotFormat.formatOf(file) == Checkpoint.SNAPSHOT_FORMAT) {
            return;
        }
        try (DataInputStream in = new DataInputStream(new SnapshotInput(file, path(zxid), zxid, () -> {}))) {
            if (databases.contains(Checkpoint.read(in).folder().toString())) {
                throw new Corruption(path(zxid), 0, "the file is a checkpoint, but has the head of a full snapshot");
            }
        } catch (EOFException _) {
            // It cannot be a checkpoint.
        }
    }

    /** Stores a piece of a snapshot sent by the leader. Pieces arrive in order; offset 0 starts a new transfer. */
    synchronized void receive(Zxid zxid, long offset, ByteBuffer bytes) throws IOException {
        if (offset == 0) {
            dropReceived();
            DiskFile file = disk.open(receivedPath(zxid), true);
            receiving = new Receiving(zxid, file, 0);
            file.setSize(0);
        }
        Receiving current = receiving;
        if (current == null || !current.zxid.equals(zxid) || current.length != offset) {
            throw new IllegalStateException(
                    "A piece at " + offset + " of snapshot " + zxid + " does not continue " + current);
        }
        int length = bytes.remaining();
        current.file.write(offset, bytes.duplicate());
        receiving = new Receiving(zxid, current.file, offset + length);
    }

    /**
     * Fsyncs and verifies the received snapshot, then gives it its final name.
     *
     * @throws Corruption if it is corrupt or does not match {@code header}
     */
    synchronized void keepReceived(SnapshotHeader header) throws IOException {
        Receiving current = receiving;
        Zxid zxid = header.zxid();
        if (current == null || !current.zxid.equals(zxid)) {
            throw new IllegalStateException(
                    "Cannot install snapshot " + zxid + ": the transfer in progress is " + current);
        }
        receiving = null;
        try (DiskFile file = current.file) {
            file.sync();
            SnapshotHeader found = SnapshotInput.verify(file, receivedPath(zxid), zxid);
            if (!found.equals(header)) {
                throw new Corruption(
                        receivedPath(zxid),
                        0,
                        "the file has the header " + found + ", but " + header + " was announced");
            }
        }
        renameToFinal(receivedPath(zxid), zxid);
    }

    /** Starts writing a snapshot under a temporary name. The stream stops writing once this object is closed. */
    SnapshotOutput write(SnapshotHeader header, int format) throws IOException {
        requireOpen();
        // Open the file outside the lock, so that the log thread does not wait for it.
        SnapshotOutput output = new SnapshotOutput(disk, writtenPath(header.zxid()), header, format);
        synchronized (this) {
            writing = output;
            if (closed) {
                output.abandon();
            }
        }
        return output;
    }

    private synchronized void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("The store of " + disk.describe() + " is closed");
        }
    }

    /**
     * Deletes a written snapshot that will not be published. Does nothing after {@link #close}: the next start cleans
     * up, and may already be using the same file name.
     */
    synchronized void discardWritten(Zxid zxid) throws IOException {
        if (!closed) {
            disk.discard(writtenPath(zxid));
        }
    }

    /** Gives a locally written, durable snapshot its final name. */
    synchronized void keepWritten(Zxid zxid) throws IOException {
        renameToFinal(writtenPath(zxid), zxid);
    }

    private void renameToFinal(String temporary, Zxid zxid) throws IOException {
        retired.remove(zxid);
        disk.rename(temporary, path(zxid));
        disk.syncDirectory(FOLDER);
    }

    /** Opens a snapshot; it stays readable until {@link #release}. */
    synchronized DiskFile acquire(Zxid zxid) throws IOException {
        Opened entry = opened.get(zxid);
        if (entry == null) {
            entry = new Opened(disk.open(path(zxid), false));
            opened.put(zxid, entry);
        }
        entry.readers++;
        return entry.file;
    }

    /** Returns the header of an open snapshot. */
    synchronized SnapshotHeader header(Zxid zxid) throws IOException {
        return chunkReader(zxid, Objects.requireNonNull(opened.get(zxid))).header();
    }

    /**
     * Reads a piece of a snapshot, or returns null if the snapshot is not open.
     *
     * @throws Corruption if the piece is corrupt
     */
    synchronized @Nullable ByteBuffer read(Zxid zxid, long offset, int maxBytes) throws IOException {
        Opened entry = opened.get(zxid);
        return entry == null ? null : chunkReader(zxid, entry).read(offset, maxBytes);
    }

    private static SnapshotChunkReader chunkReader(Zxid zxid, Opened entry) throws IOException {
        SnapshotChunkReader chunks = entry.chunks;
        if (chunks == null) {
            chunks = new SnapshotChunkReader(entry.file, path(zxid), zxid);
            entry.chunks = chunks;
        }
        return chunks;
    }

    synchronized void release(Zxid zxid) throws IOException {
        Opened entry = opened.get(zxid);
        if (entry == null || --entry.readers > 0) {
            return;
        }
        opened.remove(zxid);
        entry.file.close();
        if (retired.remove(zxid)) {
            disk.discard(path(zxid));
        }
    }

    SnapshotInput open(Zxid zxid) throws IOException {
        DiskFile file = acquire(zxid);
        try {
            return new SnapshotInput(file, path(zxid), zxid, () -> releaseUnchecked(zxid));
        } catch (IOException | RuntimeException e) {
            release(zxid);
            throw e;
        }
    }

    private void releaseUnchecked(Zxid zxid) {
        try {
            release(zxid);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes the snapshots before {@code first}. Open ones are deleted when they are released. */
    synchronized void deleteBefore(Zxid first) throws IOException {
        for (String name : disk.list(FOLDER)) {
            Zxid zxid = parse(name);
            if (zxid != null && zxid.isBefore(first)) {
                if (opened.containsKey(zxid)) {
                    retired.add(zxid);
                } else {
                    disk.discard(path(zxid));
                }
            }
        }
    }

    /** Deletes a partially received snapshot. */
    synchronized void dropReceived() throws IOException {
        if (receiving != null) {
            disk.mark(StorageMark.HALF_A_SNAPSHOT_DROPPED);
            receiving.file.close();
            disk.discard(receivedPath(receiving.zxid));
            receiving = null;
        }
    }

    @Override
    public synchronized void close() throws IOException {
        for (Opened entry : opened.values()) {
            entry.file.close();
        }
        opened.clear();
        if (receiving != null) {
            receiving.file.close();
            receiving = null;
        }
        closed = true;
        if (writing != null) {
            // A blocked snapshot writer could resume after the directory has been reopened.
            writing.abandon();
            writing = null;
        }
    }
}
