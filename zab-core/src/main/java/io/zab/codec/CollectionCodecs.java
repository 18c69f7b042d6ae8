package io.zab.codec;

import io.zab.Codec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The codecs of lists, sets, maps and optional values. Sets and maps are stored in the order of their encoded keys and
 * iterate in that order after decoding, so neither depends on the JVM or on the collection that was written.
 */
final class CollectionCodecs {
    /** A size comes from untrusted bytes, so a larger collection grows only as its elements arrive. */
    private static final int FIRST_CAPACITY = 1024;

    private static final int KEY_BYTES = 64;

    private CollectionCodecs() {}

    record ListOf<T>(Codec<T> elements) implements Codec<List<T>> {
        @Override
        public void write(List<T> list, DataOutput out) throws IOException {
            int size = list.size();
            out.writeInt(size);
            int written = 0;
            for (T element : list) {
                if (written >= size) {
                    throw wrongSize(list, size, "more");
                }
                elements.write(present(element, "list"), out);
                written++;
            }
            if (written != size) {
                throw wrongSize(list, size, String.valueOf(written));
            }
        }

        /** Such bytes would never load. Sets and maps store the number that they gave, so their size may be an estimate. */
        private static IOException wrongSize(List<?> list, int size, String given) {
            return new IOException("a list of size " + size + " gave " + given + " elements ("
                    + list.getClass().getName()
                    + "). It must not change while it is written, and must be iterable repeatedly. Write a copy");
        }

