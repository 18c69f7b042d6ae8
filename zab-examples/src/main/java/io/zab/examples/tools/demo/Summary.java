package io.zab.examples.tools.demo;

import io.zab.http.internal.json.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of the failover demo.
 *
 * @param writes the number of writes sent
 * @param acknowledged the number of writes acknowledged
 * @param unknown the writes with an unknown outcome
 * @param leaderKills the number of times the leader was killed
 * @param failoverMillis for each kill, the time until the next acknowledged write
 * @param restarts the result of the rolling restarts, or null if there were none
 * @param verdict the result of comparing the writes with the nodes' states
 */
public record Summary(
        long writes,
        int acknowledged,
        Unknowns unknown,
        int leaderKills,
        List<Long> failoverMillis,
        @Nullable Restarts restarts,
        Verdict verdict) {
    /** Returns whether all checks passed. */
    public boolean good() {
        return verdict.good() && unknown.good() && (restarts == null || restarts.good());
    }

    /** Formats the summary as one readable line. */
    public String text() {
        return "writes=" + writes + " acknowledged=" + acknowledged + " " + unknown.text() + " lost=" + verdict.lost()
                + " duplicated="
                + verdict.duplicated() + " invented=" + verdict.invented() + " leaderKills=" + leaderKills
                + " failoverMillis(median/max)="
                + new Millis(failoverMillis).text() + (restarts == null ? "" : restarts.text()) + " statesEqual="
                + verdict.statesEqual();
    }

    /** Formats the summary as one line of JSON. */
    public String json() {
        return Json.write(fields());
    }

    Map<String, @Nullable Object> fields() {
        return Json.object(
                "writes",
                writes,
                "acknowledged",
                acknowledged,
                "unknown",
                unknown.all().size(),
                "unknownNotKilled",
                unknown.notKilled().size(),
                "unknownByNode",
                unknown.byNode(),
                "lost",
                verdict.lost(),
                "duplicated",
                verdict.duplicated(),
                "invented",
                verdict.invented(),
                "leaderKills",
                leaderKills,
                "failoverMillis",
                new Millis(failoverMillis).json(),
                "restarts",
                restarts == null ? null : restarts.json(),
                "statesEqual",
                verdict.statesEqual());
    }
}
