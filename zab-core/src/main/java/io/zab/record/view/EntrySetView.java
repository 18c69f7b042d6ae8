package io.zab.record.view;

import io.zab.record.state.Key;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** The entries of a {@link MapView}. */
final class EntrySetView extends AbstractSet<Map.Entry<Object, Object>> {
    private final MapView map;

    EntrySetView(MapView map) {
        this.map = map;
    }

    @Override
    public Iterator<Map.Entry<Object, Object>> iterator() {
        int since = map.entries().beginEntries();
        return map.cursor(node ->
                new LiveEntry(since, node.key(), map.decode(node), map.entries().valueOf(node)));
    }

    @Override
    public Spliterator<Map.Entry<Object, Object>> spliterator() {
        return map.spliteratorOf(this, Spliterator.ORDERED | Spliterator.DISTINCT);
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean contains(@Nullable Object candidate) {
        return candidate instanceof Map.Entry<?, ?> entry
                && map.get(entry.getKey()) instanceof Object value
                && value.equals(entry.getValue());
    }

    @Override
    public boolean remove(@Nullable Object candidate) {
        return candidate instanceof Map.Entry<?, ?> entry && contains(entry) && map.removeKey(entry.getKey());
    }

    @Override
    public boolean isEmpty() {
        return map.isEmpty();
    }

    @Override
    public void clear() {
        map.clear();
    }

    /** Writes through to the map until its key is removed. It can still be read after the function, which has noted its read. */
    private final class LiveEntry implements Map.Entry<Object, Object> {
        private final int since;
        private final Key encoded;
        private final Object key;
        private final Object value;

        LiveEntry(int since, Key encoded, Object key, Object value) {
            this.since = since;
            this.encoded = encoded;
            this.key = key;
            this.value = value;
        }

        @Override
        public Object getKey() {
            return key;
        }

        @Override
        public Object getValue() {
            return map.entries().refresh(encoded, since, value);
        }

        @Override
        public Object setValue(Object next) {
            Object old = getValue();
            map.requireValue(next);
            map.entries().setValue(encoded, since, next);
            return old;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Map.Entry<?, ?> entry
                    && key.equals(entry.getKey())
                    && getValue().equals(entry.getValue());
        }

        @Override
        public int hashCode() {
            return key.hashCode() ^ getValue().hashCode();
        }

        @Override
        public String toString() {
            return key + "=" + getValue();
        }
    }
}
