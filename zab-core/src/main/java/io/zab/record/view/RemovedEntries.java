package io.zab.record.view;

import io.zab.record.state.Key;
import io.zab.record.state.Span;
import io.zab.record.state.Spans;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The last values of the entries that a function may still hold after their removal. An entry does not follow its key when that is
 * added again. A time is a {@linkplain Entries#modifications count of modifications}.
 */
final class RemovedEntries {
    static final class Removal {
        private final int at;
        private @Nullable Removal earlier;

        /** Null if the entry still has the value that was stored. */
        @Nullable
        Object value;

        private Removal(int at, @Nullable Object value, @Nullable Removal earlier) {
            this.at = at;
            this.value = value;
            this.earlier = earlier;
        }
    }

    private final Map<Key, Removal> latest = new HashMap<>();
    private int iteratedAt;
    private final Spans cleared = new Spans();

    /** When each piece of {@link #cleared} was first cleared, by its lowest key. */
    private final NavigableMap<Key, Integer> clearedAt = new TreeMap<>();

    void onIterator(int now) {
        iteratedAt = now;
    }

    void onRemoved(Key key, @Nullable Object value, int now) {
        Removal earlier = latest.get(key);
        // Only an iterator that is newer than the key's last removal can have given this entry.
        if (earlier == null || earlier.at <= iteratedAt) {
            latest.put(key, new Removal(now, value, earlier));
        }
    }

    /** Reports the removal of a range's keys that the function has not used. */
    void onCleared(Span span, int now) {
        cleared.outside(span).forEach(piece -> clearedAt.put(piece.low(), now));
        cleared.add(span);
    }

    /** Returns the removal of the entry that a key had at a time, or null if the map still has that entry. */
    @Nullable
    Removal find(Key key, int then) {
        Removal first = null;
        for (Removal each = latest.get(key); each != null && each.at > then; each = each.earlier) {
            first = each;
        }
        int firstClearedAt = cleared.contains(key) ? clearedAt.floorEntry(key).getValue() : -1;
        if (firstClearedAt <= then || (first != null && first.at <= firstClearedAt)) {
            return first;
        }
        Removal byClear = new Removal(firstClearedAt, null, first == null ? latest.get(key) : first.earlier);
        if (first == null) {
            latest.put(key, byClear);
        } else {
            first.earlier = byClear;
        }
        return byClear;
    }
}
