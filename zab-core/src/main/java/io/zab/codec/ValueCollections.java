package io.zab.codec;

import io.zab.Codec;
import io.zab.codec.RecordCodec.Dialect;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The codecs of the collections within a replicated record's values. Only the proposer encodes those, so a set or map needs no
 * canonical order. It keeps the order in which it iterated, and a sorted one stays sorted.
 */
final class ValueCollections {
    private static final int AS_ITERATED = 0;
    private static final int NATURAL_ORDER = 1;
    private static final int BY_COMPARATOR = 2;

    private ValueCollections() {}

    /** A codec of collections whose class depends on the dialect. */
    sealed interface Kind {
        /** Returns the value of an added component that the bytes lack. */
        Object absent();
    }

    /** A decoded collection that had a comparator. It cannot be stored, so a record's constructor must sort it again. */
    private interface LostComparator {}

    @SuppressWarnings("serial")
    private static final class UnsortedSet<T> extends LinkedHashSet<T> implements LostComparator {}

    @SuppressWarnings("serial")
    private static final class UnsortedMap<K, V> extends LinkedHashMap<K, V> implements LostComparator {}

    static boolean isSorted(Object collection) {
        return collection instanceof SortedSet
                || collection instanceof SortedMap
                || collection instanceof EnumSet
                || collection instanceof EnumMap
                || collection instanceof LostComparator;
    }

    private static <C> C trackedIn(Dialect dialect, C collection) {
        return dialect == Dialect.TRACKED_VALUE && !(collection instanceof LostComparator)
                ? ChangeTracker.track(collection)
                : collection;
    }

    private static boolean isEnum(Type type) {
        return type instanceof Class<?> plain && plain.isEnum();
    }

