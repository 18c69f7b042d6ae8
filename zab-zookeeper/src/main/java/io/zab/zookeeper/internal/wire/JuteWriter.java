package io.zab.zookeeper.internal.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Writes Jute, ZooKeeper's encoding, to a growing array. */
public final class JuteWriter {
    /** A write would pass the {@linkplain #limit limit}. */
    public static final class LimitException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LimitException() {
            super(null, null, false, false);
        }
    }

    private static final byte[] EMPTY = new byte[0];
    private static final int CAPACITY_MIN = 128;
    private static final int CAPACITY_KEPT = 2048;

    private byte[] bytes = EMPTY;
    private int size;
    private long limit = Integer.MAX_VALUE - 8;

    public JuteWriter() {}

    public JuteWriter(int capacity) {
        bytes = new byte[capacity];
    }

    /** Sets the size above which writes throw {@link LimitException}. */
    public void limit(int sizeMax) {
        limit = sizeMax;
    }

    public int size() {
        return size;
    }

    public int capacity() {
        return bytes.length;
    }

    /** Returns the backing array, of which the first {@link #size} bytes are valid. */
    public byte[] array() {
        return bytes;
    }

    /** Returns the written bytes. The writer must not be used afterwards. */
    public byte[] finish() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }

    public void truncate(int newSize) {
        size = newSize;
    }

    /** Empties the writer, and frees its array unless that is small. */
    public void release() {
        size = 0;
        if (bytes.length > CAPACITY_KEPT) {
            bytes = EMPTY;
        }
    }

    public JuteWriter writeByte(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public JuteWriter writeBoolean(boolean value) {
        return writeByte(value ? 1 : 0);
    }

    public JuteWriter writeInt(int value) {
        reserve(Integer.BYTES);
        setInt(size, value);
        size += Integer.BYTES;
        return this;
    }

    public void setInt(int position, int value) {
        bytes[position] = (byte) (value >>> 24);
        bytes[position + 1] = (byte) (value >>> 16);
        bytes[position + 2] = (byte) (value >>> 8);
        bytes[position + 3] = (byte) value;
    }

    public JuteWriter writeLong(long value) {
        return writeInt((int) (value >>> 32)).writeInt((int) value);
    }

    /** Writes bytes without a length. */
    public JuteWriter writeRaw(byte[] value) {
        reserve(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    /** Writes the remaining bytes without a length, and without consuming them. */
    public JuteWriter writeRaw(ByteBuffer value) {
        int length = value.remaining();
        reserve(length);
        value.get(value.position(), bytes, size, length);
        size += length;
        return this;
    }

    /** Writes several arrays without a length, and grows at most once. */
    public JuteWriter writeParts(byte[][] parts) {
        reserve(Arrays.stream(parts).mapToInt(part -> part.length).sum());
        for (byte[] part : parts) {
            writeRaw(part);
        }
        return this;
    }

    public JuteWriter writeBuffer(byte @Nullable [] value) {
        return value == null ? writeInt(-1) : writeInt(value.length).writeRaw(value);
    }

    public JuteWriter writeString(String value) {
        return writeBuffer(value.getBytes(StandardCharsets.UTF_8));
    }

    private void reserve(int length) {
        long needed = (long) size + length;
        if (needed > limit) {
            throw new LimitException();
        }
        if (needed > bytes.length) {
            // The slack holds the few fields that follow a large buffer.
            long capacity = Math.max(needed + CAPACITY_MIN, 2L * bytes.length);
            bytes = Arrays.copyOf(bytes, (int) Math.min(limit, capacity));
        }
    }
}
