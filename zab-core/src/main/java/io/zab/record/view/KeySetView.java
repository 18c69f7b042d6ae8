package io.zab.record.view;

import io.zab.codec.MapCodec;
import io.zab.collect.PersistentMap.Node;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/** A set of a record, or the keys of a map. It behaves like a {@code TreeSet}, and decodes no value. */
final class KeySetView extends AbstractSet<Object> implements NavigableSet<Object> {
    private final MapView map;

    KeySetView(MapView map) {
        this.map = map;
    }

    @Override
    public boolean add(Object element) {
        if (!map.entries().codec().isSet()) {
            throw new UnsupportedOperationException("A key needs a value. Call put on the map");
        }
        return map.entries().put(map.keyToAdd(element), MapCodec.PRESENT);
    }

    /** Reads only the given keys. The inherited method asks for the size, which would conflict with every other write. */
    @Override
    public boolean removeAll(Collection<?> elements) {
        boolean changed = false;
        for (Object element : elements.toArray()) {
            changed |= remove(element);
        }
        return changed;
    }

    @Override
    public void clear() {
        map.clear();
    }

    private @Nullable Object poll(@Nullable Node<Key, Cell> node) {
        map.entries().requireWritable();
        if (node == null) {
            return null;
        }
        Object element = map.decode(node);
        map.entries().remove(node.key());
        return element;
    }

    @Override
    public boolean contains(@Nullable Object element) {
        return map.containsKey(element);
    }

    @Override
    public boolean remove(@Nullable Object element) {
        return map.removeKey(element);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public Iterator<Object> iterator() {
        return map.cursor(map::decode);
    }

    @Override
    public Iterator<Object> descendingIterator() {
        return descendingSet().iterator();
    }

    @Override
    public @Nullable Comparator<Object> comparator() {
        return map.comparator();
    }

    @Override
    public Object first() {
        return map.firstKey();
    }

    @Override
    public Object last() {
        return map.lastKey();
    }

    @Override
    public @Nullable Object pollFirst() {
        return poll(map.end(true));
    }

    @Override
    public @Nullable Object pollLast() {
        return poll(map.end(false));
    }

    @Override
    public @Nullable Object lower(Object element) {
        return map.lowerKey(element);
    }

    @Override
    public @Nullable Object floor(Object element) {
        return map.floorKey(element);
    }

    @Override
    public @Nullable Object ceiling(Object element) {
        return map.ceilingKey(element);
    }

    @Override
    public @Nullable Object higher(Object element) {
        return map.higherKey(element);
    }

    @Override
    public KeySetView descendingSet() {
        return new KeySetView(map.descendingMap());
    }

    @Override
    public KeySetView subSet(Object from, boolean fromInclusive, Object to, boolean toInclusive) {
        return new KeySetView(map.subMap(from, fromInclusive, to, toInclusive));
    }

    @Override
    public KeySetView headSet(Object to, boolean inclusive) {
        return new KeySetView(map.headMap(to, inclusive));
    }

    @Override
    public KeySetView tailSet(Object from, boolean inclusive) {
        return new KeySetView(map.tailMap(from, inclusive));
    }

    @Override
    public KeySetView subSet(Object from, Object to) {
        return subSet(from, true, to, false);
    }

    @Override
    public KeySetView headSet(Object to) {
        return headSet(to, false);
    }

    @Override
    public KeySetView tailSet(Object from) {
        return tailSet(from, true);
    }
}
