package io.zab.storage;

import java.io.IOException;
import java.util.List;

/**
 * The file operations on one data directory. The simulator provides its own implementation, so that it can run the real
 * storage code. Names are relative paths separated by {@code /}, and only this library generates them.
 *
 * <p>File content is durable only after {@link DiskFile#sync()} returns. A create, rename or delete is durable only
 * after {@link #syncDirectory} returns. Unsynced writes may reach the disk in any order. After a failed fsync, the
 * state of the written data is unknown.
 *
 * <p>The log thread, the store's housekeeping, one snapshot writer and any snapshot readers use a disk concurrently.
 */
public interface Disk extends AutoCloseable {
    /** Opens a file for reading and writing. If {@code create} is set, a missing file is created empty. */
    DiskFile open(String name, boolean create) throws IOException;

    /** Like {@link #open}, but fails at once instead of waiting for a free file descriptor. */
    default DiskFile openWithoutWaiting(String name, boolean create) throws IOException {
        return open(name, create);
    }

    /** Whether the name no longer refers to the file that was last opened under it. */
    default boolean isReplaced(String name) throws IOException {
        return false;
    }

    /** Opens what the name refers to now, for reading. Unlike {@link #open}, it has no effect on {@link #isReplaced}. */
    default DiskFile peek(String name) throws IOException {
        return open(name, false);
    }

    /** Whether another program has left fewer bytes than this under the name. */
    default boolean isShorter(String name, long bytes) throws IOException {
        return false;
    }

    /**
     * Whether this is a regular file without another hard link, which can also be renamed while it is open. A link,
     * such as a backup, must keep its content.
     */
    default boolean canRecycle(String name) throws IOException {
        return false;
    }

    /** Whether the file or folder exists. */
    boolean exists(String name) throws IOException;

    /** Returns the sorted names of the files in a folder, without the path; empty if the folder does not exist. */
    List<String> list(String folder) throws IOException;

    /** Returns the sorted names of the databases' folders in {@link Checkpoint#STATE_FOLDER}. */
    default List<String> databases() throws IOException {
        return List.of();
    }

    /** Moves one of the {@link #databases} into the state folder of {@code folder}, unless that is on another file system. */
    default void moveDatabase(String name, String folder) throws IOException {}

    /**
     * Creates a folder if it is missing. The parent must exist. Neither the folder nor its content is durable until the
     * parent has been synced.
     */
    void createFolder(String folder) throws IOException;

    /** Renames a file, replacing the target atomically. Across file systems, a crash may leave both names. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file, if it exists. */
    void delete(String name) throws IOException;

    /**
     * Deletes a file that recovery does not need, or postpones that while another program has it open. Creating a file
     * under this name cancels the deletion.
     */
    default void discard(String name) throws IOException {
        delete(name);
    }

    /** Retries the deletions that {@link #discard} has postponed. */
    default void retryDiscards() throws IOException {}

    /** Fsyncs a folder, making its entries durable. {@code ""} is the data directory itself. */
    void syncDirectory(String folder) throws IOException;

    /** Returns an estimate of the free space in bytes. Thread-safe. */
    long usableBytes() throws IOException;

    /**
     * Locks the directory for this process until the disk is closed.
     *
     * @param owner a one-line description of this process, shown to any other process that tries to take the lock
     * @throws io.zab.DataDirectoryException if another process, or another node in this process, holds the lock
     */
    void lock(String owner) throws IOException;

    /**
     * Takes the lock again, in case the operating system has released it.
     *
     * @throws io.zab.DataDirectoryException if another process has opened the directory
     * @throws IOException if this attempt failed; a later one may succeed
     */
    default void renewLock() throws IOException {}

    /** Records that a notable code path was taken. The simulator uses this to measure coverage. */
    default void mark(StorageMark mark) {}

    /** Returns whether faults are injected on purpose. Recovery then logs its findings only at TRACE level. */
    default boolean isSimulated() {
        return false;
    }

    /** Describes the location, for use in messages. */
    String describe();

    /** Releases the lock. Callers must close the files that they opened. */
    @Override
    void close() throws IOException;
}
