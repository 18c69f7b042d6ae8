package io.zab.codec;

import io.zab.Codec;
import io.zab.PayloadTooLargeException;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the format of {@link DataOutputStream} to a growing array, without locks. */
sealed class ByteOutput extends OutputStream implements DataOutput permits BoundedOutput {
    /** Most commands fit, so their buffer never grows. */
    static final int COMMAND_BYTES = 256;

    /** The JDK's vectorized encoder is faster for longer strings, although it needs an array of its own. */
    private static final int SHORT_STRING_CHARS = 64;

    private static final int MAX_ARRAY_LENGTH = Integer.MAX_VALUE - 8;
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final int SPARE_BYTES_MAX = 4 << 10;

    /** Each thread's unused buffer. It has a type of the JDK, so a pooled thread keeps no class loader alive. */
    private static final ThreadLocal<byte @Nullable []> SPARE = new ThreadLocal<>();

    /** A part of a value, such as a key with its own header, can be slightly longer than it will be in the whole. */
    private static final int SLACK_BYTES = 1 << 10;

    static final int UNLIMITED = Integer.MAX_VALUE;

    byte[] buffer;
    int size;

    /** See {@link Codec#encode(Object, int)}. Only a buffer that must grow checks it. */
    int bytesMax = UNLIMITED;

    /** Whether the limit has stopped a write. An application's codec may wrap or swallow that exception. */
    private boolean overflowed;

    /** Receives the added components, if the value may have any. */
    Additions.@Nullable Receiver additions;

    ByteOutput(int capacity) {
        this(new byte[capacity]);
    }

    ByteOutput(byte[] buffer) {
        this.buffer = buffer;
    }

    /** Returns an empty output for a part of the value that is being written to {@code whole}. */
    static ByteOutput forPartOf(DataOutput whole, int capacity) {
        ByteOutput part = new ByteOutput(capacity);
        part.bytesMax = whole instanceof ByteOutput bytes ? bytes.bytesMax : UNLIMITED;
        return part;
    }

    static ByteOutput borrow() {
        return new ByteOutput(borrowBuffer());
    }

    /** Takes this thread's spare buffer. A record's accessor may encode too, and then gets a new one. */
    static byte[] borrowBuffer() {
        byte[] spare = SPARE.get();
        SPARE.set(null);
        return spare == null ? new byte[COMMAND_BYTES] : spare;
    }

    /** Keeps the buffer for the next {@link #borrowBuffer} if it is small, and returns whether it did. */
    boolean returnBuffer() {
        if (buffer.length > SPARE_BYTES_MAX) {
            return false;
        }
        SPARE.set(buffer);
        return true;
    }

    /** Returns the written bytes, and gives the buffer back. This output must not be used again. */
    byte[] finishAndReturn() {
        return returnBuffer() ? Arrays.copyOf(buffer, size) : finish();
    }

    /** Like {@link Codec#encode}, for a codec that does not need a {@link DataOutputStream}. */
    static <T> byte[] encode(Codec<T> codec, T value) throws IOException {
        return encode(codec, value, UNLIMITED);
    }

    static <T> byte[] encode(Codec<T> codec, T value, int bytesMax) throws IOException {
        ByteOutput out = borrow();
        out.bytesMax = bytesMax;
        codec.write(value, out);
        return out.finishAndReturn();
    }

    /** Like {@link #encode(Codec, Object, int)}, for an application's codec. */
    static <T> byte[] encodeAsStream(Codec<T> codec, T value, int bytesMax) throws IOException {
        ByteOutput out = new ByteOutput(COMMAND_BYTES);
        out.bytesMax = bytesMax;
        try {
            codec.write(value, out.asStream());
        } catch (IOException | RuntimeException e) {
            if (!out.overflowed) {
                throw e;
            }
        }
        if (out.overflowed) {
            throw out.tooLarge();
        }
        return out.finish();
    }

    /** Throws if this many further bytes are clearly beyond the limit. */
    final void requireRoom(long length) {
        if (size + length > (long) bytesMax + SLACK_BYTES && bytesMax != UNLIMITED) {
            overflowed = true;
            throw tooLarge();
        }
    }

    private PayloadTooLargeException tooLarge() {
        return new PayloadTooLargeException("Not applied: the value takes more than " + bytesMax + " bytes");
    }

