package io.zab.zookeeper.internal.connection;

import io.zab.zookeeper.internal.wire.JuteReader;
import java.nio.ByteBuffer;

/** The bytes that a client has sent and the server has not handled. It grows with those bytes, not with a length field. */
final class FrameBuffer {
    private static final byte[] EMPTY = new byte[0];

    private byte[] bytes = EMPTY;
    private int start;
    private int end;

    int size() {
        return end - start;
    }

    int capacity() {
        return bytes.length;
    }

    void append(ByteBuffer more) {
        int length = more.remaining();
        if (length > bytes.length - end) {
            int size = size();
            byte[] target = size + length <= bytes.length ? bytes : new byte[size + Math.max(size, length)];
            System.arraycopy(bytes, start, target, 0, size);
            bytes = target;
            start = 0;
            end = size;
        }
        more.get(bytes, end, length);
        end += length;
    }

    /** Returns the first four bytes, which must be there. */
    int peekInt() {
        return ByteBuffer.wrap(bytes).getInt(start);
    }

    /** Consumes a complete frame. The reader is valid until the next {@link #append}. */
    JuteReader take(int length) {
        JuteReader frame = new JuteReader(bytes, start + Integer.BYTES, length);
        start += Integer.BYTES + length;
        if (start == end) {
            clear();
        }
        return frame;
    }

    void clear() {
        bytes = EMPTY;
        start = 0;
        end = 0;
    }
}
