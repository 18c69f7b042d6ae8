package io.zab.benchmarks.load;

import org.HdrHistogram.Histogram;

/**
 * The result of one measurement.
 *
 * @param rate operations per second
 * @param p50Nanos the median latency, or NaN if the operations have none
 * @param p99Nanos the 99th percentile of the latency
 */
public record Sample(double rate, double p50Nanos, double p99Nanos) {
    /** Summarizes latencies, in nanoseconds, that were recorded over the given time. */
    public static Sample of(Histogram latencies, long elapsedNanos) {
        if (latencies.getTotalCount() == 0) {
            throw new EmptySampleException();
        }
        return new Sample(
                latencies.getTotalCount() * 1e9 / elapsedNanos,
                latencies.getValueAtPercentile(50),
                latencies.getValueAtPercentile(99));
    }

    /** Describes a single event. */
    public static Sample once(long nanos) {
        return new Sample(1e9 / nanos, nanos, nanos);
    }
}
