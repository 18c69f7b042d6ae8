package io.zab.record.state;

import java.util.Collection;

/**
 * What a command has read and written of one map.
 *
 * @param map the position of the record's component
 * @param scanned whether the command depends on the whole map
 * @param cleared whether it empties the map, after its reads and before its writes
 * @param steps at most one for each key
 */
public record Part(int map, boolean scanned, boolean cleared, Collection<Step> steps) {
    public boolean writes() {
        if (cleared) {
            return true;
        }
        for (Step step : steps) {
            if (step.writes()) {
                return true;
            }
        }
        return false;
    }
}
