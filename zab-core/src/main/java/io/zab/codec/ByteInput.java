package io.zab.codec;

import io.zab.Codec;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads the format of {@link DataInputStream} from an array, without locks and a whole number at a time. A stream may
 * continue the array. The methods of {@link DataInput} never read ahead in it, and the others do not read it at all.
 */
final class ByteInput extends ByteArrayInputStream implements DataInput {
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final @Nullable DataInput rest;

    /** The header that preceded the value, if it has one. */
    Additions.@Nullable Stored additions;

    ByteInput(byte[] bytes) {
        super(bytes);
        rest = null;
    }

    /** Reads {@code length} bytes of {@code buffer}, and then {@code rest}. The buffer must have space for a long. */
    ByteInput(byte[] buffer, int length, DataInput rest) {
        super(buffer, 0, length);
        this.rest = rest;
    }

    /** Like {@link Codec#decode}, for a codec that does not need a {@link DataInputStream}. */
    static <T> T decode(Codec<T> codec, byte[] bytes) throws IOException {
        ByteInput in = new ByteInput(bytes);
        T value = codec.read(in);
        in.requireEnd();
        return value;
    }

    void requireEnd() throws IOException {
        requireEnd(available(), count);
    }

    static void requireEnd(int unread, int length) throws IOException {
        if (unread > 0) {
            throw new IOException(unread + " of " + length
                    + " bytes were left over after decoding. Use the codec that wrote the value");
        }
    }

    /** Consumes at most eight bytes, and returns their offset in the buffer. */
    private int take(int length) throws IOException {
        if (count - pos < length) {
            refill(length);
        }
        int at = pos;
        pos = at + length;
        return at;
    }

    private void refill(int length) throws IOException {
        if (rest == null) {
            throw new EOFException();
        }
        readFully(buf, 0, length);
        pos = 0;
        count = length;
    }

    /** Consumes these bytes if they are {@link #available} next. */
    boolean trySkip(byte[] expected) {
        if (expected.length > available()) {
            return false;
        }
        for (int i = 0; i < expected.length; i++) {
            if (buf[pos + i] != expected[i]) {
                return false;
            }
        }
        pos += expected.length;
        return true;
    }

    /** Decodes UTF-8 in place. The caller has checked that the bytes are {@link #available}. */
    String readString(int length) {
        String value = new String(buf, pos, length, StandardCharsets.UTF_8);
        pos += length;
        return value;
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public int available() {
        return count - pos;
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public int read() {
        return pos < count ? buf[pos++] & 0xFF : -1;
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized")
    public int read(byte[] into, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (pos >= count) {
            return -1;
        }
        int copied = Math.min(length, count - pos);
        System.arraycopy(buf, pos, into, offset, copied);
        pos += copied;
        return copied;
    }

    @Override
    public void readFully(byte[] into) throws IOException {
        readFully(into, 0, into.length);
    }

    @Override
    public void readFully(byte[] into, int offset, int length) throws IOException {
        int copied = Math.max(0, read(into, offset, length));
        if (copied < length) {
            if (rest == null) {
                throw new EOFException();
            }
            rest.readFully(into, offset + copied, length - copied);
        }
    }

    @Override
    public int skipBytes(int length) {
        return (int) skip(length);
    }

    @Override
    public boolean readBoolean() throws IOException {
        return readByte() != 0;
    }

    @Override
    public byte readByte() throws IOException {
        return buf[take(1)];
    }

    @Override
    public int readUnsignedByte() throws IOException {
        return readByte() & 0xFF;
    }

    @Override
    public short readShort() throws IOException {
        return (short) readUnsignedShort();
    }

    @Override
    public int readUnsignedShort() throws IOException {
        int at = take(Short.BYTES);
        return (buf[at] & 0xFF) << 8 | (buf[at + 1] & 0xFF);
    }

    @Override
    public char readChar() throws IOException {
        return (char) readUnsignedShort();
    }

    @Override
    public int readInt() throws IOException {
        return (int) INTS.get(buf, take(Integer.BYTES));
    }

    @Override
    public long readLong() throws IOException {
        return (long) LONGS.get(buf, take(Long.BYTES));
    }

    @Override
    public float readFloat() throws IOException {
        return Float.intBitsToFloat(readInt());
    }

    @Override
    public double readDouble() throws IOException {
        return Double.longBitsToDouble(readLong());
    }

    @Override
    public String readUTF() throws IOException {
        int length = readUnsignedShort();
        if (length <= available() && isAscii(length)) {
            return readString(length);
        }
        pos -= Short.BYTES;
        return DataInputStream.readUTF(this);
    }

    private boolean isAscii(int length) {
        int bits = 0;
        for (int i = 0; i < length; i++) {
            bits |= buf[pos + i];
        }
        return bits >= 0;
    }

    @Override
    public String readLine() {
        throw new UnsupportedOperationException("the built-in codecs store no lines");
    }
}
