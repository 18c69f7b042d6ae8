package io.zab.record.update;

import io.zab.ZabException;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a node's updates may add to a record at present.
 *
 * @param freeBytes what the applied state lacks to the limit of the heaps. It is negative above that limit
 * @param writers how many proposers share those bytes, without seeing each other's commands in flight
 * @param heapFull gives the failure of an update that adds so many bytes, and does not fit
 * @param lowDisk null unless the node accepts only deletions
 */
public record Capacity(
        long freeBytes,
        int writers,
        LongFunction<ZabException> heapFull,
        @Nullable LowDisk lowDisk) {
    public static final Capacity UNLIMITED =
            new Capacity(Long.MAX_VALUE / 2, 1, _ -> new ZabException("Unlimited"), null);

    /**
     * @param failure that of an update that adds something
     * @param commandBytesMax the largest command of deletions that passes
     */
    public record LowDisk(ZabException failure, int commandBytesMax) {}

    /** Returns how much one proposer may add before it waits for the results. */
    long shareBytes() {
        return Math.max(0, freeBytes) / writers;
    }
}
