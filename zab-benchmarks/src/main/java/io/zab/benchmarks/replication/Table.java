package io.zab.benchmarks.replication;

import static io.zab.benchmarks.support.Figures.number;

import io.zab.benchmarks.support.MarkdownTable;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/** Formats results as one Markdown table. */
final class Table {
    private static final String HEADER = """
            Requests in flight | System | Per second (range) | p50, ms | p99.9, ms | \
            CPU per request, &micro;s | Runs | Errors | Ratio to the best peer | Share of the disk's limit""";

    private Table() {}

    static String markdown(List<Result> results) {
        MarkdownTable table = new MarkdownTable(2, HEADER);
        for (List<Summary> row : Summary.byRow(results)) {
            for (Summary summary : row) {
                OptionalDouble ratio = summary.ratioToBestPeer(row);
                table.add(
                        summary.equals(row.getFirst()) ? label(summary) : "",
                        summary.system().label() + (summary.isWeakerRead() ? " (not strictly linearizable)" : ""),
                        figures(summary),
                        String.valueOf(summary.count()),
                        errors(summary),
                        ratio.isPresent() ? String.format(Locale.ROOT, "**%.2f**", ratio.getAsDouble()) : "",
                        summary.diskShare().map(Table::share).orElse(""));
            }
        }
        return table.toString();
    }

    private static String label(Summary summary) {
        return summary.row().label() + (summary.isFailover() ? " (median and maximum)" : "");
    }

    private static String figures(Summary summary) {
        if (summary.count() == 0) {
            return "- | - | - | -";
        }
        String times = number(summary.medianMillis()) + " | " + number(summary.tailMillis());
        if (summary.isFailover()) {
            return "- | " + times + " | -";
        }
        DoubleSummaryStatistics range = summary.perSecondRange();
        return number(summary.perSecond())
                + (summary.count() == 1 ? "" : " (" + number(range.getMin()) + " to " + number(range.getMax()) + ")")
                + " | " + times + " | " + number(summary.cpuMicros());
    }

    private static String share(Summary.DiskShare share) {
        return Math.round(100 * share.fraction()) + "% of " + number(share.limit());
    }

    private static String errors(Summary summary) {
        long failed = summary.results().size() - summary.count();
        long unsteady = summary.results().stream().filter(Result::unsteady).count();
        long leaderChanges =
                summary.results().stream().filter(Result::leaderChanged).count();
        return String.format(Locale.ROOT, "%,d", summary.errors())
                + (failed == 0 ? "" : "; failed runs: " + failed)
                + (unsteady == 0 ? "" : "; runs that never became steady: " + unsteady)
                + (leaderChanges == 0 ? "" : "; runs with a new leader: " + leaderChanges);
    }
}
