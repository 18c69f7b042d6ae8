package io.zab.storage;

import io.zab.Zxid;
import io.zab.message.SnapshotHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;

/**
 * Reads a snapshot file in pieces for sending to another peer.
 *
 * <p>It returns bytes from the same buffer that it verified, because the file could become corrupt between two reads.
 * The receiver would blame corrupt bytes on its own disk.
 */
final class SnapshotChunkReader {
    private static final int FULL_CHUNK_BYTES = SnapshotFormat.CHUNK_HEAD_BYTES + SnapshotFormat.CHUNK_BYTES;

    private final DiskFile file;
    private final String name;
    private final SnapshotHeader header;
    private final int headBytes;
    private final long size;

    /** The verified part in memory: the head, one chunk, or the end marker. */
    private byte[] part = new byte[0];

    private long start;

    /** Opens the file, which must hold the snapshot at {@code zxid}. */
    SnapshotChunkReader(DiskFile file, String name, Zxid zxid) throws IOException {
        this.file = file;
        this.name = name;
        SnapshotInput input = new SnapshotInput(file, name, zxid, () -> {});
        header = input.header();
        headBytes = input.headBytes();
        size = file.size();
        if (size < headBytes + SnapshotFormat.END_BYTES) {
            throw new Corruption(name, size, "unexpected end of file");
        }
    }

    SnapshotHeader header() {
        return header;
    }

    /**
     * Reads up to {@code maxBytes} at {@code offset}, fewer at the end of the file.
     *
     * @throws Corruption if the bytes are corrupt
     */
    ByteBuffer read(long offset, int maxBytes) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate((int) Math.max(0, Math.min(size - offset, maxBytes)));
        while (piece.hasRemaining()) {
            long at = offset + piece.position();
            if (at < start || at >= start + part.length) {
                load(at);
            }
            int from = (int) (at - start);
            piece.put(part, from, Math.min(piece.remaining(), part.length - from));
        }
        return piece.flip().asReadOnlyBuffer();
    }

    /** Loads the part that contains offset {@code at}. All chunks but the last are full, so their offsets are known. */
    private void load(long at) throws IOException {
        long end = size - SnapshotFormat.END_BYTES;
        if (at < headBytes) {
            byte[] head = readBytes(0, headBytes);
            SnapshotFormat.decodeHead(name, ByteBuffer.wrap(head));
            cache(0, head);
        } else if (at < end) {
            long number = (at - headBytes) / FULL_CHUNK_BYTES;
            long from = headBytes + number * FULL_CHUNK_BYTES;
            int length = (int) Math.min(FULL_CHUNK_BYTES, end - from);
            cache(from, readChunk(from, length, number, length - SnapshotFormat.CHUNK_HEAD_BYTES));
        } else {
            long chunks = Math.ceilDiv(end - headBytes, FULL_CHUNK_BYTES);
            cache(end, readChunk(end, SnapshotFormat.END_BYTES, chunks, 0));
        }
    }

    private void cache(long from, byte[] verified) {
        part = verified;
        start = from;
    }

    private byte[] readBytes(long from, int length) throws IOException {
        // The buffer is reused, so it counts as unverified until it is cached again.
        byte[] bytes = part.length == length ? part : new byte[length];
        part = new byte[0];
        if (file.read(from, ByteBuffer.wrap(bytes)) < length) {
            throw new Corruption(name, from, "unexpected end of file");
        }
        return bytes;
    }

    /** Reads and verifies a chunk whose length field must equal {@code dataLength}, which is 0 for the end marker. */
    private byte[] readChunk(long from, int length, long number, int dataLength) throws IOException {
        if (length < SnapshotFormat.CHUNK_HEAD_BYTES) {
            throw new Corruption(name, from, "the file ends within chunk " + number);
        }
        byte[] bytes = readBytes(from, length);
        ByteBuffer head = ByteBuffer.wrap(bytes);
        if (head.getInt(0) != dataLength) {
            throw new Corruption(name, from, "chunk " + number + " claims " + head.getInt(0) + " bytes");
        }
        int computed =
                SnapshotFormat.chunkChecksum(header.zxid(), number, dataLength, bytes, SnapshotFormat.CHUNK_HEAD_BYTES);
        if (head.getInt(4) != computed) {
            throw new Corruption(
                    name,
                    from,
                    String.format(
                            Locale.ROOT,
                            "chunk %d has checksum %08x stored and %08x computed",
                            number,
                            head.getInt(4),
                            computed));
        }
        return bytes;
    }
}
