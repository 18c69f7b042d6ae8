package io.zab.testkit.internal.sim;

/**
 * The monotonic clock of one machine. It has an arbitrary, possibly negative origin, may run fast or slow, and may jump
 * forward.
 */
final class SimClock {
    private static final int EXACT_RATE = 1000;

    private final int initialPermille;
    private int permille;
    private long since;
    private long reading;
    private long drift;

    /**
     * @param reading the reading at virtual time zero
     * @param initialPermille the rate without faults, in permille of virtual time
     */
    SimClock(long reading, int initialPermille) {
        this.reading = reading;
        this.initialPermille = initialPermille;
        this.permille = initialPermille;
    }

    /** Returns the reading. Like {@link System#nanoTime}, it may overflow, so only differences are meaningful. */
    long at(long now) {
        return reading + (now - since) * permille / EXACT_RATE;
    }

    /** Returns the sum of all that this clock has gained or lost against virtual time. */
    long driftAt(long now) {
        return drift + (now - since) * Math.abs(permille - EXACT_RATE) / EXACT_RATE;
    }

    /** Returns the virtual time that this clock needs to advance by {@code nanos}. */
    long virtualNanosFor(long nanos) {
        return nanos * EXACT_RATE / permille;
    }

    /** Sets the rate, in permille. */
    void setRate(long now, int fast) {
        reading = at(now);
        drift = driftAt(now);
        since = now;
        permille = fast;
    }

    /** Restores the initial rate. */
    void resetRate(long now) {
        setRate(now, initialPermille);
    }

    void jump(long nanos) {
        reading += nanos;
        drift += nanos;
    }
}
