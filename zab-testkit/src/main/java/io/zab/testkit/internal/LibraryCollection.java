package io.zab.testkit.internal;

import static io.zab.testkit.internal.PublicMethods.call;
import static io.zab.testkit.internal.PublicMethods.callNullable;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads one kind of collection that implements neither {@code Map} nor {@code Collection}.
 *
 * <p>Only the listed kinds are iterated. Any other {@code Iterable} may be infinite, block or be consumed, and an object with
 * {@code asMap()} may be a cache.
 *
 * @param supertype matches the end of a supertype's name, so that it also matches a relocated library
 */
record LibraryCollection(String supertype, Shape shape, Function<Object, List<Entry>> reader) {
    enum Shape {
        /** The order is part of the contents. */
        SEQUENCE,
        BAG,
        /** A key may occur more than once. */
        KEYED
    }

    /** An element, which has a key only in a {@link Shape#KEYED} collection. */
    record Entry(@Nullable Object key, @Nullable Object value) {
        boolean isPlain() {
            return isPlain(key) && isPlain(value);
        }

        private static boolean isPlain(@Nullable Object part) {
            return part == null
                    || part instanceof Long
                    || part instanceof Integer
                    || part instanceof String
                    || part instanceof Double
                    || part instanceof Boolean
                    || part instanceof Byte;
        }

        /** Returns a hash of a plain entry, mixed so that differences do not cancel out in a sum. */
        long checksum(int position) {
            return mix(mix(position, key), value);
        }

        private static long mix(long seed, @Nullable Object part) {
            long bits = part instanceof Long number ? number : Objects.hashCode(part);
            return new SplittableRandom(seed + bits).nextLong();
        }
    }

    private static final String LAZY =
            "vavr.Lazy|vavr.collection.(Stream|Iterator)|scala.collection.immutable.(LazyList|Stream)"
                    + "|collections.api.Lazy\\w*Iterable";

    /** The first match applies. */
    private static final List<LibraryCollection> KINDS = List.of(
            keyed("vavr.collection.(Map|Multimap)|scala.collection.Map", map -> pairs(map, "_1", "_2")),
            sequence("(vavr|scala).collection.Seq", LibraryCollection::elements),
            bag("(vavr|scala).collection.(Set|(mutable.)?PriorityQueue)", LibraryCollection::elements),
            keyed("common.collect.Multimap|collections4.MultiValuedMap", map -> mapEntries(call(map, "entries"))),
            keyed("common.collect.Table", LibraryCollection::cells),
            keyed("common.collect.RangeMap", map -> mapEntries(call(map, "asMapOfRanges"))),
            bag("common.collect.RangeSet", set -> elements(call(set, "asRanges"))),
            keyed("common.util.concurrent.AtomicLongMap", map -> mapEntries(call(map, "asMap"))),
            keyed("common.graph.(Graph|ValueGraph|Network)", LibraryCollection::edges),
            sequence("common.primitives.Immutable\\w+Array", LibraryCollection::toArray),
            keyed(
                    "collections.api.multimap.Multimap",
                    map -> pairs(call(map, "keyValuePairsView"), "getOne", "getTwo")),
            keyed(
                    "collections.api.map.(MapIterable|primitive.\\w+Map)",
                    map -> pairs(call(map, "keyValuesView"), "getOne", "getTwo")),
            sequence("collections.api.(list|stack).[\\w.]+", LibraryCollection::toArray),
            bag("collections.api.(set|bag).[\\w.]+", LibraryCollection::toArray),
            keyed("hppc.\\w+AssociativeContainer", LibraryCollection::cursors),
            sequence("hppc.\\w+(IndexedContainer|Deque)|trove.(list|stack).T\\w+", LibraryCollection::toArray),
            bag("hppc.\\w+Container|trove.set.T\\w+", LibraryCollection::toArray),
            keyed("trove.map.T\\w+", LibraryCollection::keysAndValues),
            keyed("bifurcan.IMap", map -> pairs(map, "key", "value")),
            sequence("bifurcan.IList", LibraryCollection::elements),
            bag("bifurcan.ISet", LibraryCollection::elements));

    /** These have neither {@code equals} nor a faithful way to list their elements. */
    private static final String COUNTED =
            "fastutil.PriorityQueue|agrona.collections.\\w+Map|org.json.JSON(Object|Array)";

    private static final Pattern EAGER_NAME = Pattern.compile("(?!.*(Lazy|Bit|Cache)).*(Map|Set|Bag|Vector)");

    /** These keep their elements in ordinary fields, so the rules for the application's own fields apply to the elements. */
    private static final String TRANSPARENT =
            "vavr.collection.(LinearSeq|Array|Linked\\w+)|JavaCollectionWrappers.J\\w+"
                    + "|scala.collection.immutable.(List|Queue|Vector|ArraySeq|ListMap|ListSet|Map.Map\\d|Set.Set\\d)";

    /** These often hold a node's listeners. Elsewhere, an object such as a {@code Runnable} counts as a replicated task. */
    private static final String REGISTRIES =
            "common.collect.Multimap|collections4.MultiValuedMap|vavr.collection.Traversable|scala.collection.Iterable";

    private record Traits(
            Optional<LibraryCollection> kind, boolean counted, boolean transparent, boolean registry, boolean lazy) {}

