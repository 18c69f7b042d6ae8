package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Objects;

/**
 * Streams the application state from a snapshot. It verifies each chunk before returning any of its bytes, and checks
 * at the end that no bytes are missing or extra.
 */
final class SnapshotInput extends InputStream {
    private final DiskFile file;
    private final String name;
    private final Runnable onClose;
    private final SnapshotHeader header;
    private final int headBytes;
    private final ByteBuffer small = ByteBuffer.allocate(SnapshotFormat.END_BYTES);
    /** Grows to the longest chunk read so far, because most snapshots are smaller than a full chunk. */
    private byte[] chunk = new byte[0];

    private long position;
    private long chunks;
    private long total;
    /** The length of the state according to the end marker, or -1 until it is needed. */
    private long announcedTotal = -1;

    private int taken;
    private int available;
    private boolean ended;
    private boolean closed;

    /**
     * Reads and verifies the head.
     *
     * @param zxid the expected snapshot; checked because a misdirected write can leave another, valid snapshot here
     * @param onClose runs once, when the stream is closed
     */
    SnapshotInput(DiskFile file, String name, Zxid zxid, Runnable onClose) throws IOException {
        this.file = file;
        this.name = name;
        this.onClose = onClose;
        ByteBuffer prefix = readFully(0, ByteBuffer.allocate(SnapshotFormat.HEAD_PREFIX_BYTES));
        ByteBuffer head = readFully(0, ByteBuffer.allocate(boundedBySize(SnapshotFormat.headLength(name, prefix))));
        header = SnapshotFormat.decodeHead(name, head);
        if (!header.zxid().equals(zxid)) {
            throw new Corruption(name, 0, "the file contains the snapshot at " + header.zxid());
        }
        headBytes = head.limit();
        position = headBytes;
    }

    private int boundedBySize(int headLength) throws IOException {
        if (headLength > file.size()) {
            throw new Corruption(name, file.size(), "the file ends within the head of " + headLength + " bytes");
        }
        return headLength;
    }

    /** Reads and verifies the whole snapshot at {@code zxid}. */
    static SnapshotHeader verify(DiskFile file, String name, Zxid zxid) throws IOException {
        SnapshotInput input = new SnapshotInput(file, name, zxid, () -> {});
        while (input.fill()) {
            input.taken = input.available;
        }
        return input.header;
    }

    SnapshotHeader header() {
        return header;
    }

    /** The offset of the first chunk. */
    int headBytes() {
        return headBytes;
    }

    @Override
    public int read() throws IOException {
        return fill() ? chunk[taken++] & 0xFF : -1;
    }

    /** Reads fewer than {@code length} bytes only at the end of the state. */
    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        int done = 0;
        while (done < length && fill()) {
            int count = Math.min(length - done, available - taken);
            System.arraycopy(chunk, taken, bytes, offset + done, count);
            taken += count;
            done += count;
        }
        return done == 0 && length > 0 ? -1 : done;
    }

    /** Returns the number of bytes left, up to {@code Integer.MAX_VALUE}. It is 0 only after the end is verified. */
    @Override
    public int available() throws IOException {
        if (!fill()) {
            return 0;
        }
        if (announcedTotal < 0) {
            // The end marker's checksum is verified only when it is reached, so limit its value by the file size.
            long size = file.size();
            long stored = readFully(size - Long.BYTES, ByteBuffer.allocate(Long.BYTES))
                    .getLong(0);
            announcedTotal = Math.max(0, Math.min(stored, size));
        }
        return (int) Math.min(Integer.MAX_VALUE, Math.max(0, announcedTotal - total) + available - taken);
    }

    /** Loads the next chunk if needed, and returns whether a byte is available. */
    private boolean fill() throws IOException {
        if (closed) {
            throw new IOException("The snapshot is closed");
        }
        if (taken < available) {
            return true;
        }
        if (!ended) {
            nextChunk();
        }
        return !ended;
    }

    private void nextChunk() throws IOException {
        readFully(position, small.clear().limit(SnapshotFormat.CHUNK_HEAD_BYTES));
        int length = small.getInt(0);
        int stored = small.getInt(4);
        if (length < 0 || length > SnapshotFormat.CHUNK_BYTES) {
            throw new Corruption(name, position, "chunk " + chunks + " claims " + length + " bytes");
        }
        int data = length == 0 ? Long.BYTES : length;
        if (chunk.length < data) {
            chunk = new byte[data];
        }
        readFully(position + SnapshotFormat.CHUNK_HEAD_BYTES, ByteBuffer.wrap(chunk, 0, data));
        int computed = SnapshotFormat.chunkChecksum(header.zxid(), chunks, length, chunk, 0);
        if (stored != computed) {
            throw new Corruption(
                    name,
                    position,
                    String.format(
                            Locale.ROOT,
                            "chunk %d has checksum %08x stored and %08x computed",
                            chunks,
                            stored,
                            computed));
        }
        if (length == 0) {
            end(ByteBuffer.wrap(chunk).getLong(0));
            return;
        }
        position += SnapshotFormat.CHUNK_HEAD_BYTES + length;
        chunks++;
        total += length;
        taken = 0;
        available = length;
    }

    private void end(long storedTotal) throws IOException {
        if (storedTotal != total) {
            throw new Corruption(
                    name,
                    position,
                    "the file holds " + total + " bytes of state, but its end marker says " + storedTotal);
        }
        long size = file.size();
        if (size != position + SnapshotFormat.END_BYTES) {
            throw new Corruption(
                    name,
                    position,
                    "the file has " + (size - position - SnapshotFormat.END_BYTES) + " bytes after its end marker");
        }
        ended = true;
    }

    private ByteBuffer readFully(long from, ByteBuffer into) throws IOException {
        int wanted = into.remaining();
        int count = file.read(from, into);
        if (count < wanted) {
            throw new Corruption(name, from + count, "unexpected end of file");
        }
        return into;
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            onClose.run();
        }
    }
}
