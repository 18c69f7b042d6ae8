package io.zab.spring.internal.json;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Frames a JSON document, so that it can be one of several values in a stream. */
abstract class JsonCodec<T> implements Codec<T> {
    abstract byte[] toJson(T value) throws IOException;

    abstract @Nullable T fromJson(byte[] json) throws IOException;

    @Override
    public final void write(T value, DataOutput out) throws IOException {
        Codec.bytes().write(toJson(value), out);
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
