package io.zab.benchmarks;

import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import java.nio.file.Path;

/**
 * One side of a comparison.
 *
 * @param name its name in the progress output
 * @param measurement starts a cluster, measures it and stops it
 */
record Variant(RecipeSystem system, String name, Measurement measurement) {
    interface Measurement {
        Sample run(Path directory, Timing timing) throws Exception;
    }
}
