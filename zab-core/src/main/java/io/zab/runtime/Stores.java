package io.zab.runtime;

import io.zab.DataDirectoryException;
import io.zab.PeerId;
import io.zab.message.StorageId;
import io.zab.protocol.control.MachineKind;
import io.zab.runtime.log.StorageThread;
import io.zab.runtime.mount.SkippedState;
import io.zab.runtime.mount.UnnamedMachine;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.Checkpoint;
import io.zab.storage.Disk;
import io.zab.storage.DiskStore;
import io.zab.storage.ObserverIdentity;
import io.zab.storage.Store;
import io.zab.storage.StoredHistory;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.security.SecureRandom;
import java.util.UUID;

/** Opens data directories. */
final class Stores {
    private interface DiskAction<T> {
        T run(Disk disk) throws IOException;
    }

    private Stores() {}

    /**
     * Opens a node's store. If its snapshot omits data that the node now needs, the node starts empty.
     *
     * @throws DataDirectoryException if the data directory cannot be used
     */
    static Store open(NodeConfig config) {
        Store store = recover(config);
        return use(config, disk -> {
            boolean usable = false;
            try {
                usable = !omitsNeededData(store, config);
            } finally {
                if (!usable) {
                    store.close();
                }
            }
            if (usable) {
                return store;
            }
            String folder = ObserverIdentity.quarantine(disk, owner(config));
            new NodeLog(config.cluster(), config.self())
                    .info(
                            "this node skipped data that it now needs, so it copies the state again. Its earlier files are in "
                                    + folder + ", and may be deleted");
            return recover(config);
        });
    }

    /** Returns whether a start would replay something from the directory. It writes nothing. */
    static boolean hasHistory(NodeConfig config) {
        return use(config, disk -> {
            try {
                StoredHistory.open(disk).close();
                return true;
            } catch (DataDirectoryException _) {
                return false;
            }
        });
    }

    /** A voter needs everything, because it may have to send its snapshot. */
    private static boolean omitsNeededData(Store store, NodeConfig config) throws IOException {
        var snapshot = store.recovered().snapshot();
        Checkpoint checkpoint = Checkpoint.recoveredBy(store);
        if (snapshot == null
                || (checkpoint == null ? store.snapshotFormat(snapshot.zxid()) : checkpoint.innerFormat())
                        != SkippedState.SNAPSHOT_FORMAT) {
            return false;
        }
        boolean votes = store.recovered().configurations().stream()
                .anyMatch(entry -> entry.configuration().voters().containsKey(config.self()));
        MachineKind kind = UnnamedMachine.classify(
                config.stateMachine(), config.addresses().containsKey(config.self()));
        try (DataInputStream in = store.openSnapshot(snapshot.zxid())) {
            if (checkpoint != null) {
                Checkpoint.read(in);
            }
            return votes || SkippedState.omitsAny(in, kind, config.mounts());
        }
    }

    private static Store recover(NodeConfig config) {
        return use(
                config,
                disk -> DiskStore.open(
                        disk,
                        owner(config),
                        config.cluster(),
                        config.self(),
                        Stores::newStorageId,
                        config.segmentBytes(),
                        new StorageThread(new NodeLog(config.cluster(), config.self()).threadName("storage")),
                        new SecureRandom()::nextLong));
    }

    /**
     * Returns an observer's settings with the id that its directory holds, or unchanged if the directory is new.
     *
     * @throws DataDirectoryException if no observer can have chosen that id
     */
    static NodeConfig withStoredId(NodeConfig config) {
        NodeConfig stored = use(config, disk -> {
            PeerId id = ObserverIdentity.read(disk);
            return id == null ? config : config.withSelf(id);
        });
        if (stored.self().value() < NodeConfig.OBSERVER_ID_MIN
                || config.addresses().containsKey(stored.self())) {
            throw notAnObservers(stored);
        }
        return stored;
    }

    static DataDirectoryException notAnObservers(NodeConfig config) {
        return new DataDirectoryException(config.disk().describe() + " belongs to peer " + config.self()
                + ", but this node is an observer that chooses its own id. Give it an empty directory, or set id("
                + config.self() + ")");
    }

    /** Closes an observer's store, gives its directory another random id, and returns the settings with that id. */
    static NodeConfig withNewId(NodeConfig config, Store store) {
        NodeConfig next =
                config.withSelf(NodeConfig.drawObserverId(config.addresses().keySet()));
        return use(config, disk -> {
            store.close();
            if (store.exists()) { // Closing empties scratch space.
                ObserverIdentity.reassign(
                        disk, owner(next), config.cluster(), config.self(), next.self(), newStorageId());
            }
            return next;
        });
    }

    private static StorageId newStorageId() {
        return new StorageId(UUID.randomUUID());
    }

    private static String owner(NodeConfig config) {
        return "peer " + config.self() + " of cluster \"" + config.cluster() + "\" in process "
                + ProcessHandle.current().pid();
    }

    private static <T> T use(NodeConfig config, DiskAction<T> action) {
        Disk disk = config.disk();
        try {
            return action.run(disk);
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