    /** {@code EnumSet.copyOf} refuses any other empty set, and also a wrapper. */
    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <T> Set<T> emptyEnumSet(Type type) {
        return EnumSet.noneOf((Class) type);
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <K, V> Map<K, V> emptyEnumMap(Type type) {
        return new EnumMap((Class) type);
    }

    private static int orderOf(Object collection) throws IOException {
        return switch (collection) {
            case LostComparator _ ->
                throw new IOException("a set or map in it is sorted by a comparator, which cannot be stored. Use the"
                        + " natural order or a list, or keep it in a record whose constructor sorts it again");
            case SortedSet<?> set -> orderBy(set.comparator());
            case SortedMap<?, ?> map -> orderBy(map.comparator());
            case EnumSet<?> _, EnumMap<?, ?> _ -> NATURAL_ORDER;
            default -> AS_ITERATED;
        };
    }

    private static int orderBy(@Nullable Comparator<?> comparator) {
        return comparator == null || comparator.equals(Comparator.naturalOrder()) ? NATURAL_ORDER : BY_COMPARATOR;
    }

    /** A set or map within a key, for a constructor that changes it or copies it as one of enums. */
    record ModifiableCopy<C>(Codec<C> setOrMap, Type key) implements Codec<C>, Kind {
        @Override
        public Object absent() {
            return copyOf(setOrMap instanceof CollectionCodecs.SetOf ? Set.of() : Map.of());
        }

        private Object copyOf(Object decoded) {
            if (decoded instanceof Set<?> set) {
                return set.isEmpty() && isEnum(key) ? emptyEnumSet(key) : new LinkedHashSet<>(set);
            }
            Map<?, ?> map = (Map<?, ?>) decoded;
            return map.isEmpty() && isEnum(key) ? emptyEnumMap(key) : new LinkedHashMap<>(map);
        }

        @Override
        public void write(C value, DataOutput out) throws IOException {
            setOrMap.write(value, out);
        }

        @Override
        @SuppressWarnings("unchecked")
        public C read(DataInput in) throws IOException {
            return (C) copyOf(setOrMap.read(in));
        }
    }

    record ModifiableList<T>(Codec<List<T>> list, Dialect dialect) implements Codec<List<T>>, Kind {
        @Override
        public Object absent() {
            return trackedIn(dialect, new ArrayList<>());
        }

        @Override
        public void write(List<T> value, DataOutput out) throws IOException {
            list.write(value, out);
        }

        @Override
        public List<T> read(DataInput in) throws IOException {
            return trackedIn(dialect, new ArrayList<>(list.read(in)));
        }

        @Override
        public int since(List<T> value) {
            return list.since(value);
        }
    }

    record OrderedSet<T>(Codec<T> elements, Type element, Dialect dialect) implements Codec<Set<T>>, Kind {
        @Override
        public Object absent() {
            if (dialect == Dialect.LENIENT_VALUE && isEnum(element)) {
                return emptyEnumSet(element);
            }
            return dialect.isModifiable() ? trackedIn(dialect, new LinkedHashSet<>()) : Set.of();
        }

        @Override
        public void write(Set<T> set, DataOutput out) throws IOException {
            out.writeByte(orderOf(set));
            List<T> copy = new ArrayList<>(set);
            out.writeInt(copy.size());
            for (T each : copy) {
                elements.write(CollectionCodecs.present(each, "set"), out);
            }
        }

        @Override
        public Set<T> read(DataInput in) throws IOException {
            Set<T> set = switch (in.readByte()) {
                case NATURAL_ORDER -> new TreeSet<>();
                case BY_COMPARATOR -> new UnsortedSet<>();
                default -> new LinkedHashSet<>();
            };
            for (int left = ValueCodecs.readLength(in); left > 0; left--) {
                CollectionCodecs.requireNew(set.add(elements.read(in)), "set");
            }
            if (set.isEmpty() && set instanceof SortedSet && isEnum(element)) {
                return emptyEnumSet(element);
            } else if (dialect.isModifiable()) {
                return trackedIn(dialect, set);
            }
            return set instanceof NavigableSet<T> sorted
                    ? Collections.unmodifiableNavigableSet(sorted)
                    : Collections.unmodifiableSet(set);
        }

        @Override
        public int since(Set<T> set) {
            return CollectionCodecs.highestSince(set, elements);
        }
    }

    record OrderedMap<K, V>(Codec<K> keys, Codec<V> values, Type key, Dialect dialect)
            implements Codec<Map<K, V>>, Kind {
        @Override
        public Object absent() {
            if (dialect == Dialect.LENIENT_VALUE && isEnum(key)) {
                return emptyEnumMap(key);
            }
            return dialect.isModifiable() ? trackedIn(dialect, new LinkedHashMap<>()) : Map.of();
        }

        @Override
        public void write(Map<K, V> map, DataOutput out) throws IOException {
            out.writeByte(orderOf(map));
            List<Map.Entry<K, V>> copy = new ArrayList<>();
            for (Map.Entry<K, V> entry : map.entrySet()) {
                copy.add(Map.entry(
                        CollectionCodecs.present(entry.getKey(), "map"),
                        CollectionCodecs.present(entry.getValue(), "map")));
            }
            out.writeInt(copy.size());
            for (Map.Entry<K, V> entry : copy) {
                keys.write(entry.getKey(), out);
                values.write(entry.getValue(), out);
            }
        }

        @Override
        public Map<K, V> read(DataInput in) throws IOException {
            Map<K, V> map = switch (in.readByte()) {
                case NATURAL_ORDER -> new TreeMap<>();
                case BY_COMPARATOR -> new UnsortedMap<>();
                default -> new LinkedHashMap<>();
            };
            for (int left = ValueCodecs.readLength(in); left > 0; left--) {
                CollectionCodecs.requireNew(map.put(keys.read(in), values.read(in)) == null, "map");
            }
            if (map.isEmpty() && map instanceof SortedMap && isEnum(key)) {
                return emptyEnumMap(key);
            } else if (dialect.isModifiable()) {
                return trackedIn(dialect, map);
            }
            return map instanceof NavigableMap<K, V> sorted
                    ? Collections.unmodifiableNavigableMap(sorted)
                    : Collections.unmodifiableMap(map);
        }

        @Override
        public int since(Map<K, V> map) {
            return Math.max(
                    CollectionCodecs.highestSince(map.keySet(), keys),
                    CollectionCodecs.highestSince(map.values(), values));
        }
    }
}
