package io.zab.runtime.mount;

import io.zab.Transaction;
import io.zab.protocol.control.MountVersion;
import io.zab.storage.Backup;
import io.zab.storage.BackupFile;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Finds out which mounts a backup holds, without their state machines. */
public final class SnapshotMounts {
    private SnapshotMounts() {}

    /** Returns whether the backup has state or transactions of this mount. */
    public static boolean contains(Path file, int mount) throws IOException {
        try (BackupFile backup = BackupFile.open(file)) {
            return contains(backup, mount);
        }
    }

    public static boolean contains(Backup backup, int mount) throws IOException {
        Set<Integer> found = new HashSet<>();
        SnapshotParts.visit(backup.format(), () -> new DataInputStream(backup.state()), new SnapshotParts.Visitor() {
            @Override
            public void onState(MountVersion head, DataInputStream state) {
                found.add(head.id());
            }

            @Override
            public void onCommand(int id, Transaction command) {
                found.add(id);
            }
        });
        return found.contains(mount);
    }
}
