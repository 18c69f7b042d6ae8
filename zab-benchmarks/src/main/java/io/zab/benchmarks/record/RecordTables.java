package io.zab.benchmarks.record;

import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.voter.Bookings.Way;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The tables of the {@code record} command. A row needs measurements of all its columns. */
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
        MarkdownTable zooKeeper = new MarkdownTable(
                1,
                "Per second | Updates | " + Way.SHARED_SESSION.label() + " | " + Way.OWN_SESSIONS.label() + " | Ratio");
        for (RecordRow row : RecordRow.values()) {
            List<Measurement> updates = select(row, Way.UPDATE);
            List<Measurement> shared = select(row, Way.SHARED_SESSION);
            if (!updates.isEmpty()) {
                commands.add(row.label, besideCommands(updates, select(row, Way.COMMAND)));
            }
            if (!updates.isEmpty() && !shared.isEmpty()) {
                zooKeeper.add(row.label, besideZooKeeper(updates, shared, select(row, Way.OWN_SESSIONS)));
            }
        }
        return commands.toString() + zooKeeper;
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

    private static String besideZooKeeper(List<Measurement> updates, List<Measurement> shared, List<Measurement> own) {
        double better =
                Math.max(Figures.median(shared, Measurement::perSecond), Figures.median(own, Measurement::perSecond));
        return String.join(
                " | ",
                Figures.spread(updates, Measurement::perSecond),
                Figures.spread(shared, Measurement::perSecond),
                Figures.spread(own, Measurement::perSecond),
                better == 0
                        ? "-"
                        : String.format(Locale.ROOT, "%.1f", Figures.median(updates, Measurement::perSecond) / better));
    }
}
