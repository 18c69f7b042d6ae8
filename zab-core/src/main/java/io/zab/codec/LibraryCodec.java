package io.zab.codec;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Objects;
import java.util.function.ToIntFunction;

/** Adapts the functions of {@link Codec#of}, which adds the check. */
record LibraryCodec<T>(
        Codec.ToBytes<? super T> toBytes, Codec.FromBytes<? extends T> fromBytes, ToIntFunction<? super T> versionOf)
        implements Codec<T> {
    /** Stands in for the third function if there is none. */
    @Override
    public void write(T value, DataOutput out) throws IOException {
        Codec.bytes().write(toBytes.encode(value), out);
    }

    @Override
    public T read(DataInput in) throws IOException {
        byte[] bytes = Codec.bytes().read(in);
        try {
            return Objects.requireNonNull(fromBytes.decode(bytes), "fromBytes returned null");
        } catch (RuntimeException e) {
            throw new IOException(e.toString(), e);
        }
    }

    @Override
    public byte[] encode(T value) throws IOException {
        return ByteOutput.encode(this, value);
    }

    @Override
    public byte[] encode(T value, int bytesMax) throws IOException {
        return ByteOutput.encode(this, value, bytesMax);
    }

    @Override
    public T decode(byte[] bytes) throws IOException {
        return ByteInput.decode(this, bytes);
    }

    @Override
    public int since(T value) {
        int version = versionOf.applyAsInt(value);
        if (version < 1) {
            throw new IllegalArgumentException("the since function of Codec.of returned " + version
                    + ". Return 1 for a value that every version can read");
        }
        return version;
    }
}
