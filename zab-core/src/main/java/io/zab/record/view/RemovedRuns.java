package io.zab.record.view;

import io.zab.record.state.Key;
import io.zab.record.state.RangeLog;
import io.zab.record.state.Span;
import io.zab.record.state.Tree;
import java.util.List;

/**
 * Turns the removals of neighbouring keys into the deletion of one range, so that a loop can remove any number of them.
 *
 * <p><b>Invariant:</b> such a range lies within one that was read, and held no other key. So the command deletes exactly those keys,
 * or loses.
 */
final class RemovedRuns {
    /** Fewer removals stay single steps, which other nodes' reservations block less often. */
    static final int LENGTH_MIN = 16;

    private RemovedRuns() {}

    /**
     * @param removed keys of {@code entries}, in ascending order
     * @param entries the map that the function began with
     */
    static void delete(List<Key> removed, Tree entries, RangeLog ranges) {
        int first = 0;
        while (first + LENGTH_MIN <= removed.size()) {
            Key low = removed.get(first);
            int end = first + 1;
            if (ranges.readAround(low) instanceof Span read) {
                var neighbours = entries.iterator(entries.countBelow(low, true), false);
                while (end < removed.size()
                        && neighbours.next().key().equals(removed.get(end))
                        && read.contains(removed.get(end))) {
                    end++;
                }
            }
            if (end - first >= LENGTH_MIN) {
                ranges.delete(new Span(low, Span.after(removed.get(end - 1))));
            }
            first = end;
        }
    }
}
