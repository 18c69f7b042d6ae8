package io.zab.testkit;

import com.carrotsearch.hppc.LongHashSet;
import com.carrotsearch.hppc.ObjectArrayList;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.base.Suppliers;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.MinMaxPriorityQueue;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Range;
import com.google.common.collect.TreeRangeMap;
import com.google.common.collect.TreeRangeSet;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.NetworkBuilder;
import com.google.common.graph.ValueGraphBuilder;
import com.google.common.primitives.ImmutableLongArray;
import com.google.common.util.concurrent.AtomicLongMap;
import com.google.protobuf.ByteString;
import com.google.protobuf.Int64Value;
import gnu.trove.list.array.TLongArrayList;
import gnu.trove.map.hash.TLongObjectHashMap;
import gnu.trove.set.hash.TLongHashSet;
import io.vavr.collection.Array;
import io.vavr.collection.HashSet;
import io.vavr.collection.Iterator;
import io.vavr.collection.LinkedHashSet;
import io.vavr.collection.PriorityQueue;
import io.vavr.collection.Queue;
import io.vavr.collection.Stream;
import io.vavr.collection.TreeSet;
import io.vavr.collection.Vector;
import io.vavr.concurrent.Promise;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import it.unimi.dsi.fastutil.longs.LongHeapPriorityQueue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.commons.collections4.multimap.HashSetValuedHashMap;
import org.eclipse.collections.impl.bag.mutable.primitive.LongHashBag;
import org.eclipse.collections.impl.list.mutable.primitive.LongArrayList;
import org.eclipse.collections.impl.list.primitive.IntInterval;
import org.eclipse.collections.impl.map.mutable.primitive.LongLongHashMap;
import org.eclipse.collections.impl.map.mutable.primitive.LongObjectHashMap;
import org.eclipse.collections.impl.map.mutable.primitive.ObjectLongHashMap;
import org.eclipse.collections.impl.multimap.list.FastListMultimap;
import org.eclipse.collections.impl.stack.mutable.ArrayStack;
import org.eclipse.collections.impl.utility.LazyIterate;
import scala.jdk.javaapi.CollectionConverters;

/** The objects of other libraries that can be the index of {@link IndexedSeats}. */
final class CollectionKinds {
    private CollectionKinds() {}

    record Kind(String name, Function<List<Long>, Object> indexer) {
        @Override
        public String toString() {
            return name;
        }
    }

    /** It has an identity hash code. */
    static final class Seat {
        final long number;
        final List<Seat> neighbours = new ArrayList<>();

        Seat(long number) {
            this.number = number;
        }
    }

    /** Its {@code equals} uses one mutable field, and ignores the other. */
    static final class Ticket {
        long number;
        String label;

        Ticket(long number, String label) {
            this.number = number;
            this.label = label;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Ticket ticket && ticket.number == number;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(number);
        }
    }

    static <T> Kind filled(String name, Supplier<T> empty, BiConsumer<T, Long> add) {
        return new Kind(name, all -> {
            T index = empty.get();
            all.forEach(seat -> add.accept(index, seat));
            return index;
        });
    }

    /** Returns a library's value with a cache that is not transient. */
    private static PropertyName lazyName(long seat, boolean cached) {
        var name = new PropertyName("seat" + seat);
        if (cached) {
            name.simpleAsEncoded(null);
        }
        return name;
    }

    private static List<Seat> seats(List<Long> all) {
        return all.stream().map(Seat::new).toList();
    }

