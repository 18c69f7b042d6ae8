package io.zab.testkit.internal.model;

import java.nio.ByteBuffer;

/** A hash function that gives the same result in every JVM. */
public final class Mix {
    private Mix() {}

    /** Mixes {@code value} into {@code hash}. The order of calls matters. */
    public static long in(long hash, long value) {
        long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L;
        return mixed ^ mixed >>> 29;
    }

    /** Mixes all remaining bytes into {@code hash}. */
    public static long in(long hash, ByteBuffer bytes) {
        ByteBuffer in = bytes.duplicate();
        long result = in(hash, in.remaining());
        while (in.remaining() >= Long.BYTES) {
            result = in(result, in.getLong());
        }
        while (in.hasRemaining()) {
            result = in(result, in.get());
        }
        return result;
    }
}
