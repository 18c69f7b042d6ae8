package io.zab.record.state;

import io.zab.heap.ArrayLayout;

/** The heap that a map's entry takes. It decides no verdict, and is in no snapshot or digest. */
public final class EntryCost {
    /** A tree node, a key, a cell and the headers of two arrays. */
    private static final int ENTRY_BYTES = 120;

    /** What those objects gain in a JVM whose references take eight bytes. */
    private static final int WIDE_REFERENCE_BYTES = 32;

    /** Collectors waste next to nothing for a shorter array. */
    private static final int LARGE_ARRAY_BYTES = 8 << 10;

    private EntryCost() {}

    /** Returns the size of an entry, which is the same on all nodes. */
    public static long of(Key key, byte[] value) {
        return of(key.bytes().length, value.length);
    }

    static long of(int keyLength, int valueLength) {
        return (long) ENTRY_BYTES + keyLength + valueLength;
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
