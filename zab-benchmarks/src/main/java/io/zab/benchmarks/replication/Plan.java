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
 * @param killWarmUp the warm-up before each kill of a cluster except the first
 * @param jvmOptions the options of every measured JVM
 */
record Plan(
        List<Workload> rows,
        List<Product> systems,
        int repetitions,
        int kills,
        Timing timing,
        Duration killWarmUp,
        List<String> jvmOptions) {
    // Typical times on two cores. The estimate is corrected as the run proceeds.
    private static final Duration START_AND_STOP = Duration.ofSeconds(3);
    private static final Duration KILL_AND_RESTART = Duration.ofSeconds(5);

    /** One cluster of one system. */
    record Measurement(Workload row, Product system, boolean firstOfRow) {
        /** Returns whether the disk's limit is measured first. It applies to all systems of the row and repetition. */
        boolean measuresDisk() {
            return firstOfRow && row.isWriteLoad();
        }
    }

    /**
     * Returns the measurements in order. The systems of a row run back to back, and a different one goes first in each
     * repetition. A run that is stopped early has covered every row before it repeats any.
     */
    List<Measurement> measurements() {
        List<Measurement> measurements = new ArrayList<>();
        List<Product> order = new ArrayList<>(systems);
        for (int repetition = 0; repetition < repetitions; repetition++) {
            for (Workload row : rows) {
                List<Product> included = order.stream().filter(row::includes).toList();
                for (int i = 0; i < included.size(); i++) {
                    measurements.add(new Measurement(row, included.get(i), i == 0));
                }
            }
            Collections.rotate(order, -1);
        }
        return measurements;
    }

    /** Estimates how long these measurements take. */
    Duration estimate(List<Measurement> measurements) {
        return measurements.stream().map(this::estimateOne).reduce(Duration.ZERO, Duration::plus);
    }

    private Duration estimateOne(Measurement measurement) {
        Duration preparation = START_AND_STOP.plus(timing.warmUp());
        if (measurement.row() == Workload.FAILOVER) {
            return preparation.plus(KILL_AND_RESTART.plus(killWarmUp).multipliedBy(kills - 1));
        }
        return preparation.plus(timing.measured()).plus(measurement.measuresDisk() ? diskTime() : Duration.ZERO);
    }

    /** Returns how long the disk's limit is measured. */
    Duration diskTime() {
        return Collections.min(List.of(DiskLimit.TIME, timing.measured()));
    }
}
