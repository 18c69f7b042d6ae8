package io.zab.record.view;

import io.zab.record.state.Key;
import io.zab.record.state.Span;
import io.zab.record.state.Tree;
import io.zab.record.state.Tree.Node;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A map of a record. It refuses null values, and iterates in the order of its keys' bytes. That may not be the order of their
 * {@code compareTo}, so only a component that is declared as sorted gets a {@link SortedMapView}.
 */
sealed class MapView extends AbstractMap<Object, Object> permits SortedMapView {
    final Entries entries;
    final Range range;
    final boolean descending;

    MapView(Entries entries, Range range, boolean descending) {
        this.entries = entries;
        this.range = range;
        this.descending = descending;
    }

    Entries entries() {
        return entries;
    }

    Range range() {
        return range;
    }

    /** Returns the bytes under which a key is present or would be added, or null if it is outside the range. */
    private @Nullable Key locate(@Nullable Object key, boolean toAdd) {
        Key own = new Key(entries.codec().encodeKey(key));
        if (!range.contains(own)) {
            return null;
        }
        return key != null && entries.codec().hasEquivalentKeys()
                ? EquivalentKeys.locate(entries, key, own, toAdd)
                : own;
    }

    Object decode(Node node) {
        return entries.codec().decodeKey(node.key().bytes());
    }

    // ---- Single keys

    @Override
    public boolean containsKey(@Nullable Object key) {
        return locate(key, false) instanceof Key encoded && entries.contains(encoded);
    }

    @Override
    public @Nullable Object get(@Nullable Object key) {
        return locate(key, false) instanceof Key encoded ? entries.get(encoded) : null;
    }

    @Override
    public @Nullable Object put(Object key, Object value) {
        Key encoded = keyToAdd(key);
        requireValue(value);
        Object old = entries.get(encoded);
        entries.put(encoded, value);
        return old;
    }

    Key keyToAdd(Object key) {
        Key encoded = locate(key, true);
        if (encoded == null) {
            throw new IllegalArgumentException("The key is outside the range of this view");
        }
        return encoded;
    }

    void requireValue(@Nullable Object value) {
        if (value == null) {
            throw new NullPointerException(
                    entries.codec().name() + " cannot have a null value. Remove the key, or store an Optional");
        }
    }

    @Override
    public @Nullable Object remove(@Nullable Object key) {
        Key encoded = locate(key, false);
        if (encoded == null) {
            return null;
        }
        Object old = entries.get(encoded);
        entries.remove(encoded);
        return old;
    }

    /** Removes a key without decoding its value. */
    boolean removeKey(@Nullable Object key) {
        return locate(key, false) instanceof Key encoded && entries.remove(encoded);
    }

    @Override
    public @Nullable Object computeIfAbsent(Object key, Function<? super Object, ? extends @Nullable Object> function) {
        Objects.requireNonNull(function);
        return super.computeIfAbsent(key, _ -> guard(() -> function.apply(key)));
    }

    @Override
    public @Nullable Object computeIfPresent(
            Object key, BiFunction<? super Object, ? super Object, ? extends @Nullable Object> function) {
        return super.computeIfPresent(key, guarded(function));
    }

    @Override
    public @Nullable Object compute(
            Object key, BiFunction<? super Object, ? super @Nullable Object, ? extends @Nullable Object> function) {
        return super.compute(key, guarded(function));
    }

    @Override
    public @Nullable Object merge(
            Object key, Object value, BiFunction<? super Object, ? super Object, ? extends @Nullable Object> function) {
        return super.merge(key, value, guarded(function));
    }

    private BiFunction<Object, Object, @Nullable Object> guarded(
            BiFunction<? super Object, ? super Object, ? extends @Nullable Object> function) {
        Objects.requireNonNull(function);
        return (first, second) -> guard(() -> function.apply(first, second));
    }

    private @Nullable Object guard(Supplier<@Nullable Object> function) {
        int before = entries.modifications();
        Object result = function.get();
        if (entries.modifications() != before) {
            throw new ConcurrentModificationException(entries.codec().name()
                    + " gained or lost a key within its own compute or merge. Change it before or after that call");
        }
        return result;
    }

    // ---- The whole range

    @Override
    public int size() {
        Span span = span();
        entries.noteSize(span);
        return span.countIn(entries.keys());
    }

    @Override
    public boolean isEmpty() {
        return outermost(span(), true, false) == null;
    }

    @Override
    public void clear() {
        entries.clear(span());
    }

    Span span() {
        return range.spanIn(entries);
    }

    /** Returns the lowest or highest entry of a range. That depends on the gap before it, and on its presence or its value. */
    @Nullable
    Node outermost(Span span, boolean lowest, boolean withValue) {
        Tree keys = entries.keys();
        int position = lowest ? span.start(keys) : span.end(keys) - 1;
        Node node = position >= 0 && position < keys.size() ? keys.at(position) : null;
        Key key = node == null ? null : node.key();
        if (key == null || !span.contains(key)) {
            entries.noteContents(span);
            return null;
        } else if (withValue) {
            entries.noteContents(lowest ? span.until(Span.after(key)) : span.from(key));
        } else if (entries.notesReads()) {
            entries.noteContents(lowest ? span.until(key) : span.from(Span.after(key)));
            entries.noteSize(Span.of(key));
        }
        return node;
    }

    <T> Iterator<T> cursor(Function<Node, T> element) {
        return new Cursor<>(entries, span(), descending, element);
    }

    <T> Spliterator<T> spliteratorOf(Collection<T> view, int characteristics) {
        return entries.notesReads()
                ? new Unsized<>(view, characteristics)
                : Spliterators.spliterator(view, characteristics);
    }

    @Override
    public Set<Map.Entry<Object, Object>> entrySet() {
        return new EntrySetView(this);
    }

    @Override
    public Collection<Object> values() {
        return new ValuesView(this);
    }

    @Override
    public Set<Object> keySet() {
        return new KeySetView(this);
    }
}
