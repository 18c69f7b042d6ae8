package io.zab.heap;

/** The one rule for how much state a maximum heap holds. All sizes are in bytes. */
public final class HeapEstimate {
    public static final long MIB = 1 << 20;

    /** A state above this share of its limit causes a warning. */
    public static final double WARNING_SHARE = 0.8;

    /** A state that has fallen below this share causes a warning as soon as it fills up again. */
    public static final double RECOVERED_SHARE = 0.6;

    /** This much and a quarter of the rest are left for the program, the buffers, the change log, the reserve and the margin. */
    private static final long BASE_BYTES = 40 * MIB;

    private HeapEstimate() {}

    /** Returns the state that a heap holds. Release 0.6.0 has the same estimate, and the recipes recognize their reports by it. */
    public static long capacityOf(long heap) {
        return Math.max(heap / 8, (heap - BASE_BYTES) / 4 * 3);
    }

    /** Returns the smallest heap with this capacity. */
    public static long heapOf(long capacity) {
        return Math.min(capacity * 8, capacity / 3 * 4 + BASE_BYTES);
    }

    /**
     * Returns the heap that the records may take. That is at least a third of the heap that the other state does not need, also if
     * the heap is very small or its capacity was set lower, because the manual promises it.
     *
     * @param others the size of the recipes and the store
     */
    public static long forRecords(long heap, long capacity, long others) {
        double unused = Math.max(0, 1 - (double) others / Math.max(1, capacityOf(heap)));
        return Math.max(capacity - others, (long) (heap * unused / 3));
    }

    /** Returns a larger heap in MiB, at which a state of this size causes no warning, rounded up generously. */
    public static long largerHeapMib(long heap, long state) {
        // Some collectors report up to a ninth less than -Xmx.
        return (Math.max(heap / 7 * 8, state * 7 / 4 + BASE_BYTES) / (64 * MIB) + 1) * 64;
    }
}
