package io.zab.benchmarks.zookeeper;

/**
 * Finds the longest time between two acknowledged writes of one client around a kill. The old leader may have committed
 * writes that are acknowledged after the kill, so only a write of a later epoch ends the search.
 */
final class WritePause {
    private long lastNanos;
    private long epoch;
    private long longestNanos;
    private boolean over;

    void beforeKill(long nanos, long zxid) {
        lastNanos = nanos;
        epoch = zxid >>> Integer.SIZE;
    }

    void afterKill(long nanos, long zxid) {
        longestNanos = Math.max(longestNanos, nanos - lastNanos);
        lastNanos = nanos;
        over = zxid >>> Integer.SIZE > epoch;
    }

    boolean isOver() {
        return over;
    }

    long longestNanos() {
        return longestNanos;
    }
}
