package io.zab.benchmarks;

import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Repeats the measurements of a row in alternating order, each in a new directory. */
final class Runner {
    /** The first repetition also has to wait for the JIT compiler. */
    private static final int FIRST_WARM_UP_FACTOR = 3;

    private final DataDirectory directory;
    private final Timing timing;
    private final int repetitions;
    private final PrintWriter progress;
    private final long startNanos = System.nanoTime();

    Runner(DataDirectory directory, Timing timing, int repetitions, PrintWriter progress) {
        this.directory = directory;
        this.timing = timing;
        this.repetitions = repetitions;
        this.progress = progress;
    }

    /** Measures the comparisons and adds them to the report. A variant that several of them share runs once. */
    void run(List<Comparison> comparisons, Report report) throws Exception {
        Map<Variant, String> labels = new LinkedHashMap<>();
        for (Comparison comparison : comparisons) {
            labels.putIfAbsent(comparison.first(), comparison.label());
            labels.putIfAbsent(comparison.second(), comparison.label());
        }
        List<Variant> order = new ArrayList<>(labels.keySet());
        Map<Variant, List<Sample>> samples = new HashMap<>();
        Timing first = new Timing(timing.warmUp().multipliedBy(FIRST_WARM_UP_FACTOR), timing.measured());
        for (int repetition = 0; repetition < repetitions; repetition++) {
            for (Variant variant : order) {
                Sample sample = measure(variant, repetition == 0 ? first : timing);
                samples.computeIfAbsent(variant, key -> new ArrayList<>()).add(sample);
                progress.printf(
                        "[%3d s] %s; %s: %s per second, p50 %s ms%n",
                        TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
                        labels.get(variant),
                        variant.name(),
                        Figures.number(sample.rate()),
                        Figures.number(sample.p50Nanos() / 1e6));
            }
            Collections.reverse(order);
        }
        for (Comparison comparison : comparisons) {
            report.add(
                    comparison,
                    Objects.requireNonNull(samples.get(comparison.first())),
                    Objects.requireNonNull(samples.get(comparison.second())));
        }
    }

    private Sample measure(Variant variant, Timing length) throws Exception {
        System.gc(); // The previous measurement's garbage must not count against this one.
        return directory.inSubdirectory(data -> variant.measurement().run(data, length));
    }
}