    /** Returns a view for an application's codec, which may cast its {@link DataOutput} to a stream. */
    DataOutputStream asStream() {
        return new DataOutputStream(this) {
            @Override
            @SuppressWarnings("UnsynchronizedOverridesSynchronized")
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                written += length;
            }
        };
    }

    /** Returns the written bytes, and starts again with none. */
    byte[] finish() {
        byte[] bytes = buffer;
        if (size == bytes.length) {
            buffer = new byte[0];
        } else {
            bytes = Arrays.copyOf(bytes, size);
        }
        size = 0;
        return bytes;
    }

    /** Makes space for more bytes, and returns their offset. It may replace the buffer. */
    private int reserve(int length) throws IOException {
        if (length > buffer.length - size) {
            makeSpace(length);
        }
        int at = size;
        size = at + length;
        return at;
    }

    /** Called when the buffer lacks the space for this many further bytes. */
    void makeSpace(int length) throws IOException {
        long needed = (long) size + length;
        requireRoom(length);
        if (needed > MAX_ARRAY_LENGTH) {
            throw new OutOfMemoryError("an encoded value of " + needed + " bytes does not fit in an array");
        }
        buffer = Arrays.copyOf(buffer, (int) Math.max(needed, Math.min(2L * buffer.length, MAX_ARRAY_LENGTH)));
    }

    @Override
    public void write(int value) throws IOException {
        int at = reserve(1);
        buffer[at] = (byte) value;
    }

    @Override
    public void write(byte[] bytes) throws IOException {
        write(bytes, 0, bytes.length);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        int at = reserve(length);
        System.arraycopy(bytes, offset, buffer, at, length);
    }

    @Override
    public void writeBoolean(boolean value) throws IOException {
        write(value ? 1 : 0);
    }

    @Override
    public void writeByte(int value) throws IOException {
        write(value);
    }

    @Override
    public void writeShort(int value) throws IOException {
        int at = reserve(Short.BYTES);
        buffer[at] = (byte) (value >> 8);
        buffer[at + 1] = (byte) value;
    }

    @Override
    public void writeChar(int value) throws IOException {
        writeShort(value);
    }

    @Override
    public void writeInt(int value) throws IOException {
        int at = reserve(Integer.BYTES);
        INTS.set(buffer, at, value);
    }

    @Override
    public void writeLong(long value) throws IOException {
        int at = reserve(Long.BYTES);
        LONGS.set(buffer, at, value);
    }

    @Override
    public void writeFloat(float value) throws IOException {
        writeInt(Float.floatToIntBits(value));
    }

    @Override
    public void writeDouble(double value) throws IOException {
        writeLong(Double.doubleToLongBits(value));
    }

    @Override
    public void writeBytes(String value) throws IOException {
        asStream().writeBytes(value);
    }

    @Override
    public void writeChars(String value) throws IOException {
        asStream().writeChars(value);
    }

    @Override
    public void writeUTF(String value) throws IOException {
        if (!tryWriteAscii(value, Short.BYTES)) {
            asStream().writeUTF(value);
        }
    }

    /** Writes a string as {@link Codec#strings} does if it is short and ASCII. Otherwise this writes nothing. */
    boolean tryWriteString(String value) throws IOException {
        return tryWriteAscii(value, Integer.BYTES);
    }

    /** Writes the length and the text, or nothing. It excludes NUL, which takes two bytes in {@link #writeUTF}. */
    private boolean tryWriteAscii(String value, int lengthBytes) throws IOException {
        int length = value.length();
        if (length > SHORT_STRING_CHARS) {
            return false;
        }
        // A single reservation can be undone, because none of it has left the buffer.
        int start = reserve(lengthBytes + length);
        int at = start + lengthBytes;
        byte[] bytes = buffer;
        if (lengthBytes == Integer.BYTES) {
            INTS.set(bytes, start, length);
        } else {
            bytes[start] = 0;
            bytes[start + 1] = (byte) length;
        }
        for (int i = 0; i < length; i++) {
            char next = value.charAt(i);
            if (next == 0 || next > 0x7F) {
                size = start;
                return false;
            }
            bytes[at + i] = (byte) next;
        }
        return true;
    }
}