    static List<Kind> unordered() {
        return List.of(
                new Kind("Vavr map", all -> Vector.ofAll(all).toMap(n -> n, Seat::new)),
                new Kind("Vavr sorted map", all -> Vector.ofAll(all).toSortedMap(n -> n, Seat::new)),
                new Kind("Vavr linked set", LinkedHashSet::ofAll),
                new Kind("Vavr set", all -> HashSet.ofAll(seats(all))),
                new Kind("Vavr sorted set", all -> TreeSet.ofAll(all)),
                new Kind("Vavr priority queue", all -> PriorityQueue.ofAll(all)),
                new Kind("Vavr map of sets", all -> HashSet.ofAll(all).groupBy(n -> n % 2)),
                new Kind(
                        "Vavr multimap",
                        all -> Vector.ofAll(all)
                                .foldLeft(
                                        io.vavr.collection.HashMultimap.withSet()
                                                .empty(),
                                        (map, n) -> map.put(n % 2, n))),
                new Kind("Vavr map with opaque keys", all -> Vector.ofAll(all).toMap(_ -> new Object(), n -> n)),
                new Kind(
                        "Vavr map of protobuf",
                        all -> Vector.ofAll(all).toMap(n -> ByteString.copyFromUtf8("seat" + n), Int64Value::of)),
                new Kind(
                        "Vavr set with lazy fields",
                        all -> HashSet.ofAll(all).map(n -> lazyName(n, all.indexOf(n) == 0))),
                filled("Guava set multimap", HashMultimap::create, (map, n) -> map.put(n % 2, new Seat(n))),
                filled("Guava list multimap", ArrayListMultimap::create, (map, n) -> map.put(n % 2, n)),
                filled("Guava linked multimap", LinkedHashMultimap::create, (map, n) -> map.put(n, null)),
                new Kind("Guava immutable multimap", all -> Multimaps.index(all, n -> n % 2)),
                filled("Guava table", HashBasedTable::create, (table, n) -> table.put(n % 2, n, "sold")),
                filled("Guava range set", TreeRangeSet::<Long>create, (set, n) -> set.add(Range.singleton(n))),
                filled(
                        "Guava range map",
                        TreeRangeMap::<Long, Seat>create,
                        (map, n) -> map.put(Range.singleton(n), new Seat(n))),
                new Kind("Guava multiset", all -> HashMultiset.create(all)),
                new Kind("Guava priority queue", all -> MinMaxPriorityQueue.create(all)),
                filled("Guava counters", AtomicLongMap::create, (map, n) -> map.addAndGet("sum", n)),
                filled(
                        "Guava graph",
                        () -> GraphBuilder.undirected().build(),
                        (graph, n) -> graph.putEdge(0L, new Seat(n))),
                filled(
                        "Guava value graph",
                        () -> ValueGraphBuilder.directed().build(),
                        (graph, n) -> graph.putEdgeValue(new Seat(0), 0L, n)),
                filled(
                        "Guava network",
                        () -> NetworkBuilder.directed()
                                .allowsParallelEdges(true)
                                .build(),
                        (graph, n) -> graph.addEdge(0, 1, n)),
                filled("Eclipse map to objects", LongObjectHashMap<Seat>::new, (map, n) -> map.put(n, new Seat(n))),
                filled(
                        "Eclipse map with equal values",
                        LongObjectHashMap<Seat>::new,
                        (map, n) -> map.put(n, new Seat(0))),
                filled(
                        "Eclipse map with lazy fields",
                        LongObjectHashMap<PropertyName>::new,
                        (map, n) -> map.put(n, lazyName(n, map.isEmpty()))),
                filled("Eclipse map from objects", ObjectLongHashMap<Seat>::new, (map, n) -> map.put(new Seat(n), 1)),
                filled("Eclipse primitive map", LongLongHashMap::new, (map, n) -> map.put(n, n)),
                filled(
                        "large Eclipse map",
                        LongLongHashMap::new,
                        (map, n) -> Vector.range(0, 50).forEach(i -> map.put(n * 64 + i, i))),
                filled("Eclipse primitive bag", LongHashBag::new, (bag, n) -> bag.addOccurrences(1, n.intValue())),
                filled("Eclipse multimap", FastListMultimap<Long, Seat>::new, (map, n) -> map.put(n, new Seat(n))),
                filled("Commons multimap", HashSetValuedHashMap<Long, Long>::new, (map, n) -> map.put(n % 2, n)),
                filled(
                        "HPPC map",
                        com.carrotsearch.hppc.LongObjectHashMap<Seat>::new,
                        (map, n) -> map.put(n, new Seat(n))),
                filled("HPPC set", LongHashSet::new, (set, n) -> set.add(n)),
                filled("Trove map", TLongObjectHashMap<Seat>::new, (map, n) -> map.put(n, new Seat(n))),
                filled("Trove set", TLongHashSet::new, (set, n) -> set.add(n)),
                filled(
                        "fastutil map",
                        Long2ObjectOpenHashMap<Seat>::new,
                        (map, n) -> map.put(n.longValue(), new Seat(n))),
                filled(
                        "Scala map",
                        scala.collection.mutable.HashMap<Long, Seat>::new,
                        (map, n) -> map.put(n, new Seat(n))),
                new Kind(
                        "Scala set",
                        all -> CollectionConverters.asScala(seats(all)).toSet()),
                filled(
                        "Bifurcan map",
                        io.lacuna.bifurcan.LinearMap<Long, Seat>::new,
                        (map, n) -> map.put(n, new Seat(n))),
                new Kind("Bifurcan set", all -> io.lacuna.bifurcan.Set.from(seats(all))),
                filled(
                        "Jackson object",
                        JsonNodeFactory.instance::objectNode,
                        (node, n) -> node.put("seat" + n, true)));
    }

