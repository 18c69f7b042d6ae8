package io.zab.record.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The ascending keys of a {@link Page}. Immutable. Short keys lie side by side, so they need no object of their own. */
final class PackedKeys {
    /** Each insertion copies a page's packed keys. A longer key fills a cache line anyway, so it is shared instead. */
    static final int PACKED_BYTES_MAX = 64;

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] bytes;

    /** Where each key begins, and where the last one ends. A long key takes no space here. */
    private final char[] offsets;

    /** The long keys, with null for each packed one. It is null if all are packed. */
    private final byte @Nullable [] @Nullable [] longKeys;

    private PackedKeys(byte[] bytes, char[] offsets, byte @Nullable [] @Nullable [] longKeys) {
        this.bytes = bytes;
        this.offsets = offsets;
        this.longKeys = longKeys;
    }

    static PackedKeys of(byte[]... keys) {
        char[] offsets = new char[keys.length + 1];
        byte[][] longKeys = null;
        for (int at = 0; at < keys.length; at++) {
            boolean packed = keys[at].length <= PACKED_BYTES_MAX;
            offsets[at + 1] = (char) (offsets[at] + (packed ? keys[at].length : 0));
            if (!packed) {
                longKeys = longKeys == null ? new byte[keys.length][] : longKeys;
                longKeys[at] = keys[at];
            }
        }
        byte[] bytes = new byte[offsets[keys.length]];
        for (int at = 0; at < keys.length; at++) {
            System.arraycopy(keys[at], 0, bytes, offsets[at], offsets[at + 1] - offsets[at]);
        }
        return new PackedKeys(bytes, offsets, longKeys);
    }

    private int count() {
        return offsets.length - 1;
    }

    private byte @Nullable [] longKey(int index) {
        return longKeys == null ? null : longKeys[index];
    }

    /** Returns a key, which must not be modified. */
    byte[] get(int index) {
        byte[] key = longKey(index);
        return key != null ? key : Arrays.copyOfRange(bytes, offsets[index], offsets[index + 1]);
    }

    int length(int index) {
        byte[] key = longKey(index);
        return key != null ? key.length : offsets[index + 1] - offsets[index];
    }

    /** Compares one of these keys with another key. */
    int compare(int index, byte[] other) {
        return compare(index, other, 0, other.length);
    }

    int compare(int index, PackedKeys others, int otherIndex) {
        byte[] other = others.longKey(otherIndex);
        return other != null
                ? compare(index, other)
                : compare(index, others.bytes, others.offsets[otherIndex], others.offsets[otherIndex + 1]);
    }

    @SuppressWarnings("ReferenceEquality") // Pages share a long key.
    private int compare(int index, byte[] other, int from, int to) {
        byte[] key = longKey(index);
        if (key == other) {
            return 0;
        }
        return key != null
                ? Arrays.compareUnsigned(key, 0, key.length, other, from, to)
                : comparePacked(offsets[index], offsets[index + 1], other, from, to);
    }

    /** Most keys fit into two words, which take less time to compare than the JDK's vector loop takes to begin. */
    private int comparePacked(int start, int end, byte[] other, int from, int to) {
        int shared = Math.min(end - start, to - from);
        int order = 0;
        if (shared > 2 * Long.BYTES) {
            return Arrays.compareUnsigned(bytes, start, end, other, from, to);
        } else if (shared < Long.BYTES) {
            for (int at = 0; at < shared && order == 0; at++) {
                order = Byte.compareUnsigned(bytes[start + at], other[from + at]);
            }
        } else {
            int last = shared - Long.BYTES;
            order = Long.compareUnsigned(wordOf(bytes, start), wordOf(other, from));
            order = order != 0 ? order : Long.compareUnsigned(wordOf(bytes, start + last), wordOf(other, from + last));
        }
        return order != 0 ? order : (end - start) - (to - from);
    }

    private static long wordOf(byte[] array, int at) {
        return (long) WORDS.get(array, at);
    }

    /**
     * Returns whether a key may stand for the first of a child's keys. A lower one may, so that taking from a queue copies no keys
     * of the branches, unless it would take more heap.
     */
    boolean bounds(int index, PackedKeys child) {
        int order = compare(index, child, 0);
        return order == 0 || (order < 0 && length(index) <= Math.min(child.length(0), PACKED_BYTES_MAX));
    }

    /** Returns the index of a key, or else the complement of the index at which it belongs. */
    int search(byte[] key) {
        int low = 0;
        for (int high = count() - 1; low <= high; ) {
            int middle = (low + high) >>> 1;
            int order = compare(middle, key);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ~low;
    }

    PackedKeys slice(int from, int to) {
        char[] newOffsets = new char[to - from + 1];
        for (int at = from; at <= to; at++) {
            newOffsets[at - from] = (char) (offsets[at] - offsets[from]);
        }
        return new PackedKeys(
                Arrays.copyOfRange(bytes, offsets[from], offsets[to]),
                newOffsets,
                longKeys == null ? null : nullIfUnused(Arrays.copyOfRange(longKeys, from, to)));
    }

    /** Replaces the keys from one index up to another. */
    PackedKeys splice(int from, int to, PackedKeys others) {
        int added = others.count();
        int rest = count() - to;
        int shift = others.bytes.length - (offsets[to] - offsets[from]);
        byte[] newBytes = Arrays.copyOf(bytes, bytes.length + shift);
        System.arraycopy(others.bytes, 0, newBytes, offsets[from], others.bytes.length);
        System.arraycopy(bytes, offsets[to], newBytes, offsets[to] + shift, bytes.length - offsets[to]);
        char[] newOffsets = Arrays.copyOf(offsets, from + added + rest + 1);
        for (int at = 0; at < added; at++) {
            newOffsets[from + at] = (char) (offsets[from] + others.offsets[at]);
        }
        for (int at = 0; at <= rest; at++) {
            newOffsets[from + added + at] = (char) (offsets[to + at] + shift);
        }
        if (longKeys == null && others.longKeys == null) {
            return new PackedKeys(newBytes, newOffsets, null);
        }
        byte[][] newLongKeys = new byte[from + added + rest][];
        if (longKeys != null) {
            System.arraycopy(longKeys, 0, newLongKeys, 0, from);
            System.arraycopy(longKeys, to, newLongKeys, from + added, rest);
        }
        if (others.longKeys != null) {
            System.arraycopy(others.longKeys, 0, newLongKeys, from, added);
        }
        return new PackedKeys(newBytes, newOffsets, nullIfUnused(newLongKeys));
    }

    private static byte @Nullable [] @Nullable [] nullIfUnused(byte[] @Nullable [] longKeys) {
        for (byte[] key : longKeys) {
            if (key != null) {
                return longKeys;
            }
        }
        return null;
    }
}
