package io.zab.testkit.sim;

/**
 * The monotonic clock of one machine. It has an arbitrary, possibly negative origin, may run fast or slow, and may jump
 * forward.
 */
final class SimClock {
    private static final int RIGHT = 1000;

    private final int usual;
    private int permille;
    private long since;
    private long shown;

    /**
     * @param shown the reading at virtual time zero
     * @param usual the rate without faults, in permille of virtual time
     */
    SimClock(long shown, int usual) {
        this.shown = shown;
        this.usual = usual;
        this.permille = usual;
    }

    /** Returns the reading. Like {@link System#nanoTime}, it may overflow, so only differences are meaningful. */
    long at(long now) {
        return shown + (now - since) * permille / RIGHT;
    }

    /** Returns the virtual time that this clock needs to advance by {@code nanos}. */
    long untilItShows(long nanos) {
        return nanos * RIGHT / permille;
    }

    /** Sets the rate, in permille. */
    void goes(long now, int fast) {
        shown = at(now);
        since = now;
        permille = fast;
    }

    /** Restores the initial rate. */
    void goesAsUsual(long now) {
        goes(now, usual);
    }

    void jumps(long nanos) {
        shown += nanos;
    }
}
