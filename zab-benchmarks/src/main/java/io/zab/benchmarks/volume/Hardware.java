package io.zab.benchmarks.volume;

import io.zab.benchmarks.support.Figures;
import java.time.Duration;

/** The speed of each voter's volume, and of the network between the voters. */
record Hardware(Duration roundTrip, Duration sync, long bytesPerSecond, long iops) {
    static final Hardware SLOW = new Hardware(Duration.ofMillis(1), Duration.ofMillis(6), 25_000_000, 500);
    static final Hardware FAST = new Hardware(Duration.ofMillis(1), Duration.ofMillis(2), 125_000_000, 3_000);
    static final Hardware UNLIMITED = new Hardware(Duration.ZERO, Duration.ZERO, Long.MAX_VALUE, Long.MAX_VALUE);

    Hardware withRoundTrip(Duration other) {
        return new Hardware(other, sync, bytesPerSecond, iops);
    }

    /** Returns what a replicated write must take: one round trip and one sync. */
    double limitMillis() {
        return roundTrip.plus(sync).toNanos() / 1e6;
    }

    @Override
    public String toString() {
        return "a sync of " + Figures.number(sync.toNanos() / 1e6) + " ms, " + Figures.number(bytesPerSecond / 1e6)
                + " MB/s, " + Figures.number((double) iops) + " IOPS and a round trip of "
                + Figures.number(roundTrip.toNanos() / 1e6) + " ms";
    }
}
