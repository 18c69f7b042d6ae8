package io.zab;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The codecs of lists, sets, maps and optional values. Sets and maps are stored in the order of their encoded keys and
 * iterate in that order after decoding, so neither depends on the JVM or on the collection that was written.
 */
final class CollectionCodecs {
    private CollectionCodecs() {}

    record ListOf<T>(Codec<T> elements) implements Codec<List<T>> {
        @Override
        public void write(List<T> list, DataOutput out) throws IOException {
            out.writeInt(list.size());
            for (T element : list) {
                elements.write(present(element, "list"), out);
            }
        }

        @Override
        public List<T> read(DataInput in) throws IOException {
            List<T> list = new ArrayList<>();
            for (int left = ValueCodecs.readLength(in); left > 0; left--) {
                list.add(elements.read(in));
            }
            return Collections.unmodifiableList(list);
        }

        @Override
        public int since(List<T> list) {
            return highestSince(list, elements);
        }
    }

    record SetOf<T>(Codec<T> elements) implements Codec<Set<T>> {
        @Override
        public void write(Set<T> set, DataOutput out) throws IOException {
            SortedMap<byte[], T> sorted = new TreeMap<>(Arrays::compareUnsigned);
            for (T element : set) {
                requireNew(sorted.put(Additions.encode(elements, present(element, "set")), element) == null, "set");
            }
            out.writeInt(sorted.size());
            for (T element : sorted.values()) {
                elements.write(element, out);
            }
        }

        @Override
        public Set<T> read(DataInput in) throws IOException {
            Set<T> set = new LinkedHashSet<>();
            for (int left = ValueCodecs.readLength(in); left > 0; left--) {
                requireNew(set.add(elements.read(in)), "set");
            }
            return Collections.unmodifiableSet(set);
        }

        @Override
        public int since(Set<T> set) {
            return highestSince(set, elements);
        }
    }

    record MapOf<K, V>(Codec<K> keys, Codec<V> values) implements Codec<Map<K, V>> {
        @Override
        public void write(Map<K, V> map, DataOutput out) throws IOException {
            SortedMap<byte[], Map.Entry<K, V>> sorted = new TreeMap<>(Arrays::compareUnsigned);
            for (Map.Entry<K, V> entry : map.entrySet()) {
                Map.Entry<K, V> copy = Map.entry(present(entry.getKey(), "map"), present(entry.getValue(), "map"));
                requireNew(sorted.put(Additions.encode(keys, copy.getKey()), copy) == null, "map");
            }
            out.writeInt(sorted.size());
            for (Map.Entry<K, V> entry : sorted.values()) {
                keys.write(entry.getKey(), out);
                values.write(entry.getValue(), out);
            }
        }

        @Override
        public Map<K, V> read(DataInput in) throws IOException {
            Map<K, V> map = new LinkedHashMap<>();
            for (int left = ValueCodecs.readLength(in); left > 0; left--) {
                requireNew(map.put(keys.read(in), values.read(in)) == null, "map");
            }
            return Collections.unmodifiableMap(map);
        }

        @Override
        public int since(Map<K, V> map) {
            return Math.max(highestSince(map.keySet(), keys), highestSince(map.values(), values));
        }
    }

    record OptionalOf<T>(Codec<T> content) implements Codec<Optional<T>> {
        @Override
        public void write(Optional<T> optional, DataOutput out) throws IOException {
            out.writeBoolean(optional.isPresent());
            if (optional.isPresent()) {
                content.write(optional.get(), out);
            }
        }

        @Override
        public Optional<T> read(DataInput in) throws IOException {
            return in.readBoolean() ? Optional.of(content.read(in)) : Optional.empty();
        }

        @Override
        public int since(Optional<T> optional) {
            return optional.map(content::since).orElse(1);
        }
    }

    private static <T> T present(@Nullable T element, String collection) throws IOException {
        if (element == null) {
            throw new IOException("a " + collection + " contains null, which cannot be encoded");
        }
        return element;
    }

    private static void requireNew(boolean isNew, String collection) throws IOException {
        if (!isNew) {
            throw new IOException("a " + collection + " has two keys with the same content");
        }
    }

    private static <T> int highestSince(Collection<T> values, Codec<T> codec) {
        return values.stream().mapToInt(codec::since).max().orElse(1);
    }
}
