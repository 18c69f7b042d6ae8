package io.zab.storage.disk;

import static io.zab.storage.Checkpoint.STATE_FOLDER;

import io.zab.DataDirectoryException;
import io.zab.storage.Checkpoint;
import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Disk} backed by a directory. On POSIX file systems, only the owner can access the files that it creates.
 *
 * <p>Do not interrupt a thread that uses it: an interrupt closes the file channel for all threads.
 */
public final class FileDisk implements Disk {
    static final String IDENTITY = "identity";
    private static final String LOG_FOLDER = "log";
    private static final String SNAPSHOT_SUFFIX = ".snap";

    /** The folders that may be mount points, or links to other file systems. */
    private static final List<String> FOLDERS = List.of(LOG_FOLDER, "snapshots", STATE_FOLDER);

    private static final Pattern DATABASE = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private final Path root;
    private final boolean posix;
    private final boolean readOnly;
    private final DescriptorRetry descriptors;
    private final FileRemover remover = new FileRemover();
    private final SharingRetry sharing;
    private final PostponedDeletions postponed;

    /** The file key that each name had when it was last opened. */
    private final Map<String, Object> openedKeys = new ConcurrentHashMap<>();

    private @Nullable DirectoryLock lock;

    /** Stays open, so that a segment that could be created can also be made durable without another descriptor. */
    private @Nullable FileChannel logFolder;

    private @Nullable Object logFolderKey;

    /** Creates a disk at {@code root}. The directory is created by {@link #lock}. */
    public FileDisk(Path root) {
        this(root, false);
    }

    private FileDisk(Path root, boolean readOnly) {
        this.root = root.toAbsolutePath();
        this.posix = root.getFileSystem().supportedFileAttributeViews().contains("posix");
        this.readOnly = readOnly;
        this.descriptors = new DescriptorRetry(this.root);
        this.sharing = new SharingRetry(posix);
        this.postponed = new PostponedDeletions(this.root, name -> sharing.tryOnce(() -> remove(name)));
    }

    /** Returns a disk that creates nothing and opens all files read-only. */
    public static FileDisk readOnly(Path root) {
        return new FileDisk(root, true);
    }

    @Override
    public DiskFile open(String name, boolean create) throws IOException {
        return descriptors.open(() -> openWithoutWaiting(name, create));
    }

