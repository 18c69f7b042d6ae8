package io.zab.storage;

import io.zab.Snapshot;
import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/** The files of a replica whose state differs: the marker that keeps it out of service, and the states that repairs replaced. */
public final class RepairFiles {
    /** Its text is for the operator, except for a leading {@link #DISPUTED} or {@link #SNAPSHOT}. */
    public static final String MARKER = "diverged";

    /** Begins the marker if no majority has decided. */
    public static final String DISPUTED = "disputed ";

    /** Begins a marker that version 0.16.0 wrote because the node's snapshot differed, which proves nothing. */
    public static final String SNAPSHOT = "snapshot ";

    private static final String FOLDER = "replaced";
    private static final String AGREED = "agreed";
    private static final int AGREEMENT_BYTES = Integer.BYTES + Long.BYTES;
    private static final int AGREEMENTS_MAX = 1024;

    private RepairFiles() {}

    public static void mark(Disk disk, String reason) throws IOException {
        try (DiskFile file = disk.open(MARKER, true)) {
            file.write(0, ByteBuffer.wrap((reason + "\n").getBytes(StandardCharsets.UTF_8)));
            file.sync();
        }
        disk.syncDirectory("");
    }

    /** Reads an existing marker. */
    public static boolean markerBeginsWith(Disk disk, String prefix) throws IOException {
        ByteBuffer start = ByteBuffer.allocate(prefix.length());
        try (DiskFile file = disk.open(MARKER, false)) {
            file.read(0, start);
        }
        return start.flip().equals(StandardCharsets.UTF_8.encode(prefix));
    }

    public static void unmark(Disk disk) throws IOException {
        disk.delete(MARKER);
        disk.syncDirectory("");
    }

    /** Stores for each mount id where all voters last agreed. It is only reported, so it is not synced. */
    public static void writeAgreements(Disk disk, Map<Integer, Zxid> positions) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(positions.size() * AGREEMENT_BYTES);
        positions.forEach((mount, position) -> bytes.putInt(mount).putLong(position.value()));
        try (DiskFile file = disk.open(AGREED, true)) {
            file.write(0, bytes.flip());
        }
    }

    /** Accepts a missing or torn file. */
    public static Map<Integer, Zxid> readAgreements(Disk disk) throws IOException {
        Map<Integer, Zxid> positions = new TreeMap<>();
        if (disk.exists(AGREED)) {
            ByteBuffer bytes = ByteBuffer.allocate(AGREEMENTS_MAX * AGREEMENT_BYTES);
            try (DiskFile file = disk.open(AGREED, false)) {
                file.read(0, bytes);
            }
            bytes.flip();
            while (bytes.remaining() >= AGREEMENT_BYTES) {
                positions.putIfAbsent(bytes.getInt(), new Zxid(Math.max(0, bytes.getLong())));
            }
        }
        return positions;
    }

    /** Durably writes a state as a backup, or a checkpoint, and returns its path. */
    public static String keep(
            Disk disk,
            SnapshotHeader header,
            int format,
            Snapshot view,
            ViewOutput.Check cancel,
            ViewOutput.Check space)
            throws IOException {
        String path = FOLDER + "/" + HexFormat.of().toHexDigits(header.zxid().value())
                + (format == Checkpoint.SNAPSHOT_FORMAT ? ".checkpoint" : ".backup");
        disk.createFolder(FOLDER);
        disk.syncDirectory("");
        try (OutputStream file = new SnapshotOutput(disk, path, header, format)) {
            ViewOutput.writeView(view, file, cancel, space);
        } catch (IOException | RuntimeException | Error e) {
            disk.discard(path);
            throw e;
        }
        disk.syncDirectory(FOLDER);
        return path;
    }

    /** Returns the path of a snapshot from {@link Store#writeSnapshot} before it is published. */
    public static String unpublished(Zxid zxid) {
        return Snapshots.writtenPath(zxid);
    }

    /** Reads the state in a snapshot or backup. The caller closes the file. */
    public static DataInputStream read(DiskFile file, String path, Zxid zxid) throws IOException {
        return new DataInputStream(new SnapshotInput(file, path, zxid, () -> {}));
    }
}
