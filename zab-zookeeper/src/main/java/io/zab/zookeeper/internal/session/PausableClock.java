package io.zab.zookeeper.internal.session;

/** Counts the time during which the process ran and a condition held. It never runs faster than the real clock. */
final class PausableClock {
    private final long gapMax;
    private long readAt;
    private long elapsed;

    PausableClock(long now, long gapMax) {
        this.readAt = now;
        this.gapMax = gapMax;
    }

    void advance(long now, boolean running) {
        if (running) {
            elapsed += Math.min(now - readAt, gapMax);
        }
        readAt = now;
    }

    long elapsed() {
        return elapsed;
    }
}
