package io.zab.storage;

/**
 * Decides how far to extend a segment with zeros when a group reaches the end of the file.
 *
 * <p>An fsync of a growing file also writes metadata, which is a fixed cost per group. Zeros avoid that cost, but the
 * disk then writes every byte twice. They pay off only while groups are small. Confined to the log thread.
 */
final class Preallocation {
    private static final long STEP_BYTES_MIN = 64 * 1024;
    /** The commit that triggers a step waits for it, so a step takes only about as long as a few fsyncs. */
    private static final long STEP_BYTES_MAX = 512 * 1024;

    private static final long LARGE_GROUP_BYTES = 32 * 1024;
    private static final int AVERAGED_GROUPS = 8;

    private final long segmentBytes;
    private long averageGroupBytes;

    Preallocation(long segmentBytes) {
        this.segmentBytes = segmentBytes;
    }

    void onGroup(long bytes) {
        averageGroupBytes += (bytes - averageGroupBytes) / AVERAGED_GROUPS;
    }

    /** Returns the size for a file whose data has just grown past its end, to {@code dataBytes}. */
    long sizeFor(long dataBytes) {
        if (averageGroupBytes >= LARGE_GROUP_BYTES) {
            return dataBytes;
        }
        // The step grows with the file, so that a small log stays small.
        long step = Math.max(STEP_BYTES_MIN, Long.highestOneBit(dataBytes));
        step = Math.min(step, Math.min(STEP_BYTES_MAX, segmentBytes));
        return Math.ceilDiv(dataBytes, step) * step;
    }
}
