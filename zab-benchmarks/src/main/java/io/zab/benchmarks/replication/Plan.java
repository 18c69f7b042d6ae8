package io.zab.benchmarks.replication;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.voter.Product;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * What one run measures.
 *
 * @param kills the kills per system and repetition
 * @param jvmOptions the options of every measured JVM
 */
record Plan(
        List<Workload> rows,
        List<Product> systems,
        int repetitions,
        int kills,
        Timing timing,
        List<String> jvmOptions) {
    // Typical times on two cores. The estimate is corrected as the run proceeds.
    private static final Duration START_AND_STOP = Duration.ofSeconds(3);
    private static final Duration KILL_AND_RESTART = Duration.ofSeconds(5);

    /** One cluster of one system. */
    record Measurement(Workload row, Product system) {}

    /**
     * Returns the measurements in order. The systems of a row run back to back, and a different one goes first in each
     * repetition. A run that is stopped early has covered every row before it repeats any.
     */
    List<Measurement> measurements() {
        List<Measurement> measurements = new ArrayList<>();
        List<Product> order = new ArrayList<>(systems);
        for (int repetition = 0; repetition < repetitions; repetition++) {
            for (Workload row : rows) {
                order.forEach(system -> measurements.add(new Measurement(row, system)));
            }
            Collections.rotate(order, -1);
        }
        return measurements;
    }

    /** Estimates how long these measurements take. */
    Duration estimate(List<Measurement> measurements) {
        return measurements.stream()
                .map(measurement -> measurement.row() == Workload.FAILOVER
                        ? timing.warmUp().plus(KILL_AND_RESTART).multipliedBy(kills)
                        : timing.warmUp().plus(timing.measured()))
                .map(START_AND_STOP::plus)
                .reduce(Duration.ZERO, Duration::plus);
    }
}