    private static final ClassValue<Traits> TRAITS = new ClassValue<>() {
        @Override
        protected Traits computeValue(Class<?> type) {
            List<String> names =
                    PublicMethods.supertypes(type).map(Class::getName).toList();
            if (matches(names, LAZY)) {
                return new Traits(Optional.empty(), false, false, false, true);
            }
            boolean looksEager = Iterable.class.isAssignableFrom(type)
                    && LibraryObjects.hasOwnHash(type)
                    && EAGER_NAME.matcher(type.getName()).matches();
            return new Traits(
                    KINDS.stream()
                            .filter(kind -> matches(names, kind.supertype()))
                            .findFirst(),
                    looksEager || matches(names, COUNTED),
                    matches(names, TRANSPARENT),
                    matches(names, REGISTRIES),
                    false);
        }
    };

    /** Returns the kind of a library's object, or null if its elements cannot be read. */
    static @Nullable LibraryCollection kindOf(Object value) {
        return TRAITS.get(value.getClass()).kind().orElse(null);
    }

    /** Returns whether it is computed on demand. Its fields then depend on earlier reads, and its {@code hashCode()} may never return. */
    static boolean isLazy(Object value) {
        return TRAITS.get(value.getClass()).lazy();
    }

    static boolean isTransparent(Object collection) {
        return TRAITS.get(collection.getClass()).transparent();
    }

    static boolean mayHoldListeners(Object collection) {
        return TRAITS.get(collection.getClass()).registry();
    }

    /** Returns the size of a collection, also of some that have no kind, or -1 if it is unknown. */
    static long sizeOf(Object value) {
        Traits traits = TRAITS.get(value.getClass());
        if (traits.kind().isEmpty() && !traits.counted()) {
            return -1;
        }
        String method = PublicMethods.has(value, "size") ? "size" : "length";
        try {
            return PublicMethods.has(value, method) ? ((Number) call(value, method)).longValue() : -1;
        } catch (RuntimeException _) {
            return -1; // For example, a range has more elements than an int can count.
        }
    }

    /** Returns the entries, without the {@link LocalCallbacks}. */
    List<Entry> read(Object collection, boolean skipsListeners) {
        return reader.apply(collection).stream()
                .filter(entry -> !LocalCallbacks.isLambdaOrFuture(entry.value()))
                .filter(entry -> !(skipsListeners && LocalCallbacks.isListener(entry.value())))
                .toList();
    }

    private static boolean matches(List<String> names, String ending) {
        return names.stream().anyMatch(Pattern.compile("\\b(" + ending + ")$").asPredicate());
    }

    private static LibraryCollection keyed(String supertype, Function<Object, List<Entry>> reader) {
        return new LibraryCollection(supertype, Shape.KEYED, reader);
    }

    private static LibraryCollection sequence(String supertype, Function<Object, List<Entry>> reader) {
        return new LibraryCollection(supertype, Shape.SEQUENCE, reader);
    }

    private static LibraryCollection bag(String supertype, Function<Object, List<Entry>> reader) {
        return new LibraryCollection(supertype, Shape.BAG, reader);
    }

    /** Converts each element at once, because some iterators reuse one object. */
    private static List<Entry> convert(Object all, Function<Object, Entry> converter) {
        List<Entry> entries = new ArrayList<>();
        // Scala's iterators have these methods, but not the JDK's interface.
        Object iterator = call(all, "iterator");
        while (iterator instanceof Iterator<?> jdk ? jdk.hasNext() : (Boolean) call(iterator, "hasNext")) {
            Object element = iterator instanceof Iterator<?> jdk ? jdk.next() : callNullable(iterator, "next");
            entries.add(element == null ? new Entry(null, null) : converter.apply(element));
        }
        return entries;
    }

    private static List<Entry> elements(Object all) {
        return convert(all, element -> new Entry(null, element));
    }

    private static List<Entry> pairs(Object all, String key, String value) {
        return convert(all, pair -> new Entry(callNullable(pair, key), callNullable(pair, value)));
    }

    private static List<Entry> mapEntries(Object all) {
        return pairs(all instanceof Map<?, ?> map ? map.entrySet() : all, "getKey", "getValue");
    }

    private static List<Entry> cells(Object table) {
        return convert(
                call(table, "cellSet"),
                cell -> new Entry(
                        Arrays.asList(call(cell, "getRowKey"), call(cell, "getColumnKey")),
                        callNullable(cell, "getValue")));
    }

    private static List<Entry> cursors(Object map) {
        return convert(map, cursor -> {
            try {
                Class<?> type = cursor.getClass();
                return new Entry(
                        type.getField("key").get(cursor), type.getField("value").get(cursor));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static List<Entry> toArray(Object all) {
        Object array = call(all, "toArray");
        return IntStream.range(0, Array.getLength(array))
                .mapToObj(i -> new Entry(null, Array.get(array, i)))
                .toList();
    }

    private static List<Entry> keysAndValues(Object map) {
        Object keys = call(map, "keys");
        Object values = call(map, "values");
        return IntStream.range(0, Array.getLength(keys))
                .mapToObj(i -> new Entry(Array.get(keys, i), Array.get(values, i)))
                .toList();
    }

    /** Lists an undirected edge from both ends, because equal graphs may store it in either direction. */
    private static List<Entry> edges(Object graph) {
        List<Entry> entries = new ArrayList<>();
        for (Object node : (Iterable<?>) call(graph, "nodes")) {
            entries.add(new Entry(node, "a node"));
            entries.addAll(convert(
                    call(graph, "successors", node), next -> new Entry(List.of(node, next), label(graph, node, next))));
        }
        return entries;
    }

    private static Object label(Object graph, Object from, Object to) {
        if (PublicMethods.has(graph, "allowsParallelEdges")) {
            return call(graph, "edgesConnecting", from, to);
        }
        return PublicMethods.has(graph, "asGraph") ? call(graph, "edgeValueOrDefault", from, to, "") : "an edge";
    }
}
