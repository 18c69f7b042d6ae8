package io.zab.runtime.ondisk;

import io.zab.storage.disk.InMemoryDisk;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A folder for a database that no data directory keeps. It is deleted when it is closed. If its owner becomes unreachable first, the
 * process's next such folder deletes it, which needs no thread. If the process ends first, its lock is released, and the next such
 * folder that is created beside it deletes it. Thread-safe.
 */
final class TemporaryFolder implements AutoCloseable {
    private static final String PREFIX = "zab-state-";
    private static final String LOCK = "LOCK";
    private static final Set<TemporaryFolder> OPEN = ConcurrentHashMap.newKeySet();

    /** The names of this process's folders. Closing any channel to a file would release the process's lock on it. */
    private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

    private static final Map<Object, TemporaryFolder> BY_OWNER = new WeakHashMap<>();

    private final Path path;
    private final FileChannel lock;
    private final WeakReference<Object> owner;

    /**
     * Creates a folder.
     *
     * @param parent null for the system's folder of temporary files
     */
    TemporaryFolder(@Nullable Path parent, Object owner) throws IOException {
        OPEN.stream().filter(folder -> folder.owner.refersTo(null)).forEach(TemporaryFolder::close);
        Path created = parent == null ? Files.createTempDirectory(PREFIX) : Files.createTempDirectory(parent, PREFIX);
        IN_USE.add(created.getFileName());
        lock = FileChannel.open(created.resolve(LOCK), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        path = created.toAbsolutePath();
        this.owner = new WeakReference<>(owner);
        OPEN.add(this);
        var _ = lock.lock();
        lock.write(ByteBuffer.allocate(1));
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(path.resolveSibling(""), PREFIX + "*")) {
            for (Path sibling : siblings) {
                deleteIfOrphaned(sibling, path);
            }
        }
    }

    /** Returns the same folder for as long as the owner is reachable. */
    static synchronized Path of(Object owner) throws IOException {
        TemporaryFolder folder = BY_OWNER.get(owner);
        if (folder == null) {
            folder = new TemporaryFolder(null, owner);
            BY_OWNER.put(owner, folder);
            if (owner instanceof InMemoryDisk disk) {
                disk.onDeleteDatabase(folder::close);
            }
        }
        return folder.path;
    }

    private static void deleteIfOrphaned(Path folder, Path own) {
        try {
            // Other users may share the parent, and could replace their folders with links.
            if (IN_USE.contains(folder.getFileName())
                    || !Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getOwner(folder, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))) {
                return;
            }
            try (FileChannel lock = FileChannel.open(folder.resolve(LOCK), StandardOpenOption.WRITE)) {
                // The file is empty until its process holds the lock.
                if (lock.size() == 0 || lock.tryLock() == null) {
                    return;
                }
            }
            FolderTree.delete(folder);
        } catch (IOException | RuntimeException _) {
            // Another process or class loader uses the folder, or is deleting it.
        }
    }

    private static void release(Path folder, FileChannel lock) {
        try {
            lock.close();
            FolderTree.delete(folder);
        } catch (IOException _) {
            // The next folder that is created beside it tries again.
        } finally {
            IN_USE.remove(folder.getFileName());
        }
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
        if (OPEN.remove(this)) {
            release(path, lock);
        }
    }
}
