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
import java.nio.file.Files;
import java.nio.file.Path;

/** An open, verified backup. A backup is a snapshot file outside a data directory. */
public final class BackupFile implements AutoCloseable {
    private final DiskFile file;
    private final String name;
    private final SnapshotHeader header;
    private final int format;

    BackupFile(DiskFile file, String name) throws IOException {
        this.file = file;
        this.name = name;
        this.header = SnapshotInput.verify(file, name, claimedZxid(file));
        this.format = SnapshotFormat.formatOf(file);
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
     * @throws ZabException if it is missing, corrupt or truncated, or has a newer format
     */
    public static BackupFile open(Path path) throws IOException {
        if (!Files.isRegularFile(path)) {
            throw new ZabException("The backup " + path + (Files.exists(path) ? " is not a file" : " does not exist"));
        }
        Path real = path.toRealPath();
        try (FileDisk disk = FileDisk.readOnly(real.resolveSibling(""))) {
            DiskFile file = disk.open(String.valueOf(real.getFileName()), false);
            try {
                return new BackupFile(file, path.toString());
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

    public SnapshotHeader header() {
        return header;
    }

    /** The snapshot format of the state. */
    int format() {
        return format;
    }

    /** Streams the state, and verifies it again. */
    InputStream state() throws IOException {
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
        try (FileDisk disk = new FileDisk(target.directory())) {
            SnapshotOutput file =
                    new SnapshotOutput(disk, String.valueOf(target.temporary().getFileName()), header, format);
            try {
                ViewOutput.writeView(view, file, cancelCheck, spaceCheck);
            } finally {
                file.abandon();
            }
        }
    }
}
