package io.zab.record.view;

import io.zab.collect.PersistentMap;
import io.zab.collect.PersistentMap.Node;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.view.Range.Bound;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A map of a record, or a range of it in either direction. It behaves like a {@code TreeMap} that refuses null values. */
final class MapView extends AbstractMap<Object, Object> implements NavigableMap<Object, Object> {
    private final Entries entries;
    private final Range range;
    private final boolean descending;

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

    private Key encode(@Nullable Object key) {
        return new Key(entries.codec().encodeKey(key));
    }

    Object decode(Node<Key, Cell> node) {
        return entries.codec().decodeKey(node.key().bytes());
    }

    // ---- Single keys

    @Override
    public boolean containsKey(@Nullable Object key) {
        Key encoded = encode(key);
        return range.contains(encoded) && entries.contains(encoded);
    }

    @Override
    public @Nullable Object get(@Nullable Object key) {
        Key encoded = encode(key);
        return range.contains(encoded) ? entries.get(encoded) : null;
    }

    @Override
    public @Nullable Object put(Object key, Object value) {
        return replace(keyToAdd(key), value);
    }

    Key keyToAdd(Object key) {
        Key encoded = encode(key);
        if (!range.contains(encoded)) {
            throw new IllegalArgumentException("The key is outside the range of this view");
        }
        return encoded;
    }

    @Nullable
    Object replace(Key key, @Nullable Object value) {
        if (value == null) {
            throw new NullPointerException(
                    entries.codec().name() + " cannot have a null value. Remove the key, or store an Optional");
        }
        Object old = entries.get(key);
        entries.put(key, value);
        return old;
    }

    @Override
    public @Nullable Object remove(@Nullable Object key) {
        Key encoded = encode(key);
        if (!range.contains(encoded)) {
            return null;
        }
        Object old = entries.get(encoded);
        entries.remove(encoded);
        return old;
    }

    /** Removes a key without decoding its value. */
    boolean removeKey(@Nullable Object key) {
        Key encoded = encode(key);
        return range.contains(encoded) && entries.remove(encoded);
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
        PersistentMap<Key, Cell> keys = entries.scan();
        return Math.max(0, range.end(keys) - range.start(keys));
    }

    @Override
    public void clear() {
        if (range.equals(Range.ALL)) {
            entries.clear();
            return;
        }
        for (Iterator<Key> keys = cursor(Node::key); keys.hasNext(); keys.remove()) {
            keys.next();
        }
    }

    <T> Iterator<T> cursor(Function<Node<Key, Cell>, T> element) {
        return new Cursor<>(entries, range, descending, element);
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
    public NavigableSet<Object> keySet() {
        return navigableKeySet();
    }

    @Override
    public NavigableSet<Object> navigableKeySet() {
        return new KeySetView(this);
    }

    @Override
    public NavigableSet<Object> descendingKeySet() {
        return descendingMap().navigableKeySet();
    }

    // ---- Navigation

    @Override
    public @Nullable Comparator<Object> comparator() {
        Comparator<Object> ascending = entries.codec().comparator();
        return descending ? Collections.reverseOrder(ascending) : ascending;
    }

    /** Returns the first or last entry in this view's order. */
    @Nullable
    Node<Key, Cell> end(boolean first) {
        PersistentMap<Key, Cell> keys = entries.scan();
        return outermost(keys, range.start(keys), range.end(keys), first != descending);
    }

    /** Returns the nearest entry after or before a key in this view's order. */
    private @Nullable Node<Key, Cell> nearest(Object key, boolean after, boolean inclusive) {
        Key encoded = encode(key);
        PersistentMap<Key, Cell> keys = entries.scan();
        int start = range.start(keys);
        int end = range.end(keys);
        return after != descending
                ? outermost(keys, Math.max(start, keys.countBelow(encoded, !inclusive)), end, true)
                : outermost(keys, start, Math.min(end, keys.countBelow(encoded, inclusive)), false);
    }

    private static @Nullable Node<Key, Cell> outermost(
            PersistentMap<Key, Cell> keys, int start, int end, boolean lowest) {
        return start >= end ? null : keys.at(lowest ? start : end - 1);
    }

    private @Nullable Object keyOf(@Nullable Node<Key, Cell> node) {
        return node == null ? null : decode(node);
    }

    private Map.@Nullable Entry<Object, Object> entryOf(@Nullable Node<Key, Cell> node) {
        return node == null ? null : new SimpleImmutableEntry<>(decode(node), entries.valueOf(node));
    }

    private Object existing(@Nullable Node<Key, Cell> node) {
        if (node == null) {
            throw new NoSuchElementException(entries.codec().name() + " or its view is empty");
        }
        return decode(node);
    }

    private Map.@Nullable Entry<Object, Object> poll(@Nullable Node<Key, Cell> node) {
        entries.requireWritable();
        Map.Entry<Object, Object> entry = entryOf(node);
        if (node != null) {
            entries.remove(node.key());
        }
        return entry;
    }

    @Override
    public Object firstKey() {
        return existing(end(true));
    }

    @Override
    public Object lastKey() {
        return existing(end(false));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> firstEntry() {
        return entryOf(end(true));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> lastEntry() {
        return entryOf(end(false));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> pollFirstEntry() {
        return poll(end(true));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> pollLastEntry() {
        return poll(end(false));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> lowerEntry(Object key) {
        return entryOf(nearest(key, false, false));
    }

    @Override
    public @Nullable Object lowerKey(Object key) {
        return keyOf(nearest(key, false, false));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> floorEntry(Object key) {
        return entryOf(nearest(key, false, true));
    }

    @Override
    public @Nullable Object floorKey(Object key) {
        return keyOf(nearest(key, false, true));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> ceilingEntry(Object key) {
        return entryOf(nearest(key, true, true));
    }

    @Override
    public @Nullable Object ceilingKey(Object key) {
        return keyOf(nearest(key, true, true));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> higherEntry(Object key) {
        return entryOf(nearest(key, true, false));
    }

    @Override
    public @Nullable Object higherKey(Object key) {
        return keyOf(nearest(key, true, false));
    }

    // ---- Views

    /** The bounds are in this view's order. */
    private MapView narrow(@Nullable Bound from, @Nullable Bound to) {
        return new MapView(entries, descending ? range.narrow(to, from) : range.narrow(from, to), descending);
    }

    @Override
    public MapView descendingMap() {
        return new MapView(entries, range, !descending);
    }

    @Override
    public MapView subMap(Object from, boolean fromInclusive, Object to, boolean toInclusive) {
        return narrow(new Bound(encode(from), fromInclusive), new Bound(encode(to), toInclusive));
    }

    @Override
    public MapView headMap(Object to, boolean inclusive) {
        return narrow(null, new Bound(encode(to), inclusive));
    }

    @Override
    public MapView tailMap(Object from, boolean inclusive) {
        return narrow(new Bound(encode(from), inclusive), null);
    }

    @Override
    public MapView subMap(Object from, Object to) {
        return subMap(from, true, to, false);
    }

    @Override
    public MapView headMap(Object to) {
        return headMap(to, false);
    }

    @Override
    public MapView tailMap(Object from) {
        return tailMap(from, true);
    }
}
