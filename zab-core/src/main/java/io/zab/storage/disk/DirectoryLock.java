package io.zab.storage.disk;

import io.zab.DataDirectoryException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The lock on a data directory. Not thread-safe.
 *
 * <p>A POSIX file lock belongs to the process and is released when the process closes any descriptor of the file. Three
 * measures therefore back up the OS lock on {@code LOCK}:
 *
 * <ul>
 *   <li>A second node in this JVM is rejected before it opens the file, whatever its class loader.
 *   <li>The file names its holder ({@link LockOwner}). Another process is rejected if it sees the holder running.
 *   <li>{@link #renew} takes the OS lock again, and detects a process that opened the directory meanwhile.
 * </ul>
 *
 * <p>The OS lock covers one of two bytes beyond the text, so that the text stays readable where locks are mandatory.
 * Acquiring needs both bytes. Renewing takes the other byte before it releases the current one, which leaves no gap.
 * Version 0.1.0 locks the whole file, which conflicts with either byte.
 */
final class DirectoryLock implements AutoCloseable {
    private static final String NAME = "LOCK";
    private static final long FIRST_BYTE = 4096;
    private static final long SECOND_BYTE = FIRST_BYTE + 1;

    /** The directories locked through this class loader. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    /**
     * Lock files that other code in this JVM has locked without locking the directory, such as version 0.1.0. Closing
     * them would release that lock, so they stay open until it is gone or this class is unloaded.
     */
    private static final Map<Path, FileChannel> LEFT_OPEN = new ConcurrentHashMap<>();

    /** Opens the lock file for writing, creating it if needed. */
    interface Creator {
        FileChannel open(String name) throws IOException;
    }

    private final Path root;
    private final Path real;
    private final Path file;
    private final String owner;
    private final @Nullable Creator creator;
    private @Nullable FileChannel directory;
    private @Nullable FileChannel channel;
    private @Nullable FileLock lock;
    private @Nullable Object fileKey;
    private String written = "";

    private DirectoryLock(Path root, Path real, String owner, @Nullable Creator creator) {
        this.root = root;
        this.real = real;
        this.file = root.resolve(NAME);
        this.owner = owner;
        this.creator = creator;
    }

    /**
     * Locks a directory.
     *
     * @param creator null for an inspection, which writes nothing and shares the lock with other inspections
     * @throws DataDirectoryException if the directory is in use
     */
    static DirectoryLock acquire(Path root, String owner, @Nullable Creator creator) throws IOException {
        Path real = root.toRealPath();
        if (!HELD.add(real)) {
            throw new DataDirectoryException(
                    root + " is in use by another node of this process. Give each node a directory of its own.");
        }
        DirectoryLock acquired = new DirectoryLock(root, real, owner, creator);
        try {
            acquired.excludeOtherClassLoaders();
            if (!acquired.lockFile()) {
                throw new DataDirectoryException(
                        root + " is being inspected. Start the node again when the inspection has finished.");
            }
            return acquired;
        } catch (IOException | RuntimeException | Error e) {
            acquired.close();
            throw e;
        }
    }

    /**
     * Locks the directory itself. This is only for the entry in the JVM's lock table, which all class loaders share and
     * which survives the closing of other descriptors.
     */
    private void excludeOtherClassLoaders() {
        try {
            directory = FileChannel.open(real, StandardOpenOption.READ);
            directory.tryLock(0, Long.MAX_VALUE, true);
        } catch (OverlappingFileLockException e) {
            throw lockedInThisJvm(e);
        } catch (IOException | UnsupportedOperationException _) {
            // Windows cannot open a directory, and does not need this: its locks belong to the descriptor.
        }
    }

    /** Opens and locks the file. Returns false if an inspection holds it. */
    private boolean lockFile() throws IOException {
        closeWhatWasLeftOpen();
        if (creator == null && FileDisk.attributes(file) == null) {
            return true;
        }
        FileChannel opened = creator == null ? FileChannel.open(file, StandardOpenOption.READ) : creator.open(NAME);
        channel = opened;
        try {
            lock = creator == null ? lockShared(opened) : lockExclusively(opened);
            if (lock == null && creator != null && lockShared(opened) != null) {
                return false;
            }
        } catch (OverlappingFileLockException e) {
            LEFT_OPEN.put(real, opened);
            channel = null;
            throw lockedInThisJvm(e);
        }
        Object key = FileDisk.fileKey(file);
        LockOwner found = LockOwner.read(opened);
        if (lock == null || found.isAnotherRunningProcess(key)) {
            throw new DataDirectoryException(root + " is in use by " + found.description()
                    + ". Stop that process or give this node its own directory. (A process in another container may"
                    + " have the same pid as this one.) The lock is released when that process ends. Do not delete"
                    + " the file " + NAME + ": both processes could then write.");
        }
        if (creator != null) {
            written = LockOwner.thisProcess(owner, key).write(opened);
        }
        fileKey = key;
        return true;
    }

    private static @Nullable FileLock lockShared(FileChannel channel) throws IOException {
        return channel.tryLock(FIRST_BYTE, 2, true);
    }

    private static @Nullable FileLock lockExclusively(FileChannel channel) throws IOException {
        try (FileLock first = channel.tryLock(FIRST_BYTE, 1, false)) {
            return first == null ? null : channel.tryLock(SECOND_BYTE, 1, false);
        }
    }

    private void closeWhatWasLeftOpen() throws IOException {
        FileChannel left = LEFT_OPEN.get(real);
        if (left != null) {
            try {
                lockShared(left);
            } catch (OverlappingFileLockException e) {
                throw lockedInThisJvm(e);
            }
            LEFT_OPEN.remove(real);
            left.close();
        }
    }

    private DataDirectoryException lockedInThisJvm(OverlappingFileLockException e) {
        return new DataDirectoryException(
                root + " is in use by this process, by a node of another class loader or under another path. Close that"
                        + " node first; this can happen when an application is redeployed.",
                e);
    }

    /**
     * Takes the OS lock again, on a new file if the old one was deleted. After an I/O error, the next call retries.
     *
     * @throws DataDirectoryException if another node has opened the directory
     */
    void renew() throws IOException {
        FileChannel current = channel;
        FileLock held = lock;
        if (current == null || held == null || !Objects.equals(fileKey, FileDisk.fileKey(file))) {
            // Creating a file in a directory that is being deleted would make the deletion fail.
            if (Files.exists(root.resolve(FileDisk.IDENTITY))) {
                closeFile();
                lockFile();
            }
            return;
        }
        FileLock next = current.tryLock(held.position() == FIRST_BYTE ? SECOND_BYTE : FIRST_BYTE, 1, false);
        if (next != null) {
            lock = next;
            held.release();
        }
        LockOwner found = LockOwner.read(current);
        if (!found.line().isEmpty() && !found.line().equals(written)) {
            throw new DataDirectoryException(root + " was opened by " + found.description());
        }
        if (found.line().isEmpty() && next != null) {
            new LockOwner(written).write(current);
        }
    }

    private void closeFile() throws IOException {
        FileChannel closing = channel;
        channel = null;
        lock = null;
        // An interrupt would close the channel and leave this process named as the holder.
        boolean interrupted = Thread.interrupted();
        try (closing) {
            if (closing != null
                    && closing.isOpen()
                    && !written.isEmpty()
                    && LockOwner.read(closing).line().equals(written)) {
                new LockOwner(owner).write(closing);
            }
        } finally {
            written = "";
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() throws IOException {
        FileChannel closing = directory;
        try (closing) {
            closeFile();
        } finally {
            HELD.remove(real);
        }
    }
}
