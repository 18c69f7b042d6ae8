package io.zab.benchmarks.replication;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.Runner.Turn;
import io.zab.benchmarks.voter.Product;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * What one run measures.
 *
 * @param kills the kills per system and repetition
 * @param timing the limit of the warm-up, and the measured time
 * @param killWarmUp the warm-up before each kill of a cluster except the first
 * @param jvmOptions the options of every measured JVM
 * @param reuseClusters whether the repetitions of a load share one cluster per system
 */
record Plan(
        List<Workload> rows,
        List<Product> systems,
        int repetitions,
        int kills,
        Timing timing,
        Duration killWarmUp,
        List<String> jvmOptions,
        boolean reuseClusters) {
    List<Turn<Workload, Product>> measurements() {
        return Runner.turns(rows, row -> systems.stream().filter(row::includes).toList(), repetitions);
    }

    /** Returns whether a row's clusters run side by side. That needs clusters that stay warm and are idle between their turns. */
    boolean reusesClusters(Workload row) {
        return reuseClusters && row != Workload.FAILOVER && row != Workload.READ_BESIDE_WRITES;
    }

    /** Returns whether the disk's limit is measured first. It applies to all systems of the row and repetition. */
    static boolean measuresDisk(Turn<Workload, Product> turn) {
        return turn.firstOfRow() && turn.row().isWriteLoad();
    }

    /** Returns how long the disk's limit is measured. */
    Duration diskTime() {
        return Collections.min(List.of(DiskLimit.TIME, timing.measured()));
    }
}
