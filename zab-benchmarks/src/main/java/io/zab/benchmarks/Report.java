package io.zab.benchmarks;

import static io.zab.benchmarks.support.Figures.median;
import static io.zab.benchmarks.support.Figures.number;

import io.zab.benchmarks.load.Sample;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Formats results as Markdown tables. Each figure is the median of the repetitions. */
final class Report {
    private static final String SPEED_HEADER = """
            | Operation | zab, per second | p50, ms | p99, ms | Curator, per second | p50, ms | p99, ms | Ratio (range) | Target | Met |
            |---|--:|--:|--:|--:|--:|--:|--:|--:|---|
            """;
    private static final String SCALING_HEADER = """
            | Operation and sizes | Small, per second | p50, ms | p99, ms | Large, per second | p50, ms | p99, ms | Cost ratio (range) | Target |
            |---|--:|--:|--:|--:|--:|--:|--:|--:|
            """;

    private final StringBuilder speed = new StringBuilder();
    private final StringBuilder scaling = new StringBuilder();

    /** Adds a line. Both lists have one sample per repetition, in the same order. */
    void add(Comparison comparison, List<Sample> first, List<Sample> second) {
        double ratio = median(first, Sample::rate) / median(second, Sample::rate);
        List<Double> ratios = IntStream.range(0, first.size())
                .mapToObj(i -> first.get(i).rate() / second.get(i).rate())
                .toList();
        String line = String.format(
                Locale.ROOT,
                "| %s | %s | %s | %.2f (%.2f to %.2f) | ",
                comparison.label(),
                cells(comparison.kind(), first),
                cells(comparison.kind(), second),
                ratio,
                Collections.min(ratios),
                Collections.max(ratios));
        String target = number(comparison.target());
        if (comparison.kind() == Comparison.Kind.SCALING || comparison.kind() == Comparison.Kind.SCALING_EVENT) {
            scaling.append(line)
                    .append(comparison.target() > 1 ? "at most " : "about ")
                    .append(target)
                    .append(" |\n");
        } else {
            speed.append(line).append(target).append(ratio >= comparison.target() ? " | yes |\n" : " | no |\n");
        }
    }

    private static String cells(Comparison.Kind kind, List<Sample> samples) {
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
        return (speed.isEmpty() ? "" : "\n" + SPEED_HEADER + speed)
                + (scaling.isEmpty() ? "" : "\n" + SCALING_HEADER + scaling);
    }
}
