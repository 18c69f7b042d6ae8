package io.zab.protocol.state;

/**
 * Times a peer's heartbeats and pings. Both leave in the round of a <em>beat</em>, so they share a packet. A follower beats when
 * its leader's ping arrives, so its pings leave with its reply, and its own timer causes no beat while the leader is well.
 *
 * <p>Invariant (R4): a beat is due at most one interval after the last one, or a tenth more while a leader sets the pace.
 *
 * <p>The timer keeps its phase, and that is a multiple of a tenth of the interval on the driver's clock. The groups of a process
 * therefore share their wake-ups, but only a tenth of them beat at once.
 */
public final class Beat {
    private final long intervalNanos;
    private final long stepNanos;
    private long number;
    private long now;
    private long lastAt;
    private long nextAt;

    Beat(long intervalNanos) {
        this.intervalNanos = intervalNanos;
        stepNanos = Math.max(1, intervalNanos / 10);
    }

    /** Makes the first beat due at once. */
    void start(long nowNanos) {
        now = nowNanos;
        nextAt = nowNanos;
    }

    /** Begins a round. The beats that a pause has skipped count as one. */
    void tick(long nowNanos) {
        now = nowNanos;
        if (now - nextAt >= 0) {
            beat();
            long phase = nextAt - Math.floorMod(nextAt, stepNanos);
            nextAt = now + intervalNanos - (now - phase) % intervalNanos;
        }
    }

    /** Beats now, unless the last beat is recent. In that case, the longer intervals soon bring this peer into its leader's phase. */
    public void onLeadersPing() {
        if (now - lastAt >= intervalNanos - intervalNanos / 4) {
            beat();
        }
        nextAt = lastAt + intervalNanos + stepNanos;
    }

    /** Ends the longer wait for a former leader's ping, so that this leader's first heartbeat is due within an interval. */
    public void onLeading() {
        nextAt = now + Math.min(nanosUntilNext(), intervalNanos);
    }

    private void beat() {
        number++;
        lastAt = now;
    }

    /** Returns a number that rises with each beat. */
    public long number() {
        return number;
    }

    /** Returns the time from the start of this round to the next beat. */
    public long nanosUntilNext() {
        return nextAt - now;
    }
}
