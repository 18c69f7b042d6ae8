package io.zab.concurrent;

/** Measures for how long pending work has made no progress. It reads no clock, and is not thread-safe. */
public final class StallClock {
    private final long limitNanos;
    private final long gapMaxNanos;
    private long progress = -1;
    private long checkedNanos;
    private long stalledNanos;

    /** @param gapMaxNanos the rest of a longer gap between two checks is a pause of the process, not a stall */
    public StallClock(long limitNanos, long gapMaxNanos) {
        this.limitNanos = limitNanos;
        this.gapMaxNanos = gapMaxNanos;
    }

    /** Returns whether this check has reached the limit. {@code counter} must change whenever the work makes progress. */
    public boolean advance(boolean pending, long counter, long now) {
        boolean wasStalled = isStalled();
        long elapsed = Math.max(0, Math.min(now - checkedNanos, gapMaxNanos));
        stalledNanos = pending && counter == progress ? stalledNanos + elapsed : 0;
        progress = counter;
        checkedNanos = now;
        return !wasStalled && isStalled();
    }

    public boolean isStalled() {
        return stalledNanos >= limitNanos;
    }

    public long nanos() {
        return stalledNanos;
    }
}
