package io.zab.runtime.ondisk;

import io.zab.DataDirectoryException;
import io.zab.OnDiskState;
import io.zab.ScannedState;
import io.zab.StartException;
import io.zab.StateDigest;
import io.zab.Zxid;
import io.zab.message.Recovered;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.ondisk.DatabaseControl;
import io.zab.protocol.ondisk.WrongDatabaseException;
import io.zab.runtime.support.NodeLog;
import io.zab.storage.Checkpoint;
import io.zab.storage.Disk;
import io.zab.storage.Store;
import io.zab.storage.disk.FileDisk;
import io.zab.storage.disk.ScratchDisk;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Opens a node's database before its peer exists. A refusal quarantines nothing, because a bad release or a missing volume can
 * affect every node alike.
 */
public final class DatabaseStart {
    private DatabaseStart() {}

    /** An open database. */
    public static final class Opened {
        final OnDiskMachine machine;
        final StateFolders folders;
        final DatabaseControl control;
        final @Nullable TemporaryFolder scratch;
        Zxid position = Zxid.NONE;

        @Nullable
        StateDigest emptyDigest;

        private Opened(OnDiskMachine machine, Disk disk, long owner, NodeLog log) throws IOException {
            this.machine = machine;
            scratch = disk instanceof ScratchDisk stateless ? new TemporaryFolder(stateless.directory(), this) : null;
            Path root = disk instanceof FileDisk directory
                    ? directory.stateFolder()
                    : scratch != null ? scratch.path() : TemporaryFolder.of(disk);
            folders = new StateFolders(root, owner, machine.state(), log::warn);
            control = new DatabaseControl(folders);
        }

        void close(boolean healthy) throws IOException {
            try (scratch) {
                control.stop(healthy && scratch == null);
            }
        }
    }

    /**
     * Returns null if the node has no database. If it throws, the database is closed.
     *
     * @param prefix begins each message
     * @throws DataDirectoryException if the database is lost, or does not belong to the log
     */
    public static @Nullable Opened open(
            @Nullable OnDiskMachine machine, Store store, Disk disk, String prefix, NodeLog log) {
        Opened opened = null;
        try {
            Checkpoint checkpoint = Checkpoint.recoveredBy(store);
            String mismatch = OnDiskMachine.mismatch(checkpoint, machine);
            if (mismatch != null) {
                throw new DataDirectoryException(prefix + "in " + disk.describe() + ", " + mismatch
                        + ". Nothing was deleted. To move back, start the release that has one with "
                        + log.nameSettings("checkpoints(false)") + ", and take a snapshot"
                        + " there. Or start with an empty directory while the other voters are healthy");
            }
            if (machine != null) {
                long owner = store.recovered().storage().value().getMostSignificantBits();
                opened = new Opened(machine, disk, owner, log);
                var progress = new OpenProgress(
                        opened.folders.root(), OpenProgress.INTERVAL, log.threadName("open"), log::info);
                try (progress) {
                    open(opened, checkpoint, store.recovered(), prefix, log);
                }
            } else if (!disk.databases().isEmpty()) {
                log.warn(
                        "no state machine uses the folder " + Checkpoint.STATE_FOLDER + " in " + disk.describe()
                                + ". Delete it to free its space",
                        null);
            }
            return opened;
        } catch (WrongDatabaseException e) {
            if (e.getCause() instanceof IOException failure && refusesRelease(failure)) {
                throw closeAfter(opened, new DataDirectoryException(prefix + failure.getMessage(), e));
            }
            throw closeAfter(
                    opened,
                    new DataDirectoryException(
                            prefix + "the database in "
                                    + Objects.requireNonNull(opened).folders.path(e.folder()) + " "
                                    + e.getMessage()
                                    + ". Nothing was deleted. Bring back the database and the log that belong together,"
                                    + " or start with an empty directory while the other voters are healthy. If they are not,"
                                    + " Backups.salvage saves what the database and the log still hold",
                            e));
        } catch (DataDirectoryException e) {
            throw closeAfter(opened, e);
        } catch (IOException | RuntimeException e) {
            throw closeAfter(
                    opened,
                    new DataDirectoryException(
                            prefix + "no database could be opened in " + disk.describe() + ": " + e
                                    + ". Check the state machine, the disk and the permissions",
                            e));
        } catch (Error e) {
            // A native library may be missing, for example.
            throw closeAfter(opened, new StartException(prefix + "no database could be opened: " + e, e));
        }
    }

    private static void open(
            Opened opened, @Nullable Checkpoint checkpoint, Recovered recovered, String prefix, NodeLog log)
            throws IOException {
        DatabaseControl control = opened.control;
        // This precedes any refusal, because it reveals a volume that is mounted at the wrong node.
        Set<UUID> own = opened.folders.folders().keySet();
        for (UUID other : opened.folders.list()) {
            if (!own.contains(other) && (checkpoint == null || !other.equals(checkpoint.folder()))) {
                log.warn(
                        "another data directory created the database in " + opened.folders.path(other)
                                + ". Check the volumes, and delete it if no other node or salvage needs it",
                        null);
            }
        }
        opened.folders.deleteCopies();
        if (checkpoint == null && opened.machine.state() instanceof ScannedState state) {
            for (UUID unused : own) {
                checkRelease(state, opened.folders.path(unused), prefix);
            }
        }
        control.openEmpty();
        if (checkpoint != null) {
            SnapshotHeader base = Objects.requireNonNull(recovered.snapshot());
            opened.emptyDigest = digestOf(opened.machine.state());
            opened.position = control.resume(checkpoint.folder(), base.place(), recovered.range())
                    .zxid();
            log.info("opened the database in " + opened.folders.path(checkpoint.folder()) + " at " + opened.position
                    + "; the checkpoint is at " + base.zxid() + ", and the log ends at "
                    + recovered.range().last());
        }
        control.deleteOthers(recovered.range().last());
    }

    /** The release is then at fault, so no advice about the data applies. */
    private static boolean refusesRelease(IOException failure) {
        return failure.getCause() instanceof StartException;
    }

    /** Without a checkpoint the node rebuilds its database, and only the old one knows the scripts for which the log was written. */
    private static void checkRelease(OnDiskState state, Path folder, String prefix) {
        try {
            state.open(folder);
            state.close();
        } catch (IOException e) {
            if (refusesRelease(e)) {
                throw new DataDirectoryException(prefix + e.getMessage(), e);
            }
        }
    }

    /** Copies the digest of the open, empty database, because comparisons need it after that has been closed. */
    private static StateDigest digestOf(OnDiskState state) {
        try {
            StateDigest digest = state.replicaDigest();
            if (digest.version() == 0) {
                return digest;
            }
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            Objects.requireNonNull(digest.view(() -> _ -> {})).writeTo(new DataOutputStream(bytes));
            return StateDigest.of(digest.version(), bytes::writeTo);
        } catch (IOException | RuntimeException e) {
            // The comparisons report this, and a digest never stops a node.
            return StateDigest.of(1, _ -> {
                throw new IOException(e);
            });
        }
    }

    private static StartException closeAfter(@Nullable Opened opened, StartException because) {
        try {
            if (opened != null) {
                opened.close(false);
            }
        } catch (IOException | RuntimeException e) {
            because.addSuppressed(e);
        }
        return because;
    }
}
