package io.zab.examples.tools.demo;

import io.zab.http.internal.json.Json;
import io.zab.testkit.history.HistoryReport;
import io.zab.testkit.history.Verdict;
import java.util.List;

/**
 * The result of the linearizability demo.
 *
 * @param report the linearizability checker's report
 * @param unknown the writes with an unknown outcome
 * @param pauses the result of each leader pause
 * @param killMillis for each killed leader, the time from the kill to the next acknowledged write
 * @param staleReads the number of reads that returned an older version than a client had already seen
 */
public record HistorySummary(
        HistoryReport report, Unknowns unknown, List<Pause> pauses, List<Long> killMillis, int staleReads) {
    /**
     * The result of one leader pause.
     *
     * @param node the paused node
     * @param downtimeMillis the time from SIGSTOP to the next acknowledged write
     * @param asked the number of requests sent to the node while it was paused
     * @param staleReads the number of stale reads in the whole history so far
     * @param verdict the verdict for this round's keys
     */
    public record Pause(int node, long downtimeMillis, int asked, int staleReads, Verdict verdict) {}

    /** Returns whether all checks passed. An undecided verdict is a failure. */
    public boolean good() {
        return report.verdict() == Verdict.LINEARIZABLE && unknown.good() && staleReads == 0;
    }

    /** Formats the summary as one readable line. */
    public String text() {
        return "operations=" + report.operations() + " " + unknown.text() + " pauses=" + pauses.size()
                + " downtimeMillis(median/max)=" + downtimes().text() + " leaderKills=" + killMillis.size()
                + " failoverMillis(median/max)=" + new Millis(killMillis).text() + " staleReads=" + staleReads
                + " undecidedKeys="
                + report.count(Verdict.UNDECIDED) + " verdict=" + report.verdict();
    }

    /** Formats the summary as one line of JSON. */
    public String json() {
        return Json.write(Json.object(
                "operations",
                report.operations(),
                "unknown",
                unknown.all().size(),
                "unknownNotKilled",
                unknown.notKilled().size(),
                "unknownByNode",
                unknown.byNode(),
                "pauses",
                pauses.size(),
                "downtimeMillis",
                downtimes().json(),
                "leaderKills",
                killMillis.size(),
                "failoverMillis",
                new Millis(killMillis).json(),
                "staleReads",
                staleReads,
                "keys",
                report.keys().size(),
                "undecidedKeys",
                report.count(Verdict.UNDECIDED),
                "verdict",
                report.verdict().toString()));
    }

    private Millis downtimes() {
        return new Millis(pauses.stream().map(Pause::downtimeMillis).toList());
    }
}
