package io.zab.benchmarks.transactions;

import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tables of the {@code transactions} command. */
final class TransactionTables {
    private record Line(Row row, Duration roundTrip) {
        double millis() {
            return roundTrip.toNanos() / 1e6;
        }

        String label() {
            return row.label + " | " + Figures.number(millis());
        }
    }

    private final Map<Contender, String> titles = new EnumMap<>(Contender.class);
    private final Map<Line, Map<Contender, List<Result>>> lines =
            new TreeMap<>(Comparator.comparing(Line::row).thenComparing(Line::roundTrip));

    /** Adds the repetitions of a load whose check has passed. */
    void add(Row row, Duration roundTrip, Contender system, String title, List<Result> results) {
        titles.put(system, title);
        lines.computeIfAbsent(new Line(row, roundTrip), _ -> new EnumMap<>(Contender.class))
                .put(system, results);
    }

    String markdown() {
        List<Contender> others = titles.keySet().stream()
                .filter(system -> system != Contender.RECORD && titles.containsKey(Contender.RECORD))
                .toList();
        String systems = " | Round trip, ms | " + String.join(" | ", titles.values());
        MarkdownTable rates = new MarkdownTable(
                1,
                "Transactions per second" + systems
                        + others.stream()
                                .map(other -> " | Record / " + titles.get(other))
                                .collect(Collectors.joining()));
        MarkdownTable costs = new MarkdownTable(1, "p99 in ms; runs per transaction" + systems);
        MarkdownTable reads = new MarkdownTable(1, "Mean read in ms; in round trips" + systems);
        lines.forEach((line, results) -> {
            rates.add(Stream.concat(
                            Stream.of(line.label(), cells(results, each -> Figures.spread(each, Result::perSecond))),
                            others.stream().map(other -> ratio(results, other)))
                    .toArray(String[]::new));
            if (line.row.onlyReads()) {
                reads.add(line.label(), cells(results, each -> meanRead(each, line)));
            } else {
                costs.add(line.label(), cells(results, TransactionTables::cost));
            }
        });
        return rates.toString() + costs + reads;
    }

    private String cells(Map<Contender, List<Result>> results, Function<List<Result>, String> cell) {
        return titles.keySet().stream()
                .map(results::get)
                .map(each -> each == null ? "-" : cell.apply(each))
                .collect(Collectors.joining(" | "));
    }

    private static String ratio(Map<Contender, List<Result>> results, Contender other) {
        double record = rate(results.getOrDefault(Contender.RECORD, List.of(Result.NONE)));
        double rate = rate(results.getOrDefault(other, List.of(Result.NONE)));
        return record == 0 || rate == 0 ? "-" : Figures.number(record / rate);
    }

    private static double rate(List<Result> results) {
        return Figures.median(results, Result::perSecond);
    }

    private static String cost(List<Result> results) {
        return Figures.number(Figures.median(results, Result::p99Millis)) + "; "
                + Figures.number(Figures.median(results, Result::runsPerTransaction));
    }

    /** Each reader always has one read in flight, so the rate gives the mean time. */
    private static String meanRead(List<Result> results, Line line) {
        if (rate(results) == 0) {
            return "-";
        }
        double millis = 1e3 * Row.READERS / rate(results);
        return Figures.number(millis) + (line.roundTrip.isZero() ? "" : "; " + Figures.number(millis / line.millis()));
    }
}
