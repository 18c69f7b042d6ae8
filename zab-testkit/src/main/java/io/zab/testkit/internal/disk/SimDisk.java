package io.zab.testkit.internal.disk;

import io.zab.DataDirectoryException;
import io.zab.storage.Disk;
import io.zab.storage.DiskFile;
import io.zab.storage.StorageMark;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory data directory with the failure modes of a real disk.
 *
 * <p>A {@linkplain #processCrash() process crash} keeps the page cache. A {@linkplain #powerLoss() power loss} keeps
 * synced data and a random part of the rest. A file name is durable only after {@link #syncDirectory}; names and
 * contents are lost independently.
 *
 * <p>Each change counts as one <em>operation</em>. Use {@link #crashAtOperation} or {@link #failNextSync} to make one
 * fail. Not thread-safe.
 */
public final class SimDisk implements Disk {
    /** The text that the message of every injected failure contains. */
    public static final String FAILURE = "simulated failure";

    /** The free space that is reported while no limit is set. */
    private static final long UNLIMITED_BYTES = 1L << 40;

    /** A recent write and the bytes it overwrote. */
    record Written(SimInode inode, int position, byte[] before) {
        int end() {
            return position + before.length;
        }
    }

    private static final int REMEMBERED = 24;

    private final String description;
    private final SplittableRandom random;
    private final SimNames names = new SimNames();
    private final SimFolders folders = new SimFolders();
    private final ArrayDeque<Written> written = new ArrayDeque<>();
    private long operations;
    private long crashAt = Long.MAX_VALUE;
    private boolean failNextSync;
    private boolean failNextTransfer;
    private long freeBytes = Long.MAX_VALUE;
    private boolean fullAtSync;
    private boolean mayOpen = true;
    private boolean ignoresSyncs;
    private @Nullable String owner;
    private int process;
    private Consumer<StorageMark> marks = _ -> {};
    private Consumer<String> changes = _ -> {};

    /**
     * @param description the name used in messages
     * @param random this disk's own random source, which decides what survives a power loss
     */
    public SimDisk(String description, SplittableRandom random) {
        this.description = description;
        this.random = random;
    }

    /** Sets the listener for the storage code's coverage marks. Copies do not inherit it. */
    public void tellMarks(Consumer<StorageMark> listener) {
        marks = listener;
    }

    /** Sets the listener that receives a description of each change before it is made. Copies do not inherit it. */
    public void tellChanges(Consumer<String> listener) {
        changes = listener;
    }

    @Override
    public void mark(StorageMark mark) {
        marks.accept(mark);
    }

    @Override
    public boolean isSimulated() {
        return true;
    }

    // ---- Fault injection

    /** Returns the number of changes made so far. */
    public long operations() {
        return operations;
    }

    /**
     * Makes the {@code n}-th change from now, counting from 1, throw {@link SimulatedCrash}. It may be partly applied.
     */
    public void crashAtOperation(long n) {
        crashAt = operations + n;
    }

    /** Cancels any scheduled crash or I/O failure. */
    public void crashNever() {
        crashAt = Long.MAX_VALUE;
        failNextSync = false;
        failNextTransfer = false;
    }

    /** Makes the next fsync of a file fail. The written data may be lost, and later syncs do not report that. */
    public void failNextSync() {
        failNextSync = true;
    }

    /**
     * Makes the next read, write or other operation fail, except for the fsync of a file. A write may be partly
     * applied.
     */
    public void failNextTransfer() {
        failNextTransfer = true;
    }

    /**
     * Limits the free space to {@code bytes} until {@link #makeRoom} is called.
     *
     * @param atSync whether a write that does not fit fails only at the next sync, and is readable until then
     */
    public void fill(long bytes, boolean atSync) {
        freeBytes = bytes;
        fullAtSync = atSync;
    }

    /** Removes the limit on free space. */
    public void makeRoom() {
        freeBytes = Long.MAX_VALUE;
    }

    /** Whether the free space is limited. */
    public boolean isFilled() {
        return freeBytes != Long.MAX_VALUE;
    }

    /** Sets whether file descriptors are available. Files that are already open are unaffected. */
    public void mayOpen(boolean may) {
        mayOpen = may;
    }

    /** Whether file descriptors are available. */
    public boolean mayOpen() {
        return mayOpen;
    }

    /** Makes syncs report success without doing anything, until the next power loss. Copies do not inherit this. */
    public void lie() {
        ignoresSyncs = true;
    }

    /** Whether syncs are being ignored. */
    public boolean lies() {
        return ignoresSyncs;
    }

    /** Simulates a process crash. Written data is kept, and open files become invalid. */
    public void processCrash() {
        folders.crash(random);
        owner = null;
        process++;
        crashNever();
    }

    /** Simulates a power loss. Each unsynced change is lost, kept or torn at random. */
    public void powerLoss() {
        processCrash();
        written.clear(); // It is unknown which of these writes survived.
        names.powerLoss(random);
        folders.powerLoss(random);
        ignoresSyncs = false;
    }

    /** Simulates a power loss that discards every unsynced change. */
    public void powerLossLosingAllUnsynced() {
        processCrash();
        written.clear();
        names.powerLoss(null);
        ignoresSyncs = false;
    }

    /** Deletes all contents. */
    public void wipe() {
        processCrash();
        written.clear();
        names.clear();
        folders.all().clear();
    }

    /** Returns the model databases. */
    public SimFolders folders() {
        return folders;
    }

    /** Returns the paths of all files, sorted. */
    public List<String> files() {
        return names.files();
    }

    /** Returns the length of a file. */
    public int size(String name) {
        return inode(name).size();
    }

    /** Silently flips bits of one byte, in the cache and on the media. */
    public void corrupt(String name, int offset, int bits) {
        inode(name).corrupt(offset, bits);
    }

    /** Chooses a random corruption without applying it. Returns null if there is nothing to corrupt. */
    public @Nullable Rot chooseCorruption(RandomGenerator random) {
        return Rot.draw(this, random);
    }

    /** Returns the most recent writes, oldest first. */
    List<Written> written() {
        return List.copyOf(written);
    }

    /** Silently applies a corruption to the cache and the media. */
    public void corrupt(Rot corruption) {
        Rot besides = corruption.besides();
        if (besides != null) {
            corrupt(besides);
        }
        SimInode inode = names.file(corruption.file());
        if (corruption.isFileLost()) {
            names.removeSilently(corruption.file());
        } else if (inode != null && corruption.offset() < inode.size()) {
            inode.corrupt(corruption.offset(), corruption.bytes());
        }
    }

    /**
     * Returns a copy with all contents synced.
     *
     * @param ofMedia whether to omit unsynced changes, as a power loss would
     * @param ownRandom the copy's random source
     */
    public SimDisk copy(boolean ofMedia, SplittableRandom ownRandom) {
        SimDisk copy = new SimDisk("a copy of " + description, ownRandom);
        copy.names.copy(names, ofMedia);
        copy.folders.copy(folders, ofMedia);
        return copy;
    }

    /**
     * Returns a copy with the same synced and unsynced contents, and no pending faults.
     *
     * @param ownRandom the copy's random source
     */
    public SimDisk exactCopy(SplittableRandom ownRandom) {
        SimDisk copy = new SimDisk("an exact copy of " + description, ownRandom);
        copy.names.copyExactlyFrom(names);
        copy.folders.copy(folders, true);
        return copy;
    }

    /** Replaces the contents of this disk with those of {@code image}, all synced. */
    public void become(SimDisk image) {
        wipe();
        names.copy(image.names, false);
        folders.copy(image.folders, false);
    }

    SimInode inode(String name) {
        return Objects.requireNonNull(names.file(name), name);
    }

    // ---- Disk

    @Override
    public DiskFile open(String name, boolean create) throws IOException {
        requireDescriptor(name);
        SimInode inode = names.file(name);
        if (inode == null) {
            if (!create) {
                throw new FileNotFoundException(description + "/" + name);
            }
            requireFolder(name);
            requireFreeSpace(name);
            operation("create " + name);
            inode = new SimInode();
            names.put(name, inode);
        }
        return new OpenFile(name, inode);
    }

    @Override
    public boolean exists(String name) {
        return names.file(name) != null || names.hasFolder(name);
    }

    /** A recycled file keeps its bytes, and a torn write leaves some of them in place. */
    @Override
    public boolean canRecycle(String name) {
        return names.file(name) != null;
    }

    @Override
    public List<String> list(String folder) throws IOException {
        requireDescriptor(folder);
        return names.in(folder);
    }

    @Override
    public void createFolder(String folder) throws IOException {
        if (!folder.isEmpty() && !names.hasFolder(folder)) {
            requireFolder(folder);
            requireFreeSpace(folder);
            operation("create folder " + folder);
            names.putFolder(folder);
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        SimInode inode = names.file(from);
        if (inode == null) {
            throw new FileNotFoundException(description + "/" + from);
        }
        requireFolder(to);
        operation("rename " + from);
        names.rename(from, to, inode);
    }

    @Override
    public void delete(String name) throws IOException {
        if (names.file(name) != null) {
            operation("delete " + name);
            take(-inode(name).size());
            names.remove(name);
        }
    }

    @Override
    public void syncDirectory(String folder) throws IOException {
        requireDescriptor(folder);
        operation("sync directory " + folder);
        if (!ignoresSyncs) {
            names.sync(folder);
        }
    }

    @Override
    public long usableBytes() {
        return isFilled() ? Math.max(0, freeBytes) : UNLIMITED_BYTES;
    }

    @Override
    public void lock(String newOwner) throws IOException {
        requireDescriptor("lock");
        if (owner != null) {
            throw new DataDirectoryException(description + " is in use by " + owner + ", asked for by " + newOwner);
        }
        owner = newOwner;
    }

    @Override
    public String describe() {
        return description;
    }

    @Override
    public void close() {
        owner = null;
    }

    private void requireFolder(String name) throws IOException {
        if (name.contains("/") && !names.hasFolder(SimNames.folderOf(name))) {
            throw new FileNotFoundException("There is no folder for " + description + "/" + name);
        }
    }

    private void requireFreeSpace(String name) throws IOException {
        if (freeBytes <= 0) {
            throw diskFull(name);
        }
    }

    private void requireDescriptor(String name) throws IOException {
        if (!mayOpen) {
            throw failure("too many open files to open " + description + "/" + name);
        }
    }

    private void take(long bytes) {
        if (isFilled()) {
            freeBytes -= bytes;
        }
    }

    private IOException diskFull(String name) {
        return failure("no space is left for " + description + "/" + name);
    }

    private static IOException failure(String what) {
        return new IOException(FAILURE + ": " + what);
    }

    private boolean crashes(String what) {
        changes.accept(what);
        return ++operations >= crashAt;
    }

    /** Counts a change, which may crash or fail. */
    public void operation(String what) throws IOException {
        if (crashes(what)) {
            throw new SimulatedCrash(what);
        }
        if (fails()) {
            throw failure(what + " on " + description);
        }
    }

    private boolean fails() {
        boolean fails = failNextTransfer;
        failNextTransfer = false;
        return fails;
    }

    private final class OpenFile implements DiskFile {
        private final String name;
        private final SimInode inode;
        private final int openedBy = process;
        private boolean closed;

        OpenFile(String name, SimInode inode) {
            this.name = name;
            this.inode = inode;
        }

        @Override
        public void write(long position, ByteBuffer bytes) throws IOException {
            check();
            if (crashes("write " + name)) {
                writePart(position, bytes, random.nextInt(bytes.remaining() + 1));
                throw new SimulatedCrash("write " + name);
            }
            if (fails()) {
                writePart(position, bytes, random.nextInt(bytes.remaining() + 1));
                throw failure("the write of " + description + "/" + name);
            }
            long more = Math.max(0, position + bytes.remaining() - inode.size());
            if (more > freeBytes && !fullAtSync) {
                writePart(position, bytes, (int) Math.max(0, bytes.remaining() - more + freeBytes));
                take(Math.max(0, freeBytes));
                throw diskFull(name);
            }
            take(more);
            remember((int) position, bytes.remaining());
            inode.write(position, bytes);
        }

        private void remember(int position, int length) {
            written.add(new Written(inode, position, inode.copy(position, length)));
            if (written.size() > REMEMBERED) {
                written.remove();
            }
        }

        private void writePart(long position, ByteBuffer bytes, int count) {
            ByteBuffer part = bytes.duplicate();
            part.limit(part.position() + count);
            inode.write(position, part);
        }

        @Override
        public int read(long position, ByteBuffer bytes) throws IOException {
            check();
            if (fails()) {
                throw failure("the read of " + description + "/" + name);
            }
            return inode.read(position, bytes);
        }

        @Override
        public long size() throws IOException {
            check();
            return inode.size();
        }

        @Override
        public void setSize(long size) throws IOException {
            check();
            operation("set size of " + name);
            take(size - inode.size());
            written.removeIf(one -> one.inode == inode);
            inode.setSize(size);
        }

        @Override
        public void sync() throws IOException {
            check();
            if (failNextSync) {
                failNextSync = false;
                inode.syncFailed(random);
                throw failure("the sync of " + description + "/" + name);
            }
            if (freeBytes < 0 && inode.unsynced() > 0) {
                inode.syncFailed(random);
                throw diskFull(name);
            }
            if (crashes("sync " + name)) {
                inode.sync(random.nextInt(inode.unsynced() + 1));
                throw new SimulatedCrash("sync " + name);
            }
            inode.sync(ignoresSyncs ? 0 : inode.unsynced());
        }

        @Override
        public void close() {
            closed = true;
        }

        private void check() throws IOException {
            if (closed || openedBy != process) {
                throw new IOException(description + "/" + name + " is closed");
            }
        }
    }
}
