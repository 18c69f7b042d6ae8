package io.zab.record.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A growing union of spans. Not thread-safe.
 *
 * <p><b>Invariant:</b> no span is empty, and no two overlap or touch.
 */
public final class Spans {
    private final NavigableMap<Key, Span> byLow = new TreeMap<>();

    public int size() {
        return byLow.size();
    }

    public boolean isEmpty() {
        return byLow.isEmpty();
    }

    /** Returns the spans in ascending order. */
    public List<Span> toList() {
        return byLow.isEmpty() ? List.of() : List.copyOf(byLow.values());
    }

    /** Returns the span that contains a key, or null. */
    public @Nullable Span find(Key key) {
        Map.Entry<Key, Span> below = byLow.floorEntry(key);
        return below != null && below.getValue().endsAbove(key) ? below.getValue() : null;
    }

    public boolean contains(Key key) {
        return find(key) != null;
    }

    public boolean covers(Span span) {
        return find(span.low()) instanceof Span found && found.reaches(span);
    }

    public void add(Span span) {
        if (span.isEmpty()) {
            return;
        }
        Span union = span;
        for (Span other = lastTouching(union); other != null; other = lastTouching(union)) {
            byLow.remove(other.low());
            union = new Span(
                    other.low().compareTo(union.low()) < 0 ? other.low() : union.low(),
                    other.reaches(union) ? other.high() : union.high());
        }
        byLow.put(union.low(), union);
    }

    private @Nullable Span lastTouching(Span span) {
        Map.Entry<Key, Span> last = span.high() == null ? byLow.lastEntry() : byLow.floorEntry(span.high());
        Span found = last == null ? null : last.getValue();
        return found != null && (found.high() == null || found.high().compareTo(span.low()) >= 0) ? found : null;
    }

    /** Returns the parts of a span that lie outside this union, in ascending order. None is empty. */
    public List<Span> outside(Span span) {
        return outside(span, Integer.MAX_VALUE);
    }

    /** Like {@link #outside(Span)}, but it stops early once it has more parts than the limit. */
    List<Span> outside(Span span, int limit) {
        if (byLow.isEmpty()) {
            return span.isEmpty() ? List.of() : List.of(span);
        }
        List<Span> pieces = new ArrayList<>();
        Span rest = span;
        Key first = find(span.low()) instanceof Span around ? around.low() : span.low();
        for (Span hole : byLow.tailMap(first, true).values()) {
            if (!rest.endsAbove(hole.low())) {
                break;
            } else if (rest.low().compareTo(hole.low()) < 0) {
                pieces.add(rest.until(hole.low()));
            }
            if (hole.high() == null || pieces.size() > limit) {
                return pieces;
            }
            rest = rest.from(hole.high());
        }
        if (!rest.isEmpty()) {
            pieces.add(rest);
        }
        return pieces;
    }
}
