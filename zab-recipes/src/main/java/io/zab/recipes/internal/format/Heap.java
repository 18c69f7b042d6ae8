package io.zab.recipes.internal.format;

/**
 * @param capacity the state that a node's heap can hold, in bytes
 * @param storeBytes how much of that the server's key-value store takes
 */
public record Heap(long capacity, long storeBytes) {
    /** The largest size of a heap, a budget or a quota. */
    public static final long BYTES_MAX = 1L << 50;

    /** The report of a voter that has no room for the state. It limits nothing, in any release. */
    public static final Heap TOO_SMALL = new Heap(BYTES_MAX, 0);

    public long free() {
        return capacity - storeBytes;
    }
}
