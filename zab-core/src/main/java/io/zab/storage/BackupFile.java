package io.zab.storage;

import io.zab.Snapshot;
import io.zab.ZabException;
import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import io.zab.storage.disk.FileDisk;
import io.zab.storage.disk.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** An open, verified backup. A backup is a snapshot file outside a data directory. */
public final class BackupFile implements Backup {
    private final DiskFile file;
    private final String name;
    private final SnapshotHeader header;
    private final int format;

    BackupFile(DiskFile file, String name) throws IOException {
        this(file, name, true);
    }

    private BackupFile(DiskFile file, String name, boolean verify) throws IOException {
        this.file = file;
        this.name = name;
        this.header = verify
                ? SnapshotInput.verify(file, name, claimedZxid(file))
                : new SnapshotInput(file, name, claimedZxid(file), () -> {}).header();
        this.format = SnapshotFormat.formatOf(file);
        if (format == SnapshotFormat.INCOMPLETE) {
            throw new ZabException(name + " is incomplete: an observer that skips data wrote it. Use a voter's backup");
        }
        if (format == Checkpoint.SNAPSHOT_FORMAT) {
            throw new ZabException(
                    name
                            + " is a checkpoint, which names a database but does not contain it. Take a backup on a running node, or salvage the data directory");
        }
        if (header.configurations().isEmpty() || header.zxid().epoch() == 0) {
            throw new Corruption(name, 0, "the header describes no cluster");
        }
    }

    /** Reads the zxid without checking it. The checksum of the head covers it. */
    private static Zxid claimedZxid(DiskFile file) throws IOException {
        ByteBuffer zxid = ByteBuffer.allocate(Long.BYTES);
        file.read(SnapshotFormat.HEAD_PREFIX_BYTES, zxid);
        return new Zxid(Math.max(0, zxid.getLong(0)));
    }

    /**
     * Opens a backup and verifies all its checksums.
     *
     * @throws ZabException if it is missing, corrupt, truncated or another kind of file, or has a newer format
     */
    public static BackupFile open(Path path) throws IOException {
        return open(path, true);
    }

    /** Like {@link #open(Path)}, but verifies only the head. The state is verified as it is read. */
    public static BackupFile openUnverified(Path path) throws IOException {
        return open(path, false);
    }

    private static BackupFile open(Path path, boolean verify) throws IOException {
        if (!Files.isRegularFile(path)) {
            throw new ZabException("The backup " + path + " " + whyNoFile(path));
        }
        Path real = path.toRealPath();
        try (FileDisk disk = FileDisk.readOnly(real.resolveSibling(""))) {
            DiskFile file = disk.open(String.valueOf(real.getFileName()), false);
            try {
                return open(file, path.toString(), verify);
            } catch (IOException | RuntimeException e) {
                DiskFile.closeAfter(file, e);
                throw e;
            }
        } catch (Corruption e) {
            throw new ZabException(
                    e.getMessage() + ". It is not a complete backup: use another copy, or an earlier backup", e);
        } catch (NewerFormat e) {
            throw new ZabException(path + " was written by a newer version of zab. Use that version", e);
        }
    }

    private static String whyNoFile(Path path) {
        if (!Files.exists(path)) {
            return "does not exist";
        }
        if (!Files.isDirectory(path)) {
            return "is not a file but a pipe or device. Save the backup in a file first";
        }
        return isDataDirectory(path)
                ? "is not a file but a data directory. Salvage it to get a backup"
                : "is not a file but a directory. Give the path of the backup in it";
    }

    private static BackupFile open(DiskFile file, String name, boolean verify) throws IOException {
        String foreign = ForeignFile.describe(file);
        if (foreign != null) {
            throw new ZabException(name + " " + foreign);
        }
        try {
            return new BackupFile(file, name, verify);
        } catch (Corruption e) {
            // A corrupt length also leads to the end of the file, but leaves the end marker in place.
            if (e.offset() == file.size() && !hasEndMarker(file)) {
                throw new ZabException(
                        name + " is not a complete backup: it is truncated after " + file.size()
                                + " bytes. Download or copy it again, and check the exit status and the free space",
                        e);
            }
            throw e;
        }
    }

    private static boolean hasEndMarker(DiskFile file) throws IOException {
        ByteBuffer end = ByteBuffer.allocate(SnapshotFormat.END_BYTES);
        file.read(Math.max(0, file.size() - end.capacity()), end);
        long chunks = (end.getLong(SnapshotFormat.CHUNK_HEAD_BYTES) + SnapshotFormat.CHUNK_BYTES - 1)
                / SnapshotFormat.CHUNK_BYTES;
        return end.getInt(Integer.BYTES)
                == SnapshotFormat.chunkChecksum(
                        claimedZxid(file), chunks, 0, end.array(), SnapshotFormat.CHUNK_HEAD_BYTES);
    }

    /** Whether the folder has the files of a node. */
    public static boolean isDataDirectory(Path folder) {
        return Files.isRegularFile(folder.resolve(Identity.NAME)) || Files.isRegularFile(folder.resolve(MetaFile.NAME));
    }

    /** Whether the file has a backup's first bytes. */
    public static boolean startsLikeBackup(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] start = in.readNBytes(ForeignFile.BACKUP.length());
            return new String(start, StandardCharsets.ISO_8859_1).equals(ForeignFile.BACKUP);
        }
    }

    /** Whether the file has the name of a snapshot in a data directory. */
    public static boolean isNamedLikeSnapshot(Path path) {
        return Snapshots.parse(String.valueOf(path.getFileName())) != null;
    }

    @Override
    public long highestEpoch() throws IOException {
        ByteBuffer head = ByteBuffer.allocate(new SnapshotInput(file, name, header.zxid(), () -> {}).headBytes());
        file.read(0, head);
        return SnapshotFormat.highestEpoch(name, head);
    }

    @Override
    public SnapshotHeader header() {
        return header;
    }

    @Override
    public int format() {
        return format;
    }

    @Override
    public InputStream state() throws IOException {
        return new SnapshotInput(file, name, header.zxid(), () -> {});
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** Writes a backup into the temporary file of {@code target}, and reads it back to verify it. */
    public static void write(
            NewFile target,
            SnapshotHeader header,
            int format,
            Snapshot view,
            ViewOutput.Check cancelCheck,
            ViewOutput.Check spaceCheck)
            throws IOException {
        write(target, header, format, 0, view, cancelCheck, spaceCheck);
    }

    /** Writes a backup that also records {@link #highestEpoch}. */
    public static void write(
            NewFile target,
            SnapshotHeader header,
            int format,
            long highestEpoch,
            Snapshot view,
            ViewOutput.Check cancelCheck,
            ViewOutput.Check spaceCheck)
            throws IOException {
        try (FileDisk disk = new FileDisk(target.directory())) {
            SnapshotOutput file = new SnapshotOutput(
                    disk, String.valueOf(target.temporary().getFileName()), header, format, highestEpoch);
            file.syncRarely();
            try {
                ViewOutput.writeView(view, file, cancelCheck, spaceCheck);
            } finally {
                file.abandon();
            }
        }
    }
}
