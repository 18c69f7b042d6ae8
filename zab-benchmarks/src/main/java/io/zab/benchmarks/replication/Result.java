package io.zab.benchmarks.replication;

import io.zab.benchmarks.voter.Product;
import io.zab.benchmarks.voter.Throughput;
import org.jspecify.annotations.Nullable;

/**
 * One raw result, which is one line of a result file. It has a throughput, a failover or a failure.
 *
 * @param setup the machine and the options
 * @param leaderChanged whether the leader changed during a measurement under load
 * @param unsteady whether the warm-up reached its limit
 * @param failure why the measurement has no result
 * @param diskLimit the {@link DiskLimit} of this row and repetition, in requests per second, if it was measured
 */
record Result(
        Workload row,
        Product system,
        String setup,
        boolean leaderChanged,
        boolean unsteady,
        @Nullable Throughput throughput,
        @Nullable Failover failover,
        @Nullable String failure,
        @Nullable Double diskLimit) {
    /** The time from one kill to the next acknowledged write, and the writes that failed or got no answer. */
    record Failover(double millis, long errors) {}
}