    @Override
    public DiskFile openWithoutWaiting(String name, boolean create) throws IOException {
        Path path = root.resolve(name);
        // On Windows, another reader may deny write access, which a complete snapshot does not need.
        if (readOnly || (!posix && !create && name.endsWith(SNAPSHOT_SUFFIX))) {
            return new ChannelFile(FileChannel.open(path, StandardOpenOption.READ));
        }
        DiskFile file = new ChannelFile(
                create
                        ? openOrCreate(name)
                        : FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
        try {
            Object key = fileKey(path);
            if (key != null) {
                openedKeys.put(name, key);
            }
            return file;
        } catch (IOException e) {
            DiskFile.closeAfter(file, e);
            throw e;
        }
    }

    @Override
    public boolean isReplaced(String name) throws IOException {
        Object opened = openedKeys.get(name);
        return opened != null && !opened.equals(fileKey(root.resolve(name)));
    }

    @Override
    public DiskFile peek(String name) throws IOException {
        return new ChannelFile(FileChannel.open(root.resolve(name), StandardOpenOption.READ));
    }

    @Override
    public boolean isShorter(String name, long bytes) throws IOException {
        BasicFileAttributes attributes = attributes(root.resolve(name));
        return attributes != null && attributes.size() < bytes;
    }

    @Override
    public boolean canRecycle(String name) {
        return FileRemover.sizeIfOnlyName(root.resolve(name)) >= 0;
    }

    /** Returns what identifies a file regardless of its name, or null if it is missing or the system has no keys. */
    static @Nullable Object fileKey(Path path) throws IOException {
        BasicFileAttributes attributes = attributes(path);
        return attributes == null ? null : attributes.fileKey();
    }

    private FileChannel openOrCreate(String name) throws IOException {
        postponed.cancel(name);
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
    static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
        try {
            return Files.readAttributes(path, BasicFileAttributes.class);
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    @Override
    @SuppressWarnings("StreamResourceLeak") // the lambda returns the stream to the try statement
    public List<String> list(String folder) throws IOException {
        Path path = root.resolve(folder);
        BasicFileAttributes attributes = attributes(path);
        if (attributes == null || !attributes.isDirectory()) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> files = descriptors.open(() -> Files.newDirectoryStream(path))) {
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
    public List<String> databases() throws IOException {
        if (!Files.isDirectory(root.resolve(STATE_FOLDER))) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(root.resolve(STATE_FOLDER))) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> isDatabase(name)
                            && hasMarker(root.resolve(STATE_FOLDER).resolve(name)))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the database's folder for a data directory or a quarantine folder. The folder may be missing. */
    public static Path locate(Path directory, Checkpoint checkpoint) throws IOException {
        String name = STATE_FOLDER + "/" + checkpoint.folder();
        // A quarantine leaves the database in place if that is on a volume of its own.
        Path left = directory.toRealPath().resolve("../../" + name).normalize();
        return !Files.exists(directory.resolve(name)) && Files.exists(left) ? left : directory.resolve(name);
    }

    /** Returns whether an entry of the state folder is named like a database. */
    public static boolean isDatabase(String name) {
        return DATABASE.matcher(name).matches();
    }

    /** Returns whether zab has marked a folder as its own. An application may keep folders with such names there too. */
    public static boolean hasMarker(Path folder) {
        Path marker = folder.resolveSibling(folder.getFileName() + Checkpoint.MARKER_SUFFIX);
        return !Files.notExists(marker);
    }

    @Override
    public void moveDatabase(String name, String folder) throws IOException {
        String target = folder + "/" + STATE_FOLDER;
        createFolder(target);
        try {
            move(STATE_FOLDER + "/" + name, target + "/" + name);
        } catch (AtomicMoveNotSupportedException _) {
            return; // A copy may not fit. The next start leaves the folder alone, because it has another storage id.
        }
        discard(STATE_FOLDER + "/" + name + Checkpoint.MARKER_SUFFIX);
        for (String changed : List.of(target, folder, STATE_FOLDER)) {
            syncDirectory(changed);
        }
    }

    /** Creates the folder of the databases if it is missing, and returns it. An application opens the files in it directly. */
    public Path stateFolder() throws IOException {
        createFolder(STATE_FOLDER);
        syncDirectory("");
        return root.resolve(STATE_FOLDER);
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
        postponed.cancel(to);
        try {
            boolean completesSnapshot = to.endsWith(SNAPSHOT_SUFFIX) && !from.endsWith(SNAPSHOT_SUFFIX);
            if (!completesSnapshot) {
                move(from, to);
            } else if (!sharing.tryFor(1, () -> moveOnce(from, to))) {
                // A backup program can take minutes to read a snapshot. Recovery deletes an unfinished copy.
                moveCopy(from, to + ".written", to);
                discard(from);
            }
        } catch (AtomicMoveNotSupportedException _) {
            new CrossDeviceMove(this, root).move(from, to);
        }
        Object key = openedKeys.remove(from);
        if (key == null) {
            openedKeys.remove(to);
        } else {
            openedKeys.put(to, key); // A recycled segment is renamed while it is open.
        }
    }

    void move(String from, String to) throws IOException {
        sharing.run(root.resolve(from), () -> moveOnce(from, to));
    }

    private void moveOnce(String from, String to) throws IOException {
        Files.move(
                root.resolve(from),
                root.resolve(to),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    /** Makes a durable copy of {@code from} under the name {@code copy}, and renames that. */
    void moveCopy(String from, String copy, String to) throws IOException {
        postponed.cancel(copy);
        Files.copy(root.resolve(from), root.resolve(copy), StandardCopyOption.REPLACE_EXISTING);
        try (FileChannel channel = FileChannel.open(root.resolve(copy), StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        move(copy, to);
    }

    @Override
    public void delete(String name) throws IOException {
        sharing.run(root.resolve(name), () -> remove(name));
    }

    @Override
    public void discard(String name) throws IOException {
        if (posix) {
            remove(name);
        } else {
            postponed.add(name);
        }
    }

    @Override
    public void retryDiscards() throws IOException {
        postponed.retry();
    }

    private void remove(String name) throws IOException {
        remover.delete(root.resolve(name), isSegment(name));
        openedKeys.remove(name);
    }

    private static boolean isSegment(String name) {
        return name.startsWith(LOG_FOLDER + "/");
    }

    @Override
    public void syncDirectory(String folder) throws IOException {
        if (posix && folder.equals(LOG_FOLDER)) {
            logFolder().force(true);
            remover.onLogFolderSynced();
        } else {
            sync(root.resolve(folder));
        }
    }

    private FileChannel logFolder() throws IOException {
        Path path = root.resolve(LOG_FOLDER);
        Object key = fileKey(path);
        FileChannel channel = logFolder;
        if (channel == null || !channel.isOpen() || key == null || !key.equals(logFolderKey)) {
            if (channel != null) {
                channel.close();
            }
            channel = openFolder(path);
            logFolder = channel;
            logFolderKey = key;
        }
        return channel;
    }

    private FileChannel openFolder(Path folder) throws IOException {
        return descriptors.open(() -> FileChannel.open(folder, StandardOpenOption.READ));
    }

    private void sync(Path folder) throws IOException {
        if (posix) { // other systems cannot open a directory, and write its entries through
            try (FileChannel channel = openFolder(folder)) {
                channel.force(true);
            }
        }
    }

    /** Returns the least free space of the file systems that hold the directory and its folders. */
    @Override
    public long usableBytes() throws IOException {
        long least = usableBytes(root);
        for (String folder : FOLDERS) {
            if (exists(folder)) {
                least = Math.min(least, usableBytes(root.resolve(folder)));
            }
        }
        return least;
    }

    static long usableBytes(Path folder) throws IOException {
        // This runs every second, and FileStore reads the mount table on each call. Use it only when File returns 0,
        // which can mean either "unknown" or "full".
        boolean usual = folder.getFileSystem().equals(FileSystems.getDefault());
        long usable = usual ? folder.toFile().getUsableSpace() : 0;
        return usable > 0 ? usable : Files.getFileStore(folder).getUsableSpace();
    }

    @Override
    public void lock(String owner) throws IOException {
        if (!readOnly) {
            create(root);
        }
        requireLinkTargets();
        lock = DirectoryLock.acquire(root, owner, readOnly ? null : this::openOrCreate);
    }

    /** A volume that is not mounted yet must not be mistaken for lost files, which would quarantine the rest. */
    private void requireLinkTargets() throws IOException {
        for (String folder : FOLDERS) {
            Path path = root.resolve(folder);
            if (Files.isSymbolicLink(path) && !exists(folder)) {
                throw new DataDirectoryException(path + " is a link to " + Files.readSymbolicLink(path)
                        + ", which does not exist. Mount that volume, or create the folder if its files are lost.");
            }
        }
    }

    @Override
    public void renewLock() throws IOException {
        if (lock != null) {
            lock.renew();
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

    @Override
    public String describe() {
        return root.toString();
    }

    @Override
    public void close() throws IOException {
        DirectoryLock held = lock;
        FileChannel folder = logFolder;
        lock = null;
        logFolder = null;
        try (held;
                folder;
                remover) {
            openedKeys.clear();
        }
    }
}
