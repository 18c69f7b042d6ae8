package io.zab.examples.tools.demo;

import io.zab.http.internal.json.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of the rolling restarts. A pause is the longest gap between acknowledged writes.
 *
 * @param leaderPauseMillis the pause during each shutdown of a leader
 * @param otherPauseMillis the pause during each shutdown of a follower
 * @param startPauseMillis the pause during each start, which includes up to 100 ms because the writers are throttled
 * @param failed the number of writes that were neither acknowledged nor retried on another node
 * @param sentElsewhere the number of writes that a closing node rejected and that were retried on another node
 */
public record Restarts(
        List<Long> leaderPauseMillis,
        List<Long> otherPauseMillis,
        List<Long> startPauseMillis,
        int failed,
        long sentElsewhere) {
    /** Returns whether no write failed. */
    public boolean good() {
        return failed == 0;
    }

    String text() {
        return " restarts=" + (leaderPauseMillis.size() + otherPauseMillis.size())
                + " leaderPauseMillis(median/max)=" + new Millis(leaderPauseMillis).text()
                + " otherPauseMillis(median/max)=" + new Millis(otherPauseMillis).text()
                + " startPauseMillis(median/max)=" + new Millis(startPauseMillis).text() + " failed=" + failed
                + " sentElsewhere=" + sentElsewhere;
    }

    Map<String, @Nullable Object> json() {
        return Json.object(
                "count",
                leaderPauseMillis.size() + otherPauseMillis.size(),
                "leaderPauseMillis",
                new Millis(leaderPauseMillis).json(),
                "otherPauseMillis",
                new Millis(otherPauseMillis).json(),
                "startPauseMillis",
                new Millis(startPauseMillis).json(),
                "failed",
                failed,
                "sentElsewhere",
                sentElsewhere);
    }
}
