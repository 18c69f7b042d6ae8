package io.zab.storage;

/**
 * Decides whether spare segments are worth their space. They are while the log fills its segments quickly and the disk
 * has space. Confined to the log thread.
 */
final class SpareDemand {
    /** A log that takes longer to fill a segment writes small groups, for which {@link Preallocation} is as good. */
    static final int FILL_SECONDS_MAX = 30;

    private long previousSegmentSeconds = Long.MAX_VALUE;
    private long segmentSeconds;
    private boolean hasSpace;

    void onSecond(boolean diskHasSpace) {
        hasSpace = diskHasSpace;
        segmentSeconds++;
    }

    void onSegmentFull() {
        previousSegmentSeconds = segmentSeconds;
        segmentSeconds = 0;
    }

    boolean exists() {
        return hasSpace && Math.max(previousSegmentSeconds, segmentSeconds) <= FILL_SECONDS_MAX;
    }
}
