package io.zab.record.view;

import java.util.AbstractCollection;
import java.util.Iterator;
import java.util.Spliterator;

/** The values of a {@link MapView}, in the order of their keys. */
final class ValuesView extends AbstractCollection<Object> {
    private final MapView map;

    ValuesView(MapView map) {
        this.map = map;
    }

    @Override
    public Iterator<Object> iterator() {
        return map.cursor(map.entries()::valueOf);
    }

    @Override
    public Spliterator<Object> spliterator() {
        return map.spliteratorOf(this, Spliterator.ORDERED);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean isEmpty() {
        return map.isEmpty();
    }

    @Override
    public void clear() {
        map.clear();
    }
}
