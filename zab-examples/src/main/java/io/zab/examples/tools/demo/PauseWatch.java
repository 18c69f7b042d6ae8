package io.zab.examples.tools.demo;

import java.util.concurrent.TimeUnit;

/** Measures the longest gap between acknowledged writes across all nodes. All writers report to one instance. */
final class PauseWatch {
    private boolean on;
    private long lastNanos;
    private long longestNanos;

    /** Starts measuring. */
    synchronized void begin() {
        on = true;
        lastNanos = System.nanoTime();
        longestNanos = 0;
    }

    /** Reports a write that was just acknowledged. */
    synchronized void acknowledged() {
        if (on) {
            recordGap();
        }
    }

    /** Stops measuring and returns the longest gap since {@link #begin()}, in milliseconds. */
    synchronized long endMillis() {
        recordGap();
        on = false;
        return TimeUnit.NANOSECONDS.toMillis(longestNanos);
    }

    private void recordGap() {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
    }
}
