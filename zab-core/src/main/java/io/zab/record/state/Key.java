package io.zab.record.state;

import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** An encoded key. Keys are ordered by their unsigned bytes, which must not be modified. */
@SuppressWarnings("ArrayRecordComponent")
public record Key(byte[] bytes) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
        return Arrays.compareUnsigned(bytes, other.bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return storedHash();
    }

    /** Returns the 32-bit FNV-1a hash. A {@link Reservation} stores it, so it is part of the format and must never change. */
    int storedHash() {
        int hash = 0x811C9DC5;
        for (byte each : bytes) {
            hash = (hash ^ (each & 0xFF)) * 0x01000193;
        }
        return hash;
    }

    @Override
    public String toString() {
        return HexFormat.of().formatHex(bytes);
    }
}
