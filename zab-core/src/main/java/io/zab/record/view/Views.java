package io.zab.record.view;

import io.zab.codec.RecordSchema;
import io.zab.record.state.Key;
import io.zab.record.state.RecordState;
import io.zab.record.state.Span;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** Creates the read-only instances of a record. */
public final class Views {
    /**
     * One map of a record, or a range of it.
     *
     * @param bounds they enclose every key of the range, and may enclose a few more
     */
    public record Selection(int map, Span bounds, Predicate<Key> range) {}

    private Views() {}

    /** Returns an instance that never changes, and that any thread may keep. */
    public static <S> S of(RecordSchema<S> schema, RecordState state, ReadObserver observer) {
        return schema.create(freeze(schema, state, observer));
    }

    /** @throws IllegalArgumentException if the record's constructor replaces a map or writes to one */
    public static void requireKept(RecordSchema<?> schema) {
        try {
            schema.requireKept(freeze(schema, RecordState.EMPTY, ReadObserver.NONE));
        } catch (UnsupportedOperationException e) {
            throw new IllegalArgumentException(
                    "A replicated record's constructor runs for each read and update, so it must change no map. "
                            + e.getMessage(),
                    e);
        }
    }

    /** @throws IllegalArgumentException if the function returns anything but a component or a range of one */
    public static <S> Selection select(RecordSchema<S> schema, Function<? super S, ? extends Map<?, ?>> selector) {
        if (selector.apply(of(schema, RecordState.EMPTY, ReadObserver.NONE)) instanceof MapView view
                && view.entries() instanceof Frozen frozen) {
            return new Selection(frozen.map(), view.range().outerSpan(), view.range()::contains);
        }
        throw new IllegalArgumentException("The function of watch must return one of the record's maps, or a subMap,"
                + " headMap or tailMap of one. Filter or convert the entries in the listener");
    }

    private static Object[] freeze(RecordSchema<?> schema, RecordState state, ReadObserver observer) {
        Object[] components = new Object[schema.maps().size()];
        for (int map = 0; map < components.length; map++) {
            components[map] = componentOf(
                    new Frozen(map, schema.maps().get(map), state.table(map).entries(), observer));
        }
        return components;
    }

    static Object componentOf(Entries entries) {
        MapView view = entries.codec().isSorted()
                ? new SortedMapView(entries, Range.ALL, false)
                : new MapView(entries, Range.ALL, false);
        return entries.codec().isSet() ? view.keySet() : view;
    }
}
