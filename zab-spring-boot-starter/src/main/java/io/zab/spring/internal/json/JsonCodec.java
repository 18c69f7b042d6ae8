package io.zab.spring.internal.json;

import io.zab.Codec;
import io.zab.PayloadTooLargeException;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Frames a JSON document, so that it can be one of several values in a stream. */
abstract class JsonCodec<T> implements Codec<T> {
    private static final class Document extends ByteArrayOutputStream {
        private final int bytesMax;
        private boolean overflowed;

        Document(int bytesMax) {
            super(256);
            this.bytesMax = bytesMax;
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            overflowed |= length > bytesMax - count;
            requireWithinLimit();
            super.write(bytes, offset, length);
        }

        void requireWithinLimit() {
            if (overflowed) {
                throw new PayloadTooLargeException("Not applied: the JSON takes more than " + bytesMax + " bytes");
            }
        }
    }

    abstract void writeJson(T value, OutputStream out) throws IOException;

    abstract @Nullable T fromJson(byte[] json) throws IOException;

    /** Declared, so that a mount accepts this codec at any version. */
    @Override
    public int since(T value) {
        return 1;
    }

    @Override
    public final void write(T value, DataOutput out) throws IOException {
        Codec.bytes().write(toJson(value, Integer.MAX_VALUE), out);
    }

    @Override
    public final byte[] encode(T value, int bytesMax) throws IOException {
        return Codec.bytes().encode(toJson(value, bytesMax));
    }

    private byte[] toJson(T value, int bytesMax) throws IOException {
        Document json = new Document(bytesMax);
        try {
            writeJson(value, json);
        } catch (IOException | RuntimeException e) {
            json.requireWithinLimit(); // Jackson wraps that exception.
            throw e;
        }
        return json.toByteArray();
    }

    @Override
    public final T read(DataInput in) throws IOException {
        T value = fromJson(Codec.bytes().read(in));
        if (value == null) {
            throw new IOException("The JSON document is null. Store a value instead");
        }
        return value;
    }

    static IllegalArgumentException unreadable(String path, Class<?> type) {
        return new IllegalArgumentException("Jackson cannot create the " + type.getName() + " of " + path
                + ". Use a concrete type, or add @JsonTypeInfo, a creator or a Jackson module for it");
    }
}
