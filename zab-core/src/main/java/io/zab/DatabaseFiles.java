package io.zab;

import io.zab.runtime.ondisk.CopyFolders;
import io.zab.runtime.ondisk.FileArchive;
import io.zab.runtime.ondisk.FolderTree;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that holds a database's own files, so that a new node need not rebuild rows and indexes.
 *
 * <p>Equal states may have different files, so also override {@link OnDiskState#replicaContents()}. Every node must be able to open
 * the files of every other, also during a rolling upgrade. The snapshot's first byte is {@code 0x89}.
 */
public final class DatabaseFiles implements Snapshot {
    /** Begins a copy of an open database. */
    @FunctionalInterface
    public interface Copier {
        /**
         * Fixes the state of the last commit, for example with hard links or a read transaction. It runs on the apply thread.
         *
         * @param target the folder to create and fill, now or in {@link Copy#finish}. It is beside the database's folder
         * @throws Exception to fail this copy. The node keeps running
         */
        Copy begin(Path target) throws Exception;
    }

    /** The slow part of a copy, which runs beside {@code apply}. */
    @FunctionalInterface
    public interface Copy {
        /** For a copier that has filled the target already. */
        Copy DONE = _ -> {};

        /** Fills the target if it is wanted and the disk has space, as the argument says, and releases the view. It runs once, inside {@link DatabaseFiles#writeTo}. */
        void finish(boolean wanted) throws Exception;
    }

    private final Path source;

    /** Null if the source is a closed database, which must not be deleted. */
    private final @Nullable Copy copy;

    private DatabaseFiles(Path source, @Nullable Copy copy) {
        this.source = source;
        this.copy = copy;
    }

    /**
     * Begins a copy, for {@code snapshot()} to return. Its target is deleted once it is written. The target may hold only folders and
     * regular files that no longer change.
     *
     * @param folder the database's folder: for an {@link OnDiskState}, the one that {@code open} received last
     */
    public static DatabaseFiles snapshot(Path folder, Copier copier) {
        Objects.requireNonNull(copier, "copier");
        Path target = CopyFolders.beside(Objects.requireNonNull(folder, "folder"));
        try {
            Copy copy = Objects.requireNonNull(copier.begin(target), "begin returned null. Return Copy.DONE");
            return new DatabaseFiles(target, wanted -> {
                boolean fits = false;
                try {
                    if (wanted && !copy.equals(Copy.DONE)) {
                        CopyFolders.requireSpace(folder, target);
                    }
                    fits = true;
                } finally {
                    copy.finish(wanted && fits);
                }
            });
        } catch (Exception e) {
            return new DatabaseFiles(target, _ -> {
                throw e;
            });
        }
    }

    /**
     * Returns the files of a database that no process has open, for {@link Backups#create}. They stay unchanged. The copy omits a
     * volume's {@code lost+found}, and fails if a file changes or is locked exclusively.
     */
    public static DatabaseFiles ofClosed(Path folder) {
        return new DatabaseFiles(Objects.requireNonNull(folder, "folder"), null);
    }

    /**
     * Implements {@code restore}: closes the new database, replaces its files, fsyncs them, and opens it again. After a failure, an
     * empty database is open.
     *
     * @param folder the folder that {@link OnDiskState#open} received last
     */
    public static void restore(OnDiskState database, Path folder, DataInputStream in) throws IOException {
        Objects.requireNonNull(folder, "folder");
        FileArchive.readHead(in);
        database.close();
        try {
            FolderTree.clear(folder);
            FileArchive.unpack(in, folder);
            // The bookmark is the sender's. The node commits its own next.
            database.open(folder);
        } catch (Throwable t) {
            try {
                FolderTree.clear(folder);
                database.open(folder);
            } catch (IOException | RuntimeException e) {
                if (!e.equals(t)) {
                    t.addSuppressed(e);
                }
            }
            throw t;
        }
    }

    /**
     * Writes a snapshot's files into a folder and fsyncs them, for the {@code restore} of a state machine that is not an
     * {@link OnDiskState}. After a failure, the files that it has written are deleted.
     *
     * @param folder an empty folder, which is created if it is missing
     * @throws IOException also if the folder is not empty, or this class did not write the snapshot
     */
    public static void unpack(Path folder, DataInputStream in) throws IOException {
        Objects.requireNonNull(folder, "folder");
        FileArchive.readHead(in);
        if (!Files.isDirectory(folder)) {
            Files.createDirectories(folder);
        } else if (!FolderTree.children(folder).isEmpty()) {
            throw new IOException(folder + " is not empty. Unpack the snapshot into a new or empty folder");
        }
        try {
            FileArchive.unpack(in, folder);
        } catch (Throwable t) {
            Closeable written = () -> FolderTree.clear(folder);
            try (written) {
                throw t;
            }
        }
    }

    @Override
    public void writeTo(DataOutputStream out) throws IOException {
        if (copy == null) {
            FileArchive.writeHead(out);
            FileArchive.pack(source, true, out);
            return;
        }
        Closeable target = () -> FolderTree.delete(source);
        try (target) {
            boolean wanted = false;
            try {
                FileArchive.writeHead(out);
                wanted = true;
            } finally {
                copy.finish(wanted);
            }
            FileArchive.pack(source, false, out);
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("the database could not be copied to " + source + ": " + e, e);
        }
    }

    boolean isOfClosed() {
        return copy == null;
    }

    Path source() {
        return source;
    }
}
