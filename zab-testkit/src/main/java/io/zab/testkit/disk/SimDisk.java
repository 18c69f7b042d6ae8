package io.zab.testkit.disk;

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
 * One peer's data directory in memory, with the faults of a real one. Survives its processes: a {@linkplain #processCrash() killed process} leaves
 * the cache, a {@linkplain #powerLoss() power loss} only what was synced and, of the rest, whatever the random source picks. A name
 * is durable only after {@link #syncDirectory}; names and contents are lost or kept independently.
 *
 * <p>Every change is one <em>operation</em>; {@link #crashAtOperation} and {@link #failNextSync} make one of them the last. One thread at a time.
 */
public final class SimDisk implements Disk {
    /** In the message of each failure that is made here. */
    public static final String FAILURE = "simulated failure";

    private static final long ENOUGH = 1L << 40;

    /** One of the latest writes, and what stood there before. */
    record Written(SimInode inode, int position, byte[] before) {
        int end() {
            return position + before.length;
        }
    }

    private static final int REMEMBERED = 24;

    private final String description;
    private final SplittableRandom random;
    private final SimNames names = new SimNames();
    private final ArrayDeque<Written> written = new ArrayDeque<>();
    private long operations;
    private long crashAt = Long.MAX_VALUE;
    private boolean failNextSync;
    private boolean failNextTransfer;
    private long room = Long.MAX_VALUE;
    private boolean fullAtSync;
    private boolean mayOpen = true;
    private boolean lies;
    private @Nullable String owner;
    private int process;
    private Consumer<StorageMark> marks = mark -> {};
    private Consumer<String> changes = what -> {};

    /**
     * @param description for messages
     * @param random what a power loss leaves; this disk's own
     */
    public SimDisk(String description, SplittableRandom random) {
        this.description = description;
        this.random = random;
    }

    /** Who is told which branches the storage takes on it; a copy tells nobody. */
    public void tellMarks(Consumer<StorageMark> told) {
        marks = told;
    }

    /** Who is told of each change before it is made, in words; a copy tells nobody. */
    public void tellChanges(Consumer<String> told) {
        changes = told;
    }

    @Override
    public void mark(StorageMark mark) {
        marks.accept(mark);
    }

    // ---- What a test does to it

    /** How many changes have been made since the disk is new. */
    public long operations() {
        return operations;
    }

    /** The {@code n}-th change from now, counting from 1, throws {@link SimulatedCrash}, perhaps half done. */
    public void crashAtOperation(long n) {
        crashAt = operations + n;
    }

    /** No crash is to come. */
    public void crashNever() {
        crashAt = Long.MAX_VALUE;
        failNextSync = false;
        failNextTransfer = false;
    }

    /** The next sync of a file fails; what was written may or may not be there, and later syncs tell nothing of it. */
    public void failNextSync() {
        failNextSync = true;
    }

    /** The next read or write of a file fails, or whatever else touches the disk, but for the sync of a file; a write may be half done. */
    public void failNextTransfer() {
        failNextTransfer = true;
    }

    /**
     * There is room for so many more bytes, until {@link #makeRoom}.
     *
     * @param atSync whether what finds no room fails only when it is synced; until then it is read as if all were well
     */
    public void fill(long bytes, boolean atSync) {
        room = bytes;
        fullAtSync = atSync;
    }

    /** There is room enough again. */
    public void makeRoom() {
        room = Long.MAX_VALUE;
    }

    /** Whether room is scarce. */
    public boolean isFilled() {
        return room != Long.MAX_VALUE;
    }

    /** Whether anything can be opened: a machine whose descriptors are all in use opens nothing until somebody closes one. What is open already stays so. */
    public void mayOpen(boolean may) {
        mayOpen = may;
    }

    /** Whether its machine has descriptors left. */
    public boolean mayOpen() {
        return mayOpen;
    }

    /** Until the power is lost the drive says of each sync that it is done, and does nothing: then anything that was written meanwhile may be gone. A copy or a twin is honest. */
    public void lie() {
        lies = true;
    }

    /** Whether its syncs do nothing. */
    public boolean lies() {
        return lies;
    }

    /** The process is gone; the operating system keeps what it wrote. Its open files are dead. */
    public void processCrash() {
        owner = null;
        process++;
        crashNever();
    }

    /** The machine is gone: what was not synced is lost, kept or torn as the random source wills. */
    public void powerLoss() {
        processCrash();
        written.clear(); // Which of them have happened is not known.
        names.powerLoss(random);
        lies = false;
    }

    /** The machine is gone, and with it everything that was not synced. */
    public void powerLossLosingAllUnsynced() {
        processCrash();
        written.clear();
        names.powerLoss(null);
        lies = false;
    }

    /** The directory has been emptied. */
    public void wipe() {
        processCrash();
        written.clear();
        names.clear();
    }

    /** The files that there are, with their folders, sorted. */
    public List<String> files() {
        return names.files();
    }

    /** How long a file is. */
    public int size(String name) {
        return inode(name).size();
    }

    /** Bits of one byte have turned over, in the cache and on the media; nobody is told. */
    public void rot(String name, int offset, int bits) {
        inode(name).rot(offset, bits);
    }

    /** Some bytes of some file are no longer what was written; null if there are none, or what {@code random} drew. Nothing has happened yet. */
    public @Nullable Rot drawRot(RandomGenerator random) {
        return Rot.draw(this, random);
    }

    /** The latest writes, in their order. */
    List<Written> written() {
        return List.copyOf(written);
    }

    /** It happens, in the cache and on the media, and nobody is told. */
    public void rot(Rot rot) {
        Rot besides = rot.besides();
        if (besides != null) {
            rot(besides);
        }
        SimInode inode = names.file(rot.file());
        if (rot.isGone()) {
            names.vanish(rot.file());
        } else if (inode != null && rot.offset() < inode.size()) {
            inode.rot(rot.offset(), rot.bytes());
        }
    }

    /**
     * Another disk that holds the same, all of it synced.
     *
     * @param ofMedia as if the power had gone and everything unsynced with it
     * @param itsOwn what a power loss leaves of the copy
     */
    public SimDisk copy(boolean ofMedia, SplittableRandom itsOwn) {
        SimDisk copy = new SimDisk("a copy of " + description, itsOwn);
        copy.names.copy(names, ofMedia);
        return copy;
    }

    /**
     * Another disk that holds the same, and of which as much was synced, with nothing wrong.
     *
     * @param itsOwn what a power loss leaves of it
     */
    public SimDisk twin(SplittableRandom itsOwn) {
        SimDisk twin = new SimDisk("a twin of " + description, itsOwn);
        twin.names.twin(names);
        return twin;
    }

    /** What this disk holds is replaced by what {@code image} does, all of it synced. */
    public void become(SimDisk image) {
        wipe();
        names.copy(image.names, false);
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
            requireRoom(name);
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

    @Override
    public List<String> list(String folder) throws IOException {
        requireDescriptor(folder);
        return names.in(folder);
    }

    @Override
    public void createFolder(String folder) throws IOException {
        if (!folder.isEmpty() && !names.hasFolder(folder)) {
            requireFolder(folder);
            requireRoom(folder);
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
        if (!lies) {
            names.sync(folder);
        }
    }

    @Override
    public long usableBytes() {
        return isFilled() ? Math.max(0, room) : ENOUGH;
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

    private void requireRoom(String name) throws IOException {
        if (room <= 0) {
            throw noRoom(name);
        }
    }

    private void requireDescriptor(String name) throws IOException {
        if (!mayOpen) {
            throw failure("too many open files to open " + description + "/" + name);
        }
    }

    private void take(long bytes) {
        if (isFilled()) {
            room -= bytes;
        }
    }

    private IOException noRoom(String name) {
        return failure("no room is left for " + description + "/" + name);
    }

    private static IOException failure(String what) {
        return new IOException(FAILURE + ": " + what);
    }

    private boolean crashes(String what) {
        changes.accept(what);
        return ++operations >= crashAt;
    }

    private void operation(String what) throws IOException {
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
            if (more > room && !fullAtSync) {
                writePart(position, bytes, (int) Math.max(0, bytes.remaining() - more + room));
                take(Math.max(0, room));
                throw noRoom(name);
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
            if (room < 0 && inode.unsynced() > 0) {
                inode.syncFailed(random);
                throw noRoom(name);
            }
            if (crashes("sync " + name)) {
                inode.sync(random.nextInt(inode.unsynced() + 1));
                throw new SimulatedCrash("sync " + name);
            }
            inode.sync(lies ? 0 : inode.unsynced());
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
