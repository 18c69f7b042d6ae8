package io.zab.benchmarks;

import static io.zab.benchmarks.support.Figures.median;
import static io.zab.benchmarks.support.Figures.number;

import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.support.MarkdownTable;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Formats results as Markdown tables. Each figure is the median of the repetitions. */
final class Report {
    private final MarkdownTable speed = table("Operation", "zab", "Curator", "Ratio (range)");
    private final MarkdownTable overhead = table("Operation", "Recipe", "Bare log", "Share (range)");
    private final MarkdownTable scaling = table("Operation and sizes", "Small", "Large", "Cost ratio (range)");

    private static MarkdownTable table(String label, String first, String second, String ratio) {
        String figures = ", per second | p50, ms | p99, ms";
        return new MarkdownTable(1, String.join(" | ", label, first + figures, second + figures, ratio));
    }

    /**
     * Adds a line. Both lists have one sample per repetition, in the same order. The list of a system that was not
     * selected is empty.
     */
    void add(Comparison comparison, List<Sample> first, List<Sample> second) {
        if (first.isEmpty() && second.isEmpty()) {
            return;
        }
        Comparison.Kind kind = comparison.kind();
        String line = String.join(" | ", comparison.label(), cells(kind, first), cells(kind, second));
        MarkdownTable table = kind.isScaling() ? scaling : kind == Comparison.Kind.OVERHEAD ? overhead : speed;
        table.add(line, first.isEmpty() || second.isEmpty() ? "-" : ratioWithRange(first, second));
    }

    private static double ratio(List<Sample> first, List<Sample> second) {
        return median(first, Sample::rate) / median(second, Sample::rate);
    }

    private static String ratioWithRange(List<Sample> first, List<Sample> second) {
        List<Double> ratios = IntStream.range(0, first.size())
                .mapToObj(i -> first.get(i).rate() / second.get(i).rate())
                .toList();
        return String.format(
                Locale.ROOT,
                "%.2f (%.2f to %.2f)",
                ratio(first, second),
                Collections.min(ratios),
                Collections.max(ratios));
    }

    private static String cells(Comparison.Kind kind, List<Sample> samples) {
        if (samples.isEmpty()) {
            return "- | - | -";
        }
        String p50 = number(median(samples, Sample::p50Nanos) / 1e6);
        if (kind == Comparison.Kind.EVENT || kind == Comparison.Kind.SCALING_EVENT) {
            // By nearest rank, the 99th percentile of up to 99 events is the slowest one.
            double[] sorted =
                    samples.stream().mapToDouble(Sample::p99Nanos).sorted().toArray();
            return "- | " + p50 + " | " + number(sorted[(int) Math.ceil(0.99 * sorted.length) - 1] / 1e6);
        }
        return number(median(samples, Sample::rate)) + " | " + p50 + " | "
                + number(median(samples, Sample::p99Nanos) / 1e6);
    }

    String markdown() {
        return speed.toString() + overhead + scaling;
    }
}
