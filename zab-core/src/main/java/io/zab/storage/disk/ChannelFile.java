package io.zab.storage.disk;

import io.zab.storage.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * A file of a {@link FileDisk}.
 *
 * <p>The JDK copies a heap buffer through a direct buffer of the same size, which it keeps until the thread ends. Reads
 * and writes are therefore split into slices, so that a thread needs only {@value #SLICE_BYTES} bytes of direct memory.
 */
final class ChannelFile implements DiskFile {
    private static final int SLICE_BYTES = 256 * 1024;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(SLICE_BYTES).asReadOnlyBuffer();

    private final FileChannel channel;

    ChannelFile(FileChannel channel) {
        this.channel = channel;
    }

    @Override
    public void write(long position, ByteBuffer bytes) throws IOException {
        long at = position;
        while (bytes.hasRemaining()) {
            int count = channel.write(nextSlice(bytes), at);
            bytes.position(bytes.position() + count);
            at += count;
        }
    }

    @Override
    public int read(long position, ByteBuffer bytes) throws IOException {
        int total = 0;
        while (bytes.hasRemaining()) {
            int count = channel.read(nextSlice(bytes), position + total);
            if (count < 0) {
                break;
            }
            bytes.position(bytes.position() + count);
            total += count;
        }
        return total;
    }

    private static ByteBuffer nextSlice(ByteBuffer bytes) {
        return bytes.slice(bytes.position(), Math.min(bytes.remaining(), SLICE_BYTES));
    }

    @Override
    public long size() throws IOException {
        return channel.size();
    }

    /**
     * Extends the file by writing zeros. Allocating blocks without writing them would leave the next fsync as slow as
     * for a growing file.
     */
    @Override
    public void setSize(long size) throws IOException {
        long present = channel.size();
        if (size <= present) {
            channel.truncate(size);
            return;
        }
        for (long at = present; at < size; at += SLICE_BYTES) {
            write(at, ZEROS.slice(0, (int) Math.min(SLICE_BYTES, size - at)));
        }
    }

    @Override
    public void sync() throws IOException {
        channel.force(false); // fdatasync: includes the length but not the timestamps
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
