package io.zab.benchmarks.zookeeper;

import static io.zab.benchmarks.support.Figures.number;

import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.support.Runner;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects figures and failures, logs each as it arrives, and formats them as a Markdown table. */
final class Results {
    private record Entry(Row row, Product system, Figure figure) {}

    private final List<Entry> entries = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    final Runner runner;

    Results(PrintWriter progress) {
        runner = new Runner(progress);
    }

    void add(Row row, Product system, Figure figure) {
        entries.add(new Entry(row, system, figure));
        log(system, figure.label() + ": " + number(figure.value()));
    }

    void attempt(String name, Product system, Runner.Step step) {
        runner.attempt(
                system.label() + ", " + name,
                step,
                failure -> failures.add("- " + system.label() + " failed in " + name + ": " + failure + "\n"));
    }

    void log(Product system, String text) {
        runner.log(system.label(), text);
    }

    boolean hasFailures() {
        return !failures.isEmpty();
    }

    String markdown() {
        Map<String, List<Entry>> lines = entries.stream()
                .sorted(Comparator.comparing(Entry::row))
                .collect(Collectors.groupingBy(
                        entry -> entry.figure().label(), LinkedHashMap::new, Collectors.toList()));
        boolean hasTuned = entries.stream().anyMatch(entry -> entry.system() == Product.ZOOKEEPER_TUNED);
        String lastColumns = hasTuned ? "ZooKeeper, tuned (range) | Ratio to the better" : "Ratio";
        MarkdownTable table = new MarkdownTable(1, "Measurement | zab (range) | ZooKeeper (range) | " + lastColumns);
        lines.forEach((label, line) -> {
            List<Figure> zab = figures(line, Product.ZAB);
            List<Figure> zooKeeper = figures(line, Product.ZOOKEEPER);
            List<Figure> tuned = figures(line, Product.ZOOKEEPER_TUNED);
            if (hasTuned) {
                table.add(label, cell(zab), cell(zooKeeper), cell(tuned), ratio(zab, better(zooKeeper, tuned)));
            } else {
                table.add(label, cell(zab), cell(zooKeeper), ratio(zab, zooKeeper));
            }
        });
        return table + (failures.isEmpty() ? "" : "\n" + String.join("", failures));
    }

    private static List<Figure> figures(List<Entry> line, Product system) {
        return line.stream()
                .filter(entry -> entry.system() == system)
                .map(Entry::figure)
                .toList();
    }

    private static String cell(List<Figure> figures) {
        return figures.isEmpty() ? "-" : Figures.spread(figures, Figure::value);
    }

    private static List<Figure> better(List<Figure> first, List<Figure> second) {
        if (first.isEmpty() || second.isEmpty()) {
            return first.isEmpty() ? second : first;
        }
        boolean firstIsHigher = Figures.median(first, Figure::value) > Figures.median(second, Figure::value);
        return firstIsHigher == first.getFirst().higherIsBetter() ? first : second;
    }

    /** Divides the medians so that a ratio above 1 means that zab is ahead. */
    private static String ratio(List<Figure> zab, List<Figure> zooKeeper) {
        if (zab.isEmpty() || zooKeeper.isEmpty()) {
            return "-";
        }
        double ours = Figures.median(zab, Figure::value);
        double theirs = Figures.median(zooKeeper, Figure::value);
        if (ours <= 0 || theirs <= 0) {
            return "-";
        }
        return String.format(Locale.ROOT, "%.2f", zab.getFirst().higherIsBetter() ? ours / theirs : theirs / ours);
    }
}
