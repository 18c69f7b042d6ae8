package io.zab.record.view;

import io.zab.codec.KeyPattern;
import io.zab.record.state.Tree.Node;
import io.zab.record.view.Range.Bound;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** A sorted map of a record, or a range of it in either direction. It behaves like a {@code TreeMap} that refuses null values. */
final class SortedMapView extends MapView implements NavigableMap<Object, Object> {
    SortedMapView(Entries entries, Range range, boolean descending) {
        super(entries, range, descending);
    }

    private KeyPattern patternOf(Object key) {
        return entries.codec().patternOf(key, entries.codec().encodeKey(key));
    }

    @Override
    public NavigableSet<Object> keySet() {
        return navigableKeySet();
    }

    @Override
    public NavigableSet<Object> navigableKeySet() {
        return new SortedKeySetView(this);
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
    Node end(boolean first, boolean withValue) {
        return outermost(span(), first != descending, withValue);
    }

    /** Returns the nearest entry after or before a key in this view's order. */
    private @Nullable Node nearest(Object key, boolean after, boolean inclusive, boolean withValue) {
        KeyPattern bound = patternOf(key);
        return after != descending
                ? outermost(span().from(EquivalentKeys.edge(entries, bound, !inclusive)), true, withValue)
                : outermost(span().until(EquivalentKeys.edge(entries, bound, inclusive)), false, withValue);
    }

    private @Nullable Object keyOf(@Nullable Node node) {
        return node == null ? null : decode(node);
    }

    private Map.@Nullable Entry<Object, Object> entryOf(@Nullable Node node) {
        return node == null ? null : new SimpleImmutableEntry<>(decode(node), entries.valueOf(node));
    }

    private Object existing(@Nullable Node node) {
        if (node == null) {
            throw new NoSuchElementException(entries.codec().name() + " or its view is empty");
        }
        return decode(node);
    }

    private Map.@Nullable Entry<Object, Object> poll(@Nullable Node node) {
        entries.requireWritable();
        Map.Entry<Object, Object> entry = entryOf(node);
        if (node != null) {
            entries.remove(node.key());
        }
        return entry;
    }

    @Override
    public Object firstKey() {
        return existing(end(true, false));
    }

    @Override
    public Object lastKey() {
        return existing(end(false, false));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> firstEntry() {
        return entryOf(end(true, true));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> lastEntry() {
        return entryOf(end(false, true));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> pollFirstEntry() {
        return poll(end(true, true));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> pollLastEntry() {
        return poll(end(false, true));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> lowerEntry(Object key) {
        return entryOf(nearest(key, false, false, true));
    }

    @Override
    public @Nullable Object lowerKey(Object key) {
        return keyOf(nearest(key, false, false, false));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> floorEntry(Object key) {
        return entryOf(nearest(key, false, true, true));
    }

    @Override
    public @Nullable Object floorKey(Object key) {
        return keyOf(nearest(key, false, true, false));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> ceilingEntry(Object key) {
        return entryOf(nearest(key, true, true, true));
    }

    @Override
    public @Nullable Object ceilingKey(Object key) {
        return keyOf(nearest(key, true, true, false));
    }

    @Override
    public Map.@Nullable Entry<Object, Object> higherEntry(Object key) {
        return entryOf(nearest(key, true, false, true));
    }

    @Override
    public @Nullable Object higherKey(Object key) {
        return keyOf(nearest(key, true, false, false));
    }

    // ---- Views

    /** The bounds are in this view's order. */
    private SortedMapView narrow(@Nullable Bound from, @Nullable Bound to) {
        return new SortedMapView(entries, descending ? range.narrow(to, from) : range.narrow(from, to), descending);
    }

    @Override
    public SortedMapView descendingMap() {
        return new SortedMapView(entries, range, !descending);
    }

    @Override
    public SortedMapView subMap(Object from, boolean fromInclusive, Object to, boolean toInclusive) {
        return narrow(new Bound(patternOf(from), fromInclusive), new Bound(patternOf(to), toInclusive));
    }

    @Override
    public SortedMapView headMap(Object to, boolean inclusive) {
        return narrow(null, new Bound(patternOf(to), inclusive));
    }

    @Override
    public SortedMapView tailMap(Object from, boolean inclusive) {
        return narrow(new Bound(patternOf(from), inclusive), null);
    }

    @Override
    public SortedMapView subMap(Object from, Object to) {
        return subMap(from, true, to, false);
    }

    @Override
    public SortedMapView headMap(Object to) {
        return headMap(to, false);
    }

    @Override
    public SortedMapView tailMap(Object from) {
        return tailMap(from, true);
    }
}
