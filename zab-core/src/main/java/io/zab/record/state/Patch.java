package io.zab.record.state;

import java.util.List;

/**
 * The command of a replicated record: what some functions have read and written.
 *
 * @param id counts up from a random start in each process
 * @param chained whether the functions also saw the writes of the command {@code id - 1}, and of those that it saw
 * @param base the revision of the applied state that the functions began with
 * @param turnMillis how long the others wait for the proposer's next attempt or renewal, if this one loses
 * @param renews whether it only restarts its proposer's turn
 */
public record Patch(long id, boolean chained, long base, int turnMillis, List<Part> parts, boolean renews) {
    public static final Patch RENEWAL = new Patch(0, false, 0, 0, List.of(), true);

    public Patch(long id, boolean chained, long base, int turnMillis, List<Part> parts) {
        this(id, chained, base, turnMillis, parts, false);
    }
}
