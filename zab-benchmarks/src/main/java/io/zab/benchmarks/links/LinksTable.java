package io.zab.benchmarks.links;

import io.zab.benchmarks.load.PacedWrites;
import io.zab.benchmarks.support.Figures;
import io.zab.benchmarks.support.MarkdownTable;
import io.zab.benchmarks.voter.Product;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Collects the trials of the {@code links} command, and formats their medians. */
final class LinksTable {
    private static final String NONE = "-";

    private record Cell(LinkFault row, Product system) {}

    private final Duration faultLength;
    private final Map<Cell, List<LinkTrial.Result>> results = new LinkedHashMap<>();

    LinksTable(Duration faultLength) {
        this.faultLength = faultLength;
    }

    void add(LinkFault row, Product system, LinkTrial.Result result) {
        results.computeIfAbsent(new Cell(row, system), _ -> new ArrayList<>()).add(result);
    }

    /** Describes one trial for a line of progress. */
    static String summary(LinkFault row, LinkTrial.Result result) {
        return Figures.number(result.during()) + "% prompt; new leader: " + changes(result)
                + (row.cutsFollower() ? "; follower out for " + Figures.number(result.outageSeconds()) + " s" : "");
    }

    String markdown() {
        MarkdownTable table = new MarkdownTable(
                2,
                "Fault | System | Writes within " + PacedWrites.PROMPT.toMillis()
                        + " ms, % | The same before the fault | New leader after, s | Cut follower out of service, s of "
                        + Figures.number(faultLength.toMillis() / 1e3) + " | It keeps its lock");
        results.forEach((cell, trials) -> table.add(
                cell.row().label(),
                cell.system().label(),
                Figures.spread(trials, LinkTrial.Result::during),
                Figures.spread(trials, LinkTrial.Result::before),
                trials.stream().map(LinksTable::changes).collect(Collectors.joining("; ")),
                cell.row().cutsFollower() ? Figures.spread(trials, LinkTrial.Result::outageSeconds) : NONE,
                cell.row().cutsFollower() && LinkTrial.takesLocks(cell.system()) ? keptLocks(trials) : NONE));
        return table.toString();
    }

    private static String keptLocks(List<LinkTrial.Result> trials) {
        return trials.stream().filter(LinkTrial.Result::keptLock).count() + " of " + trials.size();
    }

    private static String changes(LinkTrial.Result result) {
        return result.leaderChanges().isEmpty()
                ? "never"
                : result.leaderChanges().stream()
                        .map(after -> String.format(Locale.ROOT, "%.1f", after))
                        .collect(Collectors.joining(" and "));
    }
}
