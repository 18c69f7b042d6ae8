package io.zab.record.update;

/**
 * How much a node's updates may add to a record at present.
 *
 * @param freeBytes what the applied state lacks to the limit of the heaps. It is negative above that limit
 * @param writers how many proposers share those bytes, without seeing each other's commands in flight
 * @param diskLow whether the node accepts only deletions
 */
public record Capacity(long freeBytes, int writers, boolean diskLow) {
    public static final Capacity UNLIMITED = new Capacity(Long.MAX_VALUE / 2, 1, false);

    /** Returns how much one proposer may have in flight before it waits for the results. */
    long shareBytes() {
        return Math.max(0, freeBytes) / writers;
    }
}