    static List<Kind> sequences() {
        return List.of(
                new Kind("Vavr list", all -> io.vavr.collection.List.ofAll(all).map(n -> new Ticket(0, "seat" + n))),
                new Kind("Vavr vector", all -> Vector.ofAll(seats(all))),
                new Kind("large Vavr vector", all -> Vector.range(0L, 200L).appendAll(all)),
                new Kind("Vavr queue", Queue::ofAll),
                new Kind("Vavr array", Array::ofAll),
                new Kind("Guava array", ImmutableLongArray::copyOf),
                filled("Eclipse primitive list", LongArrayList::new, (list, n) -> list.add(n)),
                new Kind("Eclipse stack", all -> ArrayStack.newStack(seats(all))),
                filled("HPPC list", ObjectArrayList<Seat>::new, (list, n) -> list.add(new Seat(n))),
                filled("Trove list", TLongArrayList::new, (list, n) -> list.add(n)),
                new Kind(
                        "Scala vector",
                        all -> CollectionConverters.asScala(seats(all)).toVector()),
                new Kind("Bifurcan list", all -> io.lacuna.bifurcan.List.from(seats(all))),
                filled("Jackson array", JsonNodeFactory.instance::arrayNode, (node, n) -> node.add(n)));
    }

    /** Returns collections whose elements cannot be compared. */
    static List<Kind> counted() {
        return List.of(
                filled(
                        "fastutil priority queue",
                        LongHeapPriorityQueue::new,
                        (queue, n) -> queue.enqueue(n.longValue())),
                new Kind("millions of elements", all -> IntInterval.zeroTo(all.size() * 400_000)),
                new Kind(
                        "view that throws",
                        all -> Multimaps.transformValues(Multimaps.index(all, n -> n), _ -> {
                            throw new IllegalStateException("not loaded");
                        })),
                new Kind("elements that all refer to each other", all -> {
                    var seats = Vector.range(0, 3 * all.size()).map(Seat::new);
                    seats.forEach(seat -> seat.neighbours.addAll(seats.asJava()));
                    return seats;
                }),
                new Kind("long chain of elements", all -> {
                    var seats = Vector.range(0, 100 * all.size()).map(Seat::new);
                    for (int i = 1; i < seats.size(); i++) {
                        seats.get(i - 1).neighbours.add(seats.get(i));
                    }
                    return seats;
                }));
    }

    /** Returns objects that hold no replicated state, or that must not be iterated. */
    static List<Kind> harmless() {
        return List.of(
                filled("cache", () -> CacheBuilder.newBuilder().build(), (cache, n) -> cache.put(n, n)),
                filled("listeners", HashMultimap::<Long, Runnable>create, (map, n) -> map.put(n, () -> {})),
                filled("waiting futures", HashMultimap::create, (map, n) -> map.put(n, new CompletableFuture<>())),
                filled("memoized value", () -> Suppliers.memoize(() -> HashSet.of(1)), (memo, _) -> {
                    var _ = memo.get();
                }),
                new Kind("spare capacity", all -> new LongLongHashMap(100 * all.size())),
                new Kind("infinite stream", _ -> Stream.from(1)),
                new Kind("infinite stream in a vector", _ -> Vector.of(Stream.from(1))),
                new Kind("infinite lazy list in a vector", _ -> Vector.of(scala.collection.immutable.LazyList.from(1))),
                new Kind("infinite iterator", _ -> Iterator.from(1)),
                new Kind("infinite iterable", _ -> Iterables.cycle(1, 2)),
                new Kind("infinite lazy view", _ -> LazyIterate.adapt(Iterables.cycle(1, 2))),
                new Kind("incomplete future", _ -> Promise.make().future()),
                new Kind(
                        "long that is parsed as an int",
                        all -> Vector.of(
                                all.isEmpty()
                                        ? JsonNodeFactory.instance.numberNode(1)
                                        : JsonNodeFactory.instance.numberNode(1L))),
                new Kind("paths", _ -> Vector.of(Path.of("seats", "sold"))),
                new Kind("multimap that contains itself", _ -> {
                    var map = ArrayListMultimap.create();
                    map.put(1, map);
                    return map;
                }));
    }
}
