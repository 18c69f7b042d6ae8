package io.zab.zookeeper.internal.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads Jute, ZooKeeper's encoding. It checks each length against the remaining bytes before it allocates. */
public final class JuteReader {
    private final ByteBuffer bytes;

    public JuteReader(byte[] array) {
        this(array, 0, array.length);
    }

    public JuteReader(byte[] array, int offset, int length) {
        this.bytes = ByteBuffer.wrap(array, offset, length);
    }

    /** Reads the remaining bytes of a buffer, without moving its position. */
    public JuteReader(ByteBuffer buffer) {
        this.bytes = buffer.slice();
    }

    public int remaining() {
        return bytes.remaining();
    }

    /** Returns the unread bytes without consuming or copying them. */
    public ByteBuffer rest() {
        return bytes.slice();
    }

    public byte readByte() throws MalformedException {
        require(1);
        return bytes.get();
    }

    public boolean readBoolean() throws MalformedException {
        return readByte() != 0;
    }

    public int readInt() throws MalformedException {
        require(Integer.BYTES);
        return bytes.getInt();
    }

    public long readLong() throws MalformedException {
        require(Long.BYTES);
        return bytes.getLong();
    }

    public byte @Nullable [] readBuffer() throws MalformedException {
        int length = readInt();
        if (length == -1) {
            return null;
        }
        require(length);
        byte[] value = new byte[length];
        bytes.get(value);
        return value;
    }

    /** Reads a string. A null string is returned as empty, because some clients send an empty one that way. */
    public String readString() throws MalformedException {
        byte[] utf8 = readBuffer();
        return utf8 == null ? "" : new String(utf8, StandardCharsets.UTF_8);
    }

    /** Reads the length of a vector whose elements take at least {@code elementBytes} each. A null vector is empty. */
    public int readCount(int elementBytes) throws MalformedException {
        int count = readInt();
        if (count == -1) {
            return 0;
        }
        require((long) count * elementBytes);
        return count;
    }

    public List<String> readStrings() throws MalformedException {
        int count = readCount(Integer.BYTES);
        List<String> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(readString());
        }
        return values;
    }

    private void require(long length) throws MalformedException {
        if (length < 0 || length > bytes.remaining()) {
            throw new MalformedException(
                    "a field has length " + length + ", but " + bytes.remaining() + " bytes remain");
        }
    }
}
