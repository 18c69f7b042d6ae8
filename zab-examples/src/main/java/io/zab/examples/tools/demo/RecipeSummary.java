package io.zab.examples.tools.demo;

import io.zab.http.internal.json.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The result of the demo's lock, work items and queue.
 *
 * @param lockMoveMillis for each kill of the lock's node, the time until the next client had the lock
 * @param itemMoveMillis for each item of a killed node, the time until another node owned it
 * @param ownerships the number of validity intervals that were compared
 * @param overlaps the number of intervals that began before an earlier one of the same lock or item had ended
 * @param messagesAccepted the number of messages that the queue accepted
 * @param messagesLost the number of those that no consumer processed
 */
public record RecipeSummary(
        List<Long> lockMoveMillis,
        List<Long> itemMoveMillis,
        int ownerships,
        int overlaps,
        int messagesAccepted,
        int messagesLost) {
    /** Returns whether all checks passed. */
    public boolean good() {
        return overlaps == 0 && messagesLost == 0;
    }

    String text() {
        return "lockMoves=" + lockMoveMillis.size() + " lockMoveMillis(median/max)=" + new Millis(lockMoveMillis).text()
                + " itemMoves=" + itemMoveMillis.size() + " itemMoveMillis(median/max)="
                + new Millis(itemMoveMillis).text() + " ownerships=" + ownerships + " overlaps=" + overlaps
                + " messagesAccepted=" + messagesAccepted + " messagesLost=" + messagesLost;
    }

    Map<String, @Nullable Object> fields() {
        return Json.object(
                "lockMoves",
                lockMoveMillis.size(),
                "lockMoveMillis",
                new Millis(lockMoveMillis).json(),
                "itemMoves",
                itemMoveMillis.size(),
                "itemMoveMillis",
                new Millis(itemMoveMillis).json(),
                "ownerships",
                ownerships,
                "overlaps",
                overlaps,
                "messagesAccepted",
                messagesAccepted,
                "messagesLost",
                messagesLost);
    }
}
