package io.zab.runtime.ondisk;

import io.zab.DataDirectoryException;
import io.zab.Transaction;
import io.zab.message.Place;
import io.zab.message.SnapshotHeader;
import io.zab.protocol.ondisk.DatabaseControl;
import io.zab.protocol.ondisk.WrongDatabaseException;
import io.zab.runtime.mount.MountedDatabase;
import io.zab.storage.Checkpoint;
import io.zab.storage.StoredHistory;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The database of a salvage or a load. It is in a temporary folder, so that the data directory stays unchanged. */
public final class OfflineDatabase implements MountedDatabase, AutoCloseable {
    /**
     * What a directory holds of the database.
     *
     * @param position {@link Place#NONE} if the open database is an empty one
     * @param problem why it lacks commands that the checkpoint includes, or null if it lacks none
     */
    public record Found(Place position, @Nullable String problem) {}

    private final int mount;
    private final TemporaryFolder temporary;
    private final StateFolders folders;
    private final DatabaseControl control;
    private boolean frozen;

    /**
     * Creates a database that is not open yet.
     *
     * @param parent where to keep it, or null for the system's folder of temporary files
     */
    public OfflineDatabase(OnDiskMachine machine, @Nullable Path parent) throws IOException {
        mount = machine.mount();
        temporary = new TemporaryFolder(parent, machine.state());
        folders = new StateFolders(temporary.path(), 0, machine.state(), (_, _) -> {});
        control = new DatabaseControl(folders);
    }

    /** Opens an empty database in place of any other, for a full snapshot or the whole log. */
    public void openEmpty() throws IOException {
        control.beginRestore();
    }

    @Override
    public void beginRestore() {
        try {
            openEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens a copy of the database that the history's checkpoint names for this mount, or else an empty one. */
    public Found open(Path directory, StoredHistory history) throws IOException {
        Checkpoint checkpoint = history.checkpoint();
        SnapshotHeader header = history.snapshot();
        if (checkpoint == null || header == null || checkpoint.mount() != mount) {
            openEmpty();
            return new Found(Place.NONE, null);
        }
        Path original = FileDisk.locate(directory, checkpoint);
        if (Files.isDirectory(original)) {
            FolderTree.copy(original, folders.path(checkpoint.folder()));
        }

        try {
            return new Found(control.resume(checkpoint.folder(), header.place(), null), null);
        } catch (WrongDatabaseException e) {
            String problem = "The database in " + original + " " + e.getMessage();
            try {
                return new Found(openOlder(checkpoint.folder(), header), problem);
            } catch (IOException | RuntimeException again) {
                throw new DataDirectoryException(
                        problem + ". No empty one opens either: " + again + ". Check the state machine and the disk",
                        e);
            }
        }
    }

    /** Opens the copy at any position of this history, or else an empty database. */
    private Place openOlder(UUID folder, SnapshotHeader checkpoint) throws IOException {
        try {
            Place position = control.resume(folder, Place.NONE, null);
            if (!checkpoint.ends().contradict(position)) {
                return position;
            }
        } catch (WrongDatabaseException _) {
            // The caller reports the cause.
        }
        openEmpty();
        folders.delete(folder);
        return Place.NONE;
    }

    /** Keeps all further commands from the database, because it lacks earlier ones. */
    public void freeze() {
        frozen = true;
    }

    /** Ends {@link #freeze}. */
    public void thaw() {
        frozen = false;
    }

    @Override
    public int mount() {
        return mount;
    }

    @Override
    public boolean admits(Transaction transaction) {
        return !frozen
                && control.admits(transaction.zxid(), transaction.payload().limit());
    }

    @Override
    public void endRestore(Place position) {
        try {
            control.endRestore(position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void afterBatch(Place end) {
        try {
            control.afterBatch(end);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void commit() {
        try {
            control.commit();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        try (temporary) {
            control.stop(false);
        }
    }
}
