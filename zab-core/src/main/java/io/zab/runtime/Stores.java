package io.zab.runtime;

import io.zab.DataDirectoryException;
import io.zab.message.StorageId;
import io.zab.storage.Disk;
import io.zab.storage.DiskStore;
import io.zab.storage.Store;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.UUID;

/** Opens data directories. */
final class Stores {
    private Stores() {}

    /**
     * Opens a node's store.
     *
     * @throws DataDirectoryException if the data directory cannot be used
     */
    static Store open(NodeConfig config) {
        Disk disk = (Disk) config.disk();
        String owner = "peer " + config.self() + " of cluster \"" + config.cluster() + "\" in process "
                + ProcessHandle.current().pid();
        try {
            return DiskStore.open(
                    disk,
                    owner,
                    config.cluster(),
                    config.self(),
                    () -> new StorageId(UUID.randomUUID()),
                    config.segmentBytes());
        } catch (ClosedByInterruptException e) {
            throw new DataDirectoryException(
                    "The thread was interrupted while it opened the data directory " + disk.describe() + " of peer "
                            + config.self()
                            + ". The directory is intact: start again on a thread that is not interrupted",
                    e);
        } catch (IOException e) {
            throw new DataDirectoryException(
                    "The data directory " + disk.describe() + " of peer " + config.self() + " of cluster \""
                            + config.cluster() + "\" cannot be used: " + e
                            + ". Check the disk, permissions and free space, then start again",
                    e);
        } catch (Error e) {
            // For example, out of memory. Release the lock, so that this process can try again.
            close(disk, e);
            throw e;
        }
    }

    private static void close(Disk disk, Error because) {
        try {
            disk.close();
        } catch (IOException | RuntimeException e) {
            because.addSuppressed(e);
        }
    }
}
