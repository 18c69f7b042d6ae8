package io.zab.record.view;

import io.zab.codec.MapCodec;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** A set of a record, or the keys of a map. It decodes no value. */
sealed class KeySetView extends AbstractSet<Object> permits SortedKeySetView {
    private final MapView map;

    KeySetView(MapView map) {
        this.map = map;
    }

    Entries entries() {
        return map.entries();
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
    public boolean isEmpty() {
        return map.isEmpty();
    }

    @Override
    public void clear() {
        map.clear();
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
    public Spliterator<Object> spliterator() {
        return map.spliteratorOf(this, Spliterator.ORDERED | Spliterator.DISTINCT);
    }
}
