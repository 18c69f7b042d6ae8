package io.zab.storage.disk;

import io.zab.DataDirectoryException;
import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Disk} backed by a directory. On POSIX file systems, only the owner can access the files that it creates.
 *
 * <p>Do not interrupt a thread that uses it: an interrupt closes the file channel for all threads.
 */
public final class FileDisk implements Disk {
    private static final String LOCK = "LOCK";

    /**
     * The directories locked by nodes in this process. An OS file lock belongs to the process and is released when the
     * process closes any descriptor of the file, so a second node must be rejected before it opens the lock file.
     */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    /**
     * Lock files that a node in another class loader holds, for example after a redeployment. Closing them would
     * release that node's lock, so they stay open until the node is gone or this class is unloaded.
     */
    private static final Map<Path, FileChannel> LEFT_OPEN = new ConcurrentHashMap<>();

    private final Path root;
    private final boolean posix;
    private final boolean readOnly;
    private @Nullable Path held;
    private @Nullable FileChannel lockChannel;

    /** Creates a disk at {@code root}. The directory is created by {@link #lock}. */
    public FileDisk(Path root) {
        this(root, false);
    }

    private FileDisk(Path root, boolean readOnly) {
        this.root = root.toAbsolutePath();
        this.posix = root.getFileSystem().supportedFileAttributeViews().contains("posix");
        this.readOnly = readOnly;
    }

    /** Returns a disk that creates nothing and opens all files read-only. */
    public static FileDisk readOnly(Path root) {
        return new FileDisk(root, true);
    }

    @Override
    public DiskFile open(String name, boolean create) throws IOException {
        Path path = root.resolve(name);
        if (readOnly) {
            return new ChannelFile(FileChannel.open(path, StandardOpenOption.READ));
        }
        return new ChannelFile(
                create
                        ? openOrCreate(name)
                        : FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    private FileChannel openOrCreate(String name) throws IOException {
        Set<OpenOption> options = Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        return FileChannel.open(root.resolve(name), options, ownOnly("rw-------"));
    }

    private FileAttribute<?>[] ownOnly(String permissions) {
        return posix
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    @Override
    public boolean exists(String name) throws IOException {
        return attributes(root.resolve(name)) != null;
    }

    /**
     * Returns null if the file does not exist. {@code Files.exists} is unsuitable: it also returns false on an I/O
     * error, and a missing file is treated as corruption.
     */
    private static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    @Override
    public List<String> list(String folder) throws IOException {
        Path path = root.resolve(folder);
        BasicFileAttributes attributes = attributes(path);
        if (attributes == null || !attributes.isDirectory()) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
            for (Path file : files) {
                BasicFileAttributes found = attributes(file);
                if (found != null && found.isRegularFile()) {
                    names.add(file.getFileName().toString());
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        names.sort(null);
        return names;
    }

    @Override
    public void createFolder(String folder) throws IOException {
        Path path = root.resolve(folder);
        if (!Files.isDirectory(path)) {
            Files.createDirectory(path, ownOnly("rwx------"));
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(
                root.resolve(from),
                root.resolve(to),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(root.resolve(name));
    }

    @Override
    public void syncDirectory(String folder) throws IOException {
        sync(root.resolve(folder));
    }

    private void sync(Path folder) throws IOException {
        if (posix) { // other systems cannot open a directory, and write its entries through
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }

    @Override
    public long usableBytes() throws IOException {
        // This runs every second, and FileStore reads the mount table on each call. Use it only when File returns 0,
        // which can mean either "unknown" or "full".
        boolean usual = root.getFileSystem().equals(FileSystems.getDefault());
        long usable = usual ? root.toFile().getUsableSpace() : 0;
        return usable > 0 ? usable : Files.getFileStore(root).getUsableSpace();
    }

    @Override
    public void lock(String owner) throws IOException {
        if (!readOnly) {
            create(root);
        }
        Path real = root.toRealPath();
        if (!HELD.add(real)) {
            throw new DataDirectoryException(
                    root + " is in use by another node of this process. Give each node a directory of its own.");
        }
        held = real;
        try {
            closeWhatWasLeftOpen(real);
            lockFile(real, owner);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Durably creates a directory and its parents. Losing any of these entries would lose all the data. */
    private void create(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.getParent();
        if (parent != null) {
            create(parent);
        }
        Files.createDirectories(directory, ownOnly("rwx------"));
        if (parent != null) {
            sync(parent);
        }
    }

    private void closeWhatWasLeftOpen(Path real) throws IOException {
        FileChannel left = LEFT_OPEN.get(real);
        if (left != null) {
            try {
                left.tryLock(0, Long.MAX_VALUE, true);
            } catch (OverlappingFileLockException e) {
                throw lockedByOtherClassLoader(e);
            }
            LEFT_OPEN.remove(real);
            left.close();
        }
    }

    private DataDirectoryException lockedByOtherClassLoader(OverlappingFileLockException e) {
        return new DataDirectoryException(
                root + " is in use by this process, by a node of another class loader or under another path. Close that"
                        + " node first; this can happen when an application is redeployed.",
                e);
    }

    private void lockFile(Path real, String owner) throws IOException {
        if (readOnly && !exists(LOCK)) {
            return;
        }
        FileChannel channel =
                readOnly ? FileChannel.open(root.resolve(LOCK), StandardOpenOption.READ) : openOrCreate(LOCK);
        lockChannel = channel;
        FileLock lock;
        try {
            lock = channel.tryLock(0, Long.MAX_VALUE, readOnly);
        } catch (OverlappingFileLockException e) {
            LEFT_OPEN.put(real, channel);
            lockChannel = null;
            throw lockedByOtherClassLoader(e);
        }
        if (lock == null && !readOnly && channel.tryLock(0, Long.MAX_VALUE, true) != null) {
            throw new DataDirectoryException(
                    root + " is being inspected. Start the node again when the inspection has finished.");
        }
        if (lock == null) {
            throw new DataDirectoryException(root + " is in use by " + readOwner(channel)
                    + ". Stop that process or give this node its own directory. (A process in another container may"
                    + " have the same pid as this one.) The lock is released when that process ends. Do not delete"
                    + " the file "
                    + LOCK + ": both processes could then write.");
        }
        if (!readOnly) {
            channel.truncate(0);
            channel.write(ByteBuffer.wrap((owner + "\n").getBytes(StandardCharsets.UTF_8)), 0);
        }
    }

    private static String readOwner(FileChannel channel) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(512);
        channel.read(bytes, 0);
        String owner = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8).strip();
        return owner.isEmpty() ? "another process" : owner;
    }

    @Override
    public String describe() {
        return root.toString();
    }

    @Override
    public void close() throws IOException {
        FileChannel channel = lockChannel;
        lockChannel = null;
        try {
            if (channel != null) {
                channel.close();
            }
        } finally {
            if (held != null) {
                HELD.remove(held);
                held = null;
            }
        }
    }
}
