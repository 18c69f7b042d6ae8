package io.zab.benchmarks.record;

import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.voter.Bookings.Way;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The tables of the {@code record} command. */
final class RecordTables {
    private final List<Measurement> measurements = new ArrayList<>();

    void add(List<Measurement> ofOneSystem) {
        measurements.addAll(ofOneSystem);
    }

    String markdown() {
        MarkdownTable commands = new MarkdownTable(
                1,
                "Load | Update, ms | Command, ms | Ratio | Update at each node, ms | Slowest node by the mean"
                        + " | Update's p99, ms | Command's p99, ms");
        List<Way> peers = Stream.of(Way.RAFT_COMMAND, Way.SHARED_SESSION, Way.OWN_SESSIONS)
                .filter(way -> measurements.stream().anyMatch(each -> each.way() == way))
                .toList();
        MarkdownTable rates = new MarkdownTable(
                1,
                "Per second | Updates | Commands | "
                        + peers.stream().map(Way::label).collect(Collectors.joining(" | ")) + " | Ratio");
        for (RecordRow row : RecordRow.values()) {
            List<Measurement> updates = select(row, Way.UPDATE);
            if (!updates.isEmpty()) {
                commands.add(row.label, besideCommands(updates, select(row, Way.COMMAND)));
            }
            if (!updates.isEmpty() && !peers.isEmpty() && row.includesPeers()) {
                rates.add(row.label, besidePeers(row, peers));
            }
        }
        return commands.toString() + rates;
    }

    private List<Measurement> select(RecordRow row, Way way) {
        return measurements.stream()
                .filter(each -> each.row() == row && each.way() == way)
                .toList();
    }

    /** Each ratio compares two runs that were back to back. */
    private static String besideCommands(List<Measurement> updates, List<Measurement> commands) {
        List<Integer> repetitions = IntStream.range(0, updates.size()).boxed().toList();
        int nodes = updates.getFirst().nodes().size();
        String eachNode = IntStream.range(0, nodes)
                .mapToObj(node -> Figures.number(
                        Figures.median(updates, each -> each.nodes().get(node).meanMillis())))
                .collect(Collectors.joining("; "));
        return String.join(
                " | ",
                Figures.number(Figures.median(updates, Measurement::meanMillis)),
                Figures.number(Figures.median(commands, Measurement::meanMillis)),
                Figures.spread(
                        repetitions,
                        i -> updates.get(i).meanMillis() / commands.get(i).meanMillis()),
                nodes == 1 ? "-" : eachNode,
                nodes == 1 ? "-" : Figures.spread(updates, Measurement::slowestShare),
                Figures.number(Figures.median(updates, Measurement::p99Millis)),
                Figures.number(Figures.median(commands, Measurement::p99Millis)));
    }

    /** The ratio compares the updates with the fastest way of any peer. */
    private String besidePeers(RecordRow row, List<Way> peers) {
        List<Measurement> updates = select(row, Way.UPDATE);
        double best = peers.stream()
                .mapToDouble(way -> Figures.median(select(row, way), Measurement::perSecond))
                .max()
                .orElseThrow();
        return String.join(
                " | ",
                Figures.spread(updates, Measurement::perSecond),
                Figures.spread(select(row, Way.COMMAND), Measurement::perSecond),
                peers.stream()
                        .map(way -> Figures.spread(select(row, way), Measurement::perSecond))
                        .collect(Collectors.joining(" | ")),
                best == 0
                        ? "-"
                        : String.format(Locale.ROOT, "%.2f", Figures.median(updates, Measurement::perSecond) / best));
    }
}
