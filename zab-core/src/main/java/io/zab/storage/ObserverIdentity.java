package io.zab.storage;

import io.zab.PeerId;
import io.zab.message.StorageId;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads and replaces the id in the data directory of an observer that chooses its own id. */
public final class ObserverIdentity {
    private ObserverIdentity() {}

    /**
     * Returns the id in a directory, or null if it has no readable identity. This takes no lock, because the file is
     * replaced atomically and {@link DiskStore#open} checks it again.
     */
    public static @Nullable PeerId read(Disk disk) throws IOException {
        try {
            return disk.exists(Identity.NAME) ? Identity.read(disk).peer() : null;
        } catch (Corruption | NewerFormat _) {
            return null;
        }
    }

    /** Moves a closed directory's files to the returned folder, so that it next opens empty, with a new storage id. */
    public static String quarantine(Disk disk, String owner) throws IOException {
        disk.lock(owner);
        try (disk) {
            return Quarantine.path(Quarantine.moveFiles(disk));
        }
    }

    /**
     * Gives a closed directory another id and storage id, and keeps its data. That is safe only for an observer: no
     * quorum has relied on its log or its accepted epoch.
     *
     * @param owner describes this process, as for {@link Disk#lock}
     * @throws io.zab.DataDirectoryException if the directory is in use or does not belong to peer {@code from}
     */
    public static void reassign(Disk disk, String owner, String cluster, PeerId from, PeerId to, StorageId storage)
            throws IOException {
        disk.lock(owner);
        try (disk) {
            Identity old = Identity.read(disk);
            old.check(cluster, from, disk.describe());
            new Identity(cluster, to, storage, old.quarantine(), old.format()).write(disk);
        }
    }
}
