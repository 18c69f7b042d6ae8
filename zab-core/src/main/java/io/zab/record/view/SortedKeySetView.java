package io.zab.record.view;

import io.zab.record.state.Tree.Node;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** A sorted set of a record, or the keys of a sorted map. It behaves like a {@code TreeSet}. */
final class SortedKeySetView extends KeySetView implements NavigableSet<Object> {
    private final SortedMapView map;

    SortedKeySetView(SortedMapView map) {
        super(map);
        this.map = map;
    }

    @Override
    public Spliterator<Object> spliterator() {
        return map.entries().notesReads()
                ? new Unsized<>(this, Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.SORTED)
                : NavigableSet.super.spliterator();
    }

    private @Nullable Object poll(@Nullable Node node) {
        map.entries().requireWritable();
        if (node == null) {
            return null;
        }
        Object element = map.decode(node);
        map.entries().remove(node.key());
        return element;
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
        return poll(map.end(true, true));
    }

    @Override
    public @Nullable Object pollLast() {
        return poll(map.end(false, true));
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
    public SortedKeySetView descendingSet() {
        return new SortedKeySetView(map.descendingMap());
    }

    @Override
    public SortedKeySetView subSet(Object from, boolean fromInclusive, Object to, boolean toInclusive) {
        return new SortedKeySetView(map.subMap(from, fromInclusive, to, toInclusive));
    }

    @Override
    public SortedKeySetView headSet(Object to, boolean inclusive) {
        return new SortedKeySetView(map.headMap(to, inclusive));
    }

    @Override
    public SortedKeySetView tailSet(Object from, boolean inclusive) {
        return new SortedKeySetView(map.tailMap(from, inclusive));
    }

    @Override
    public SortedKeySetView subSet(Object from, Object to) {
        return subSet(from, true, to, false);
    }

    @Override
    public SortedKeySetView headSet(Object to) {
        return headSet(to, false);
    }

    @Override
    public SortedKeySetView tailSet(Object from) {
        return tailSet(from, true);
    }
}
