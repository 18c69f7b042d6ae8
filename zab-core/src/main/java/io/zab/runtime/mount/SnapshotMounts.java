package io.zab.runtime.mount;

import io.zab.protocol.control.MountVersion;
import io.zab.storage.Backup;
import io.zab.storage.BackupFile;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;

/** Finds out which mounts a backup holds, without their state machines. */
public final class SnapshotMounts {
    /** The zxid, the proposer and the time of a transaction in a {@link DeferredReplay}. */
    private static final int TRANSACTION_HEAD_BYTES = Long.BYTES + Integer.BYTES + Long.BYTES;

    private SnapshotMounts() {}

    /** Returns whether the backup has state or transactions of this mount. */
    public static boolean contains(Path file, int mount) throws IOException {
        try (BackupFile backup = BackupFile.open(file)) {
            return contains(backup, mount);
        }
    }

    public static boolean contains(Backup backup, int mount) throws IOException {
        try (DataInputStream in = new DataInputStream(backup.state())) {
            return contains(backup.format(), in, () -> new DataInputStream(backup.state()), mount);
        }
    }

    private static boolean contains(int format, DataInputStream in, SnapshotSection.Source again, int mount)
            throws IOException {
        if (format == 1) {
            return false;
        }
        boolean deferred = format == DeferredReplay.SNAPSHOT_FORMAT;
        SnapshotSection.Lengths lengths = new SnapshotSection.Lengths(again);
        int sections = in.readInt();
        for (int i = 0; i < sections; i++) {
            MountVersion head = MountVersion.read(in);
            SnapshotSection.Reader section = new SnapshotSection.Reader(in, lengths, i);
            if (deferred
                    ? contains(head.version(), new DataInputStream(section), () -> lengths.open(0), mount)
                    : head.id() == mount) {
                return true;
            }
            section.skipRest();
        }
        return deferred && hasTransaction(in, mount);
    }

    private static boolean hasTransaction(DataInputStream in, int mount) throws IOException {
        for (int id = in.readInt(); id >= 0; id = in.readInt()) {
            if (id == mount) {
                return true;
            }
            in.skipNBytes(TRANSACTION_HEAD_BYTES);
            in.skipNBytes(in.readInt());
        }
        return false;
    }
}