        @Override
        public List<T> read(DataInput in) throws IOException {
            int size = ValueCodecs.readLength(in);
            List<T> list = new ArrayList<>(Math.min(size, FIRST_CAPACITY));
            for (int left = size; left > 0; left--) {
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
            int size = set.size();
            EncodedKeys<T, T> encoded = new EncodedKeys<>(elements, size, out);
            Iterator<T> rest = set.iterator();
            while (rest.hasNext() && !encoded.needsRuns()) {
                T element = present(rest.next(), "set");
                encoded.add(element, element);
            }
            if (encoded.needsRuns()) {
                KeyRuns<T, T> runs = new KeyRuns<>(elements, element -> element, runBytes(out));
                for (Map.Entry<T, T> entry : encoded.drain()) {
                    runs.add(entry.getKey());
                }
                while (rest.hasNext()) {
                    runs.add(present(rest.next(), "set"));
                }
                reportIfExhausted(set, size, out);
                new ListOf<>(elements).write(runs.merge("set"), out);
                return;
            }
            List<Entry<T, T>> entries = encoded.entries;
            if (!entries.isEmpty()) {
                reportIfExhausted(set, size, out);
            }
            sort(entries, "set");
            out.writeInt(entries.size());
            for (Entry<T, T> entry : entries) {
                entry.writeKey(elements, out);
            }
        }

        @Override
        public Set<T> read(DataInput in) throws IOException {
            int size = ValueCodecs.readLength(in);
            Set<T> set = new LinkedHashSet<>(tableCapacity(size));
            for (int left = size; left > 0; left--) {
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
            int size = map.size();
            EncodedKeys<K, V> encoded = new EncodedKeys<>(keys, size, out);
            Iterator<Map.Entry<K, V>> rest = map.entrySet().iterator();
            while (rest.hasNext() && !encoded.needsRuns()) {
                Map.Entry<K, V> each = rest.next();
                encoded.add(present(each.getKey(), "map"), present(each.getValue(), "map"));
            }
            if (encoded.needsRuns()) {
                KeyRuns<K, Map.Entry<K, V>> runs = new KeyRuns<>(keys, Map.Entry::getKey, runBytes(out));
                for (Map.Entry<K, V> entry : encoded.drain()) {
                    runs.add(entry);
                }
                while (rest.hasNext()) {
                    Map.Entry<K, V> each = rest.next();
                    runs.add(Map.entry(present(each.getKey(), "map"), present(each.getValue(), "map")));
                }
                reportIfExhausted(map, size, out);
                writeSorted(runs.merge("map"), out);
                return;
            }
            List<Entry<K, V>> entries = encoded.entries;
            if (!entries.isEmpty()) {
                reportIfExhausted(map, size, out);
            }
            sort(entries, "map");
            out.writeInt(entries.size());
            for (Entry<K, V> entry : entries) {
                entry.writeKey(keys, out);
                values.write(entry.value(), out);
            }
        }

        private void writeSorted(List<Map.Entry<K, V>> entries, DataOutput out) throws IOException {
            out.writeInt(entries.size());
            for (Map.Entry<K, V> entry : entries) {
                keys.write(entry.getKey(), out);
                values.write(entry.getValue(), out);
            }
        }

        @Override
        public Map<K, V> read(DataInput in) throws IOException {
            int size = ValueCodecs.readLength(in);
            Map<K, V> map = new LinkedHashMap<>(tableCapacity(size));
            for (int left = size; left > 0; left--) {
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

    /**
     * An entry of a set or map, with the bytes by which it is sorted.
     *
     * @param records the number of records in the key, which {@link Additions} must count
     */
    @SuppressWarnings("ArrayRecordComponent") // Entries are never compared with equals.
    private record Entry<K, V>(byte[] encodedKey, int records, K key, V value) {
        static <K, V> Entry<K, V> of(Codec<K> keys, K key, V value, ByteOutput scratch) throws IOException {
            Additions.Collected additions = new Additions.Collected();
            byte[] encoded = additions.encode(keys, key, scratch);
            return new Entry<>(encoded, additions.records(), key, value);
        }

        /** Returns the heap that the encoded key takes if it has a header, and otherwise 0. */
        long bytesWithHeader() {
            return Additions.hasHeader(encodedKey) ? encodedKey.length + (long) KeyRuns.KEY_OVERHEAD_BYTES : 0;
        }

        void writeKey(Codec<K> keys, DataOutput out) throws IOException {
            // A key's additions belong in the header of the whole value, and another output may have another byte
            // order.
            if (Additions.hasHeader(encodedKey) || !(out instanceof ByteOutput || out instanceof DataOutputStream)) {
                keys.write(key, out);
                return;
            }
            out.write(encodedKey);
            if (out instanceof ByteOutput bytes && bytes.additions != null) {
                bytes.additions.countRecords(records);
            }
        }
    }

    /** Collects the entries of one set or map for sorting, within the limits of the output. */
    private static final class EncodedKeys<K, V> {
        final List<Entry<K, V>> entries;
        private final Codec<K> keys;
        private final DataOutput out;
        private final ByteOutput scratch;
        private long keyBytes;
        private long headerBytes;

        EncodedKeys(Codec<K> keys, int size, DataOutput out) {
            this.keys = keys;
            this.out = out;
            this.scratch = ByteOutput.forPartOf(out, KEY_BYTES);
            this.entries = new ArrayList<>(Math.min(size, scratch.bytesMax));
        }

        void add(K key, V value) throws IOException {
            Entry<K, V> entry = Entry.of(keys, key, value, scratch);
            entries.add(entry);
            long withHeader = entry.bytesWithHeader();
            headerBytes += withHeader;
            keyBytes += entry.encodedKey().length - (withHeader > 0 ? Additions.HEADER_START_BYTES : 0);
            scratch.requireRoom(keyBytes);
        }

        boolean needsRuns() {
            return headerBytes > 0 && headerBytes > runBytes(out);
        }

        /** Returns the entries, and frees their encoded keys. */
        List<Map.Entry<K, V>> drain() {
            List<Map.Entry<K, V>> plain = entries.stream()
                    .map(entry -> Map.entry(entry.key(), entry.value()))
                    .toList();
            entries.clear();
            return plain;
        }
    }

    /** Tells a writer that may need further passes if a set or map that has just given entries would give none again. */
    private static void reportIfExhausted(Object setOrMap, int sizeBefore, DataOutput out) {
        if (out instanceof ByteOutput bytes
                && bytes.additions instanceof StreamedValue<?> streamed
                && isExhausted(setOrMap, sizeBefore)) {
            streamed.onExhausted(setOrMap.getClass());
        }
    }

    /** A live collection that has been emptied meanwhile has another size. */
    private static boolean isExhausted(Object setOrMap, int sizeBefore) {
        try {
            return setOrMap instanceof Map<?, ?> map
                    ? !map.entrySet().iterator().hasNext() && map.size() == sizeBefore
                    : !((Set<?>) setOrMap).iterator().hasNext() && ((Set<?>) setOrMap).size() == sizeBefore;
        } catch (RuntimeException _) {
            return true;
        }
    }

    private static <K, V> void sort(List<Entry<K, V>> entries, String collection) throws IOException {
        entries.sort((a, b) -> Arrays.compareUnsigned(a.encodedKey(), b.encodedKey()));
        for (int i = 1; i < entries.size(); i++) {
            requireNew(
                    !Arrays.equals(
                            entries.get(i - 1).encodedKey(), entries.get(i).encodedKey()),
                    collection);
        }
    }

    /** Keys with headers are sorted in {@link KeyRuns} if they take more heap than this. */
    private static int runBytes(DataOutput out) {
        return out instanceof ByteOutput bytes && bytes.additions instanceof StreamedValue<?> streamed
                ? streamed.limit()
                : Integer.MAX_VALUE;
    }

    private static int tableCapacity(int size) {
        return Math.min(size, FIRST_CAPACITY) * 4 / 3 + 1;
    }

    static <T> T present(@Nullable T element, String collection) throws IOException {
        if (element == null) {
            throw new IOException("a " + collection + " contains null, which cannot be encoded");
        }
        return element;
    }

    static void requireNew(boolean isNew, String collection) throws IOException {
        if (!isNew) {
            throw new IOException("a " + collection + " has two keys with the same content");
        }
    }

    static <T> int highestSince(Collection<T> values, Codec<T> codec) {
        int highest = 1;
        for (T value : values) {
            highest = Math.max(highest, codec.since(value));
        }
        return highest;
    }
}
