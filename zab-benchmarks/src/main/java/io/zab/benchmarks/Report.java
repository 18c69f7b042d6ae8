package io.zab.benchmarks;

import static io.zab.benchmarks.support.Figures.median;
import static io.zab.benchmarks.support.Figures.number;

import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Formats results as Markdown tables. Each figure is the median of the repetitions. */
public final class Report {
    private final MarkdownTable speed;
    private final MarkdownTable overhead = table("Operation", "Recipe", "Bare log", "Share (range)");

    Report() {
        this("Curator");
    }

    /** Creates a report that compares zab with the named system. */
    public Report(String peer) {
        speed = table("Operation", "zab", peer, "Ratio (range)");
    }

    private static MarkdownTable table(String label, String first, String second, String ratio) {
        String figures = ", per second | p50, ms | p99, ms";
        return new MarkdownTable(1, String.join(" | ", label, first + figures, second + figures, ratio));
    }

    /**
     * Adds a line. Both lists have one sample per repetition, in the same order. The list of a system that was not
     * selected is empty.
     */
    void add(Comparison comparison, List<Sample> first, List<Sample> second) {
        add(comparison.kind(), comparison.label(), first, second);
    }

    /** Adds a line that compares the rates of zab and the other system. */
    public void add(String label, List<Sample> zab, List<Sample> peer) {
        add(Comparison.Kind.THROUGHPUT, label, zab, peer);
    }

    private void add(Comparison.Kind kind, String label, List<Sample> first, List<Sample> second) {
        if (first.isEmpty() && second.isEmpty()) {
            return;
        }
        String line = String.join(" | ", label, cells(kind, first), cells(kind, second));
        MarkdownTable table = kind == Comparison.Kind.OVERHEAD ? overhead : speed;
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
        if (Double.isNaN(samples.getFirst().p50Nanos())) {
            return Figures.spread(samples, Sample::rate) + " | - | -";
        }
        String p50 = number(median(samples, Sample::p50Nanos) / 1e6);
        if (kind == Comparison.Kind.EVENT) {
            // By nearest rank, the 99th percentile of up to 99 events is the slowest one.
            double[] sorted =
                    samples.stream().mapToDouble(Sample::p99Nanos).sorted().toArray();
            return "- | " + p50 + " | " + number(sorted[(int) Math.ceil(0.99 * sorted.length) - 1] / 1e6);
        }
        return Figures.spread(samples, Sample::rate) + " | " + p50 + " | "
                + number(median(samples, Sample::p99Nanos) / 1e6);
    }

    public String markdown() {
        return speed.toString() + overhead;
    }
}
