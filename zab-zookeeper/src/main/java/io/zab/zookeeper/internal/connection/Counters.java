package io.zab.zookeeper.internal.connection;

import java.time.Duration;

/** The totals of a server since its start. */
final class Counters {
    long received;
    long sent;
    int outstanding;

    private long answered;
    private double latencySum;
    private long latencyMin = Long.MAX_VALUE;
    private long latencyMax;

    void addLatency(long nanos) {
        answered++;
        latencySum += (double) nanos;
        latencyMin = Math.min(latencyMin, nanos);
        latencyMax = Math.max(latencyMax, nanos);
    }

    Duration latencyMin() {
        return Duration.ofNanos(Math.min(latencyMin, latencyMax));
    }

    Duration latencyMean() {
        return Duration.ofNanos(answered == 0 ? 0 : (long) (latencySum / (double) answered));
    }

    Duration latencyMax() {
        return Duration.ofNanos(latencyMax);
    }
}
