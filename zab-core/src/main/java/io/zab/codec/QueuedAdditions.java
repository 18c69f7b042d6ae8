package io.zab.codec;

import java.io.DataInput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Holds the entries of a large header of {@link Additions} until their records are read. As a stream, it has the bytes
 * of the entry that {@link #advanceTo} found last.
 *
 * <p>The entries are packed into pieces in the order of their keys, and each piece is freed once it is read. The header
 * therefore shrinks while the decoded value grows.
 */
final class QueuedAdditions extends InputStream {
    private static final int PIECE_BYTES = 16 << 10;

    /** An entry starts with its key and its length, which are always in one piece. */
    private static final int START_BYTES = Long.BYTES + Integer.BYTES;

    /** Each piece is read at its position and extended at its limit. */
    private final Deque<ByteBuffer> pieces = new ArrayDeque<>();

    private long lastKey = Long.MIN_VALUE;
    private int waiting;
    private boolean skipped;
    private int unread;

    /** Moves an entry's bytes here from {@code in}, unless its key is out of order. */
    boolean tryAppend(long key, int length, DataInput in) throws IOException {
        if (key <= lastKey) {
            return false;
        }
        ByteBuffer piece = tail(START_BYTES);
        int at = piece.limit();
        piece.limit(at + START_BYTES).putLong(at, key).putInt(at + Long.BYTES, length);
        for (int left = length; left > 0; ) {
            piece = tail(1);
            int part = Math.min(left, PIECE_BYTES - piece.limit());
            in.readFully(piece.array(), piece.limit(), part);
            piece.limit(piece.limit() + part);
            left -= part;
        }
        lastKey = key;
        waiting++;
        return true;
    }

    /** Discards the entries before a key, and returns whether that key has one. The keys of the calls must ascend. */
    boolean advanceTo(long key) throws IOException {
        while (waiting > 0) {
            skipNBytes(unread);
            ByteBuffer piece = head();
            if (piece.getLong(piece.position()) > key) {
                return false;
            }
            long found = piece.getLong();
            unread = piece.getInt();
            waiting--;
            if (found == key) {
                return true;
            }
            skipped = true;
        }
        return false;
    }

    /** Whether some entry has not been asked for. */
    boolean hasUnused() {
        return skipped || waiting > 0;
    }

    @Override
    public int available() {
        return unread;
    }

    @Override
    public int read() {
        if (unread == 0) {
            return -1;
        }
        unread--;
        return head().get() & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        if (unread == 0) {
            return length == 0 ? 0 : -1;
        }
        ByteBuffer piece = head();
        int part = Math.min(Math.min(length, unread), piece.remaining());
        piece.get(into, offset, part);
        unread -= part;
        return part;
    }

    private ByteBuffer head() {
        if (!pieces.getFirst().hasRemaining()) {
            pieces.removeFirst();
        }
        return pieces.getFirst();
    }

    private ByteBuffer tail(int freeBytes) {
        if (pieces.isEmpty() || PIECE_BYTES - pieces.getLast().limit() < freeBytes) {
            pieces.addLast(ByteBuffer.allocate(PIECE_BYTES).limit(0));
        }
        return pieces.getLast();
    }
}
