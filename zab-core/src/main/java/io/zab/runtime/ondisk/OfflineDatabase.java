package io.zab.runtime.ondisk;

import io.zab.DataDirectoryException;
import io.zab.Transaction;
import io.zab.Zxid;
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
import org.jspecify.annotations.Nullable;

/** The database of a salvage or a load. It is in a temporary folder, so that the data directory stays unchanged. */
public final class OfflineDatabase implements MountedDatabase, AutoCloseable {
    private final int mount;
    private final TemporaryFolder temporary;
    private final StateFolders folders;
    private final DatabaseControl control;

    /**
     * Creates a database that is not open yet.
     *
     * @param parent where to keep it, or null for the system's folder of temporary files
     */
    public OfflineDatabase(OnDiskMachine machine, @Nullable Path parent) throws IOException {
        mount = machine.mount();
        temporary = new TemporaryFolder(parent, machine.state());
        folders = new StateFolders(temporary.path(), 0, machine.state(), (text, cause) -> {});
        control = new DatabaseControl(folders);
    }

    /** Opens an empty database, for a full snapshot or the whole log. */
    public void openEmpty() throws IOException {
        control.openEmpty();
        control.beginRestore();
    }

    /** Opens a copy of the database that the history's checkpoint names for this mount, or else an empty one. Returns its position. */
    public Zxid open(Path directory, StoredHistory history) throws IOException {
        Checkpoint checkpoint = history.checkpoint();
        SnapshotHeader header = history.snapshot();
        if (checkpoint == null || header == null || checkpoint.mount() != mount) {
            openEmpty();
            return Zxid.NONE;
        }
        Path original = FileDisk.locate(directory, checkpoint);
        if (Files.isDirectory(original)) {
            FolderTree.copy(original, folders.path(checkpoint.folder()));
        }

        try {
            return control.resume(checkpoint.folder(), header.place(), null).zxid();
        } catch (WrongDatabaseException e) {
            throw new DataDirectoryException(
                    "The database in " + original + " " + e.getMessage()
                            + ". Use another node's directory, or a backup",
                    e);
        }
    }

    @Override
    public int mount() {
        return mount;
    }

    @Override
    public boolean admits(Transaction transaction) {
        return control.admits(transaction.zxid(), transaction.payload().limit());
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
