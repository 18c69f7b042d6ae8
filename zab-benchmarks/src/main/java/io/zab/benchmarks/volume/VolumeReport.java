package io.zab.benchmarks.volume;

import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.voter.Product;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** Collects the measurements of the {@code volumes} command, and writes its tables. */
final class VolumeReport {
    /** The times are multiples of the row's limit. */
    private record Figure(double mean, double p99, double syncsPerWrite) {}

    private final Hardware hardware;
    private final Map<VolumeRow, Map<Product, List<Figure>>> figures = new EnumMap<>(VolumeRow.class);
    private final MarkdownTable snapshots =
            new MarkdownTable(1, "zab's random writes at a follower | Writes | p50, ms | p99, ms | Longest, ms");

    VolumeReport(Hardware hardware) {
        this.hardware = hardware;
    }

    void add(VolumeRow row, Product system, ModelledCluster.Turn turn) {
        double limit = row.hardware(hardware).limitMillis();
        Figure figure = new Figure(
                meanMillis(turn.writes()) / limit, percentileMillis(turn.writes(), 99) / limit, turn.syncsPerWrite());
        figures.computeIfAbsent(row, _ -> new EnumMap<>(Product.class))
                .computeIfAbsent(system, _ -> new ArrayList<>())
                .add(figure);
    }

    /** Divides the writes by whether any voter wrote a snapshot while they were in flight. */
    void addSnapshots(List<Span> writes, List<Span> taken, int mebibytes) {
        Predicate<Span> during = write -> taken.stream().anyMatch(write::overlaps);
        addPeriod(
                "During " + taken.size() + " snapshots of " + mebibytes + " MiB",
                writes.stream().filter(during).toList());
        addPeriod("At other times", writes.stream().filter(during.negate()).toList());
    }

    private void addPeriod(String label, List<Span> writes) {
        IntFunction<String> percentile =
                percent -> writes.isEmpty() ? "" : Figures.number(percentileMillis(writes, percent));
        snapshots.add(
                label,
                Figures.number(writes.size()),
                percentile.apply(50),
                percentile.apply(99),
                percentile.apply(100));
    }

    static double meanMillis(List<Span> writes) {
        return writes.stream().mapToLong(Span::micros).average().orElseThrow() / 1e3;
    }

    private static double percentileMillis(List<Span> writes, int percent) {
        long[] sorted = writes.stream().mapToLong(Span::micros).sorted().toArray();
        return sorted[(int) Math.ceil(sorted.length * (double) percent / 100) - 1] / 1e3;
    }

    String markdown() {
        MarkdownTable table = new MarkdownTable(
                2,
                "Load | System | Limit, ms | Mean, limits | p99, limits | Syncs per write | Best peer's mean / zab's");
        figures.forEach((row, systems) -> systems.forEach((system, turns) -> table.add(
                row.label(),
                system.label(),
                Figures.number(row.hardware(hardware).limitMillis()),
                Figures.spread(turns, Figure::mean),
                Figures.spread(turns, Figure::p99),
                Figures.number(Figures.median(turns, Figure::syncsPerWrite)),
                system.isPeer() ? "" : ratio(systems, turns))));
        return table.toString() + snapshots;
    }

    private static String ratio(Map<Product, List<Figure>> systems, List<Figure> zab) {
        return systems.entrySet().stream()
                .filter(entry -> entry.getKey().isPeer())
                .map(entry -> Figures.median(entry.getValue(), Figure::mean) / Figures.median(zab, Figure::mean))
                .min(Double::compare)
                .map(Figures::number)
                .orElse("");
    }
}
