package io.zab.record.state;

import io.zab.heap.ArrayLayout;

/**
 * The heap that a map's entry takes. It decides no verdict, and is in no snapshot or digest.
 *
 * <p><b>Invariant:</b> it holds for the narrowest pages that a {@link Tree} may have, so it is the same for every shape of a map,
 * and exceeds the usual one by about a third if the entries are tiny.
 */
public final class EntryCost {
    /**
     * A leaf's offset, two references and a revision take 18 bytes, the value's header and alignment up to 23, and the share of the
     * pages' own objects and of the branches up to 15.
     */
    public static final int ENTRY_BYTES = 56;

    /** The header and alignment of a key that is not packed. */
    private static final int LONG_KEY_BYTES = 23;

    /** What an entry gains in a JVM whose references take eight bytes. */
    private static final int WIDE_REFERENCE_BYTES = 11;

    /** Collectors waste next to nothing for a shorter array. */
    private static final int LARGE_ARRAY_BYTES = 8 << 10;

    private EntryCost() {}

    /** Returns the size of an entry, which is the same on all nodes of a release. */
    public static long of(Key key, byte[] value) {
        return of(key.bytes().length, value.length);
    }

    static long of(int keyLength, int valueLength) {
        // The branches copy the lowest key of each page if it is packed, and share it otherwise.
        int besideKey = keyLength <= PackedKeys.PACKED_BYTES_MAX ? keyLength / (Page.WIDTH_MIN - 1) : LONG_KEY_BYTES;
        return (long) ENTRY_BYTES + keyLength + besideKey + valueLength;
    }

    /** Returns the gap that this JVM's collector leaves beside an array. */
    static long paddingOf(int length) {
        return length < LARGE_ARRAY_BYTES ? 0 : ArrayLayout.IN_USE.bytesOf(length) - length;
    }

    /** Returns the heap that a map takes in this JVM. */
    public static long inThisJvm(Table table) {
        long wide = ArrayLayout.WIDE_REFERENCES ? table.entries().size() : 0;
        return table.heapBytes() + table.paddingBytes() + wide * WIDE_REFERENCE_BYTES;
    }
}
