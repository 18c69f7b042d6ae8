package io.zab.record.view;

import io.zab.collect.PersistentMap;
import io.zab.record.state.Key;
import org.jspecify.annotations.Nullable;

/** The bounds of a view, in ascending order. A null bound is none. */
record Range(@Nullable Bound low, @Nullable Bound high) {
    static final Range ALL = new Range(null, null);

    record Bound(Key key, boolean inclusive) {}

    boolean contains(Key key) {
        return admits(new Bound(key, true));
    }

    /** As in a {@code TreeMap}, an exclusive bound may lie on an exclusive bound of this range. */
    private boolean admits(Bound bound) {
        return (low == null || isInside(bound.key().compareTo(low.key()), low, bound))
                && (high == null || isInside(high.key().compareTo(bound.key()), high, bound));
    }

    private static boolean isInside(int distance, Bound outer, Bound inner) {
        return distance > 0 || (distance == 0 && (outer.inclusive() || !inner.inclusive()));
    }

    /** Replaces the bounds that are not null. */
    Range narrow(@Nullable Bound from, @Nullable Bound to) {
        if ((from != null && !admits(from)) || (to != null && !admits(to))) {
            throw new IllegalArgumentException("The bound is outside the range of this view");
        } else if (from != null && to != null && from.key().compareTo(to.key()) > 0) {
            throw new IllegalArgumentException("The first bound follows the second");
        }
        return new Range(from == null ? low : from, to == null ? high : to);
    }

    /** Returns the index of the first key in this range. */
    int start(PersistentMap<Key, ?> keys) {
        return low == null ? 0 : keys.countBelow(low.key(), !low.inclusive());
    }

    /** Returns the index after the last key in this range. It is below the start if equal bounds exclude a key. */
    int end(PersistentMap<Key, ?> keys) {
        return high == null ? keys.size() : keys.countBelow(high.key(), high.inclusive());
    }
}
