package io.zab;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.DataOutputStream;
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
            ByteOutput scratch = new ByteOutput(KEY_BYTES);
            List<Entry<T, T>> entries = new ArrayList<>(set.size());
            long headerBytes = 0;
            for (T element : set) {
                Entry<T, T> entry = Entry.of(elements, present(element, "set"), element, scratch);
                entries.add(entry);
                headerBytes += entry.bytesWithHeader();
                if (headerBytes > 0 && headerBytes > runBytes(out)) {
                    entries.clear();
                    writeInRuns(set, out);
                    return;
                }
            }
            sort(entries, "set");
            out.writeInt(entries.size());
            for (Entry<T, T> entry : entries) {
                entry.writeKey(elements, out);
            }
        }

        private void writeInRuns(Set<T> set, DataOutput out) throws IOException {
            KeyRuns<T, T> runs = new KeyRuns<>(elements, element -> element, runBytes(out));
            for (T element : set) {
                runs.add(present(element, "set"));
            }
            new ListOf<>(elements).write(runs.merge("set"), out);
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
            ByteOutput scratch = new ByteOutput(KEY_BYTES);
            List<Entry<K, V>> entries = new ArrayList<>(map.size());
            long headerBytes = 0;
            for (Map.Entry<K, V> each : map.entrySet()) {
                Entry<K, V> entry =
                        Entry.of(keys, present(each.getKey(), "map"), present(each.getValue(), "map"), scratch);
                entries.add(entry);
                headerBytes += entry.bytesWithHeader();
                if (headerBytes > 0 && headerBytes > runBytes(out)) {
                    entries.clear();
                    writeInRuns(map, out);
                    return;
                }
            }
            sort(entries, "map");
            out.writeInt(entries.size());
            for (Entry<K, V> entry : entries) {
                entry.writeKey(keys, out);
                values.write(entry.value(), out);
            }
        }

        private void writeInRuns(Map<K, V> map, DataOutput out) throws IOException {
            KeyRuns<K, Map.Entry<K, V>> runs = new KeyRuns<>(keys, Map.Entry::getKey, runBytes(out));
            for (Map.Entry<K, V> entry : map.entrySet()) {
                runs.add(Map.entry(present(entry.getKey(), "map"), present(entry.getValue(), "map")));
            }
            List<Map.Entry<K, V>> entries = runs.merge("map");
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

    private static <T> T present(@Nullable T element, String collection) throws IOException {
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

    private static <T> int highestSince(Collection<T> values, Codec<T> codec) {
        int highest = 1;
        for (T value : values) {
            highest = Math.max(highest, codec.since(value));
        }
        return highest;
    }
}
