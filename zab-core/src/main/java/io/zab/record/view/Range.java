package io.zab.record.view;

import io.zab.codec.KeyPattern;
import io.zab.record.state.Key;
import io.zab.record.state.Span;
import org.jspecify.annotations.Nullable;

/** The bounds of a view, in ascending order. A null bound is none. */
record Range(@Nullable Bound low, @Nullable Bound high) {
    static final Range ALL = new Range(null, null);

    record Bound(KeyPattern key, boolean inclusive) {}

    boolean contains(Key key) {
        return admits(key.bytes(), true);
    }

    /** As in a {@code TreeMap}, an exclusive bound may lie on an exclusive bound of this range. */
    private boolean admits(byte[] key, boolean inclusive) {
        return (low == null || isInside(low.key().orderOf(key), low, inclusive))
                && (high == null || isInside(-high.key().orderOf(key), high, inclusive));
    }

    private boolean admits(Bound bound) {
        return admits(bound.key().bytes(), bound.inclusive());
    }

    private static boolean isInside(int distance, Bound outer, boolean inclusive) {
        return distance > 0 || (distance == 0 && (outer.inclusive() || !inclusive));
    }

    /** Replaces the bounds that are not null. */
    Range narrow(@Nullable Bound from, @Nullable Bound to) {
        if ((from != null && !admits(from)) || (to != null && !admits(to))) {
            throw new IllegalArgumentException("The bound is outside the range of this view");
        } else if (from != null && to != null && to.key().orderOf(from.key().bytes()) > 0) {
            throw new IllegalArgumentException("The first bound follows the second");
        }
        return new Range(from == null ? low : from, to == null ? high : to);
    }

    /** Returns the bytes that bound the present keys of this range. */
    Span spanIn(Entries entries) {
        if (low == null && high == null) {
            return Span.ALL;
        }
        return new Span(
                low == null ? Span.ALL.low() : EquivalentKeys.edge(entries, low.key(), !low.inclusive()),
                high == null ? null : EquivalentKeys.edge(entries, high.key(), high.inclusive()));
    }

    /** Returns bytes that bound every key that this range can have. */
    Span outerSpan() {
        return new Span(
                low == null ? Span.ALL.low() : EquivalentKeys.around(low.key()).low(),
                high == null ? null : EquivalentKeys.around(high.key()).high());
    }
}
