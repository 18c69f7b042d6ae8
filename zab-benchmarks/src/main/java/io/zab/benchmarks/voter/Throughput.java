package io.zab.benchmarks.voter;

import org.jspecify.annotations.Nullable;

/**
 * The result of one measurement under load.
 *
 * @param perSecond successful requests per second
 * @param cpuMicros the user and system time of all voters and the load generator, per successful request
 * @param errors the requests that failed or got no answer, including those of the warm-up
 * @param lastError describes the last request that failed
 */
public record Throughput(
        double perSecond,
        double p50Millis,
        double p999Millis,
        double cpuMicros,
        long errors,
        @Nullable String lastError) {
    /** Returns the later figures, with the errors of both measurements. */
    public Throughput followedBy(Throughput later) {
        return new Throughput(
                later.perSecond,
                later.p50Millis,
                later.p999Millis,
                later.cpuMicros,
                errors + later.errors,
                later.lastError == null ? lastError : later.lastError);
    }
}
