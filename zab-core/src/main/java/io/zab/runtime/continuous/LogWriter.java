package io.zab.runtime.continuous;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.zab.ZabException;
import io.zab.message.Batch;
import io.zab.message.FormationId;
import io.zab.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Appends batches to one node's log files. It only writes to files that it has created, and must not be used after a failure, so
 * nothing ever follows a torn end. It keeps no file open, and thus notices when the folder has vanished or been replaced.
 */
final class LogWriter {
    private static final long FILE_BYTES = 32 << 20;
    private static final int BUFFER_BYTES = 1 << 20;

    /** Makes room for a write, or throws. */
    interface Space {
        void require(long bytes) throws IOException;
    }

    /** Where one node's files go. */
    record Target(Path folder, FormationId cluster, int node) {}

    private final Target target;
    private final Space space;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private long number;
    private @Nullable Path file;
    private byte[] layouts = {};
    private long writtenBytes;
    private long batchBytes;
    private boolean unsynced;
    private @Nullable Position position;

    /** The latest leader time in this file. */
    private long latestMillis;

    /** Finds the end of the node's earlier files. */
    LogWriter(Target target, Space space) throws IOException {
        this.target = target;
        this.space = space;
        Files.createDirectories(target.folder());
        List<LogFile.Name> names = FolderListing.entries(target.folder()).stream()
                .map(LogFile.Name::parse)
                .filter(name -> name != null && name.node() == target.node())
                .sorted(Comparator.comparingLong(LogFile.Name::number).reversed())
                .toList();
        number = names.isEmpty() ? 0 : names.getFirst().number();
        for (int i = 0; i < names.size() && position == null; i++) {
            position = endOf(names.get(i));
        }
    }

    private @Nullable Position endOf(LogFile.Name name) throws IOException {
        try {
            LogFile last = LogFile.open(name);
            if (last == null) {
                Files.delete(name.path());
                return null;
            }
            force(name.path()); // A killed process may not have synced what is read here.
            return last.cluster().equals(target.cluster()) ? LogReader.endOf(last) : null;
        } catch (LogFile.CorruptHead | NoSuchFileException | ZabException _) {
            return null;
        }
    }

    /** Returns where the node's files end, or null if it has none. */
    @Nullable
    Position position() {
        return position;
    }

    /** Starts a new file, whose first batch will follow {@code start}. */
    void startFile(Position start, byte[] newLayouts) throws IOException {
        sync();
        ByteBuffer head = LogFile.encodeHead(target.cluster(), start, newLayouts);
        space.require(head.remaining());
        Path next = LogFile.Name.of(target.folder(), ++number, Instant.now(), target.node())
                .path();
        try (FileChannel channel = FileChannel.open(next, Set.of(CREATE_NEW, WRITE), ownerOnly(next))) {
            writeFully(channel, head, 0);
            channel.force(true);
        }
        try (FileDisk disk = new FileDisk(target.folder())) {
            disk.syncDirectory("");
        }
        file = next;
        layouts = newLayouts;
        writtenBytes = head.limit();
        batchBytes = 0;
        position = start;
        latestMillis = 0;
    }

    private static FileAttribute<?>[] ownerOnly(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
    }

    /** Starts a new file if this one is full or has other layouts, or if it has batches and {@code cut} is set. */
    void rollIfDue(byte[] newLayouts, boolean cut) throws IOException {
        if (batchBytes >= FILE_BYTES || (cut && batchBytes > 0) || !Arrays.equals(layouts, newLayouts)) {
            Position end = Objects.requireNonNull(position);
            startFile(new Position(end.place(), Math.max(end.millis(), latestMillis)), newLayouts);
        }
        layouts = newLayouts; // The same array compares at once.
    }

    void append(Batch batch) throws IOException {
        if (batch.lengthBytes() > buffer.remaining()) {
            flush();
        }
        if (batch.lengthBytes() > buffer.remaining()) {
            write(batch.bytes());
        } else {
            buffer.put(batch.bytes());
        }
        batchBytes += batch.lengthBytes();
        position = Position.after(batch);
        latestMillis = Math.max(latestMillis, batch.leaderTimeMillis());
    }

    void flush() throws IOException {
        if (buffer.position() > 0) {
            write(buffer.flip());
            buffer.clear();
        }
    }

    private void write(ByteBuffer bytes) throws IOException {
        int length = bytes.remaining();
        space.require(length);
        try (FileChannel channel = FileChannel.open(Objects.requireNonNull(file), WRITE)) {
            if (channel.size() != writtenBytes) {
                throw new NoSuchFileException(file.toString(), null, "it has been replaced or truncated");
            }
            writeFully(channel, bytes, writtenBytes);
        }
        writtenBytes += length;
        unsynced = true;
    }

    /** The JDK copies each write into a direct buffer of its size, which the thread then keeps. */
    private static void writeFully(FileChannel channel, ByteBuffer bytes, long offset) throws IOException {
        int done = 0;
        while (done < bytes.limit()) {
            done += channel.write(bytes.slice(done, Math.min(BUFFER_BYTES, bytes.limit() - done)), offset + done);
        }
    }

    void sync() throws IOException {
        flush();
        if (unsynced) {
            force(Objects.requireNonNull(file));
            unsynced = false;
        }
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, WRITE)) {
            channel.force(true);
        }
    }
}
