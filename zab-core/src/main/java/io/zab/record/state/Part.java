package io.zab.record.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * What a command has read and written of one map.
 *
 * @param map the position of the record's component
 * @param scanned whether the command depends on the whole map
 * @param ranges those that it has read; none if it has scanned
 * @param deletions the ranges that it empties, after its reads and before its steps' writes. They do not overlap
 * @param steps at most one for each key
 */
public record Part(int map, boolean scanned, List<RangeRead> ranges, List<Span> deletions, Collection<Step> steps) {
    /** Returns a part without ranges. */
    public static Part ofKeys(int map, Collection<Step> steps) {
        return new Part(map, false, List.of(), List.of(), steps);
    }

    public boolean writes() {
        if (!deletions.isEmpty()) {
            return true;
        }
        for (Step step : steps) {
            if (step.writes()) {
                return true;
            }
        }
        return false;
    }

    /** Returns a map with this part's writes, whose entries get this revision. */
    public Tree applyTo(Tree entries, long revision) {
        Tree written = entries;
        for (Span span : deletions) {
            written = span.removeFrom(written);
        }
        List<Step> puts = new ArrayList<>(steps.size());
        for (Step step : steps) {
            if (step.writes() && step.value() != null) {
                puts.add(step);
            } else if (step.writes()) {
                written = written.remove(step.key());
            }
        }
        return written.putAll(puts.toArray(new Step[0]), revision);
    }
}
