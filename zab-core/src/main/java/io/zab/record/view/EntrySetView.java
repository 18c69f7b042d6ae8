package io.zab.record.view;

import io.zab.record.state.Key;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import org.jspecify.annotations.Nullable;

/** The entries of a {@link MapView}. */
final class EntrySetView extends AbstractSet<Map.Entry<Object, Object>> {
    private final MapView map;

    EntrySetView(MapView map) {
        this.map = map;
    }

    @Override
    public Iterator<Map.Entry<Object, Object>> iterator() {
        return map.cursor(node ->
                new LiveEntry(node.key(), map.decode(node), map.entries().valueOf(node)));
    }

    @Override
    public Spliterator<Map.Entry<Object, Object>> spliterator() {
        return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.DISTINCT);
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
    public void clear() {
        map.clear();
    }

    /** Writes through to the map. It can still be read after the function, whose scan has covered it. */
    private final class LiveEntry implements Map.Entry<Object, Object> {
        private final Key encoded;
        private final Object key;
        private Object value;

        LiveEntry(Key encoded, Object key, Object value) {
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
            return map.entries().refresh(encoded, value);
        }

        @Override
        public Object setValue(Object next) {
            Object old = getValue();
            if (map.entries().contains(encoded)) {
                map.requireValue(next);
                map.entries().put(encoded, next);
            }
            value = next;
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
