package io.zab.benchmarks;

import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.support.DataDirectory;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.Runner;
import io.zab.benchmarks.support.WarmUp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Measures the rows of the recipes, each time in a new directory. */
final class RecipeSuite {

    private final DataDirectory directory;
    private final List<RecipeSystem> systems;
    private final WarmUp warmUp;
    private final Timing timing;
    private final int repetitions;
    private final Runner runner;

    RecipeSuite(
            DataDirectory directory,
            List<RecipeSystem> systems,
            WarmUp warmUp,
            Timing timing,
            int repetitions,
            Runner runner) {
        this.directory = directory;
        this.systems = systems;
        this.warmUp = warmUp;
        this.timing = timing;
        this.repetitions = repetitions;
        this.runner = runner;
    }

    /** Measures the comparisons and adds them to the report. A variant that several of them share runs once. */
    void run(List<Comparison> comparisons, Report report) throws Exception {
        Map<Variant, Comparison> lines = new LinkedHashMap<>();
        for (Comparison comparison : comparisons) {
            lines.putIfAbsent(comparison.first(), comparison);
            lines.putIfAbsent(comparison.second(), comparison);
        }
        List<Variant> order = new ArrayList<>(lines.keySet());
        order.removeIf(variant -> !systems.contains(variant.system()));
        // Each turn has a new cluster, but the JVM keeps its compiled code.
        for (Variant variant : order) {
            Comparison line = Objects.requireNonNull(lines.get(variant));
            if (line.kind() != Comparison.Kind.EVENT) {
                warmUp.run(
                        line.label() + "; " + variant.name(),
                        turn -> measure(variant, turn).rate());
            }
        }
        Map<Variant, List<Sample>> samples = new HashMap<>();
        for (var turn : Runner.turns(List.of(comparisons), _ -> order, repetitions)) {
            Variant variant = turn.system();
            Comparison line = Objects.requireNonNull(lines.get(variant));
            Sample sample = measure(variant, timing);
            samples.computeIfAbsent(variant, _ -> new ArrayList<>()).add(sample);
            runner.log(
                    line.label() + "; " + variant.name(),
                    Figures.number(sample.rate()) + " per second, p50 " + Figures.number(sample.p50Nanos() / 1e6)
                            + " ms");
        }
        for (Comparison comparison : comparisons) {
            report.add(
                    comparison,
                    samples.getOrDefault(comparison.first(), List.of()),
                    samples.getOrDefault(comparison.second(), List.of()));
        }
    }

    private Sample measure(Variant variant, Timing length) throws Exception {
        System.gc(); // The previous measurement's garbage must not count against this one.
        return directory.inSubdirectory(data -> variant.measurement().run(data, length));
    }
}
