package io.zab.codec;

import java.io.IOException;

/** Lets zab's modules put one byte before a value without a stream. Every codec of {@code Codec.records} implements it. */
public interface PrefixedCodec<T> {
    byte[] encodeAfter(byte prefix, T value) throws IOException;

    /** Decodes all bytes but the first, which must hold exactly one value. */
    T decodeAfterPrefix(byte[] bytes) throws IOException;
}
