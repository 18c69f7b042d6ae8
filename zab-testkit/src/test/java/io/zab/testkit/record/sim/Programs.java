package io.zab.testkit.record.sim;

import io.zab.testkit.record.sim.Store.Bag;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Generates the programs of one run. Each writes what depends on all that it has read, on any map, so write skew and phantoms
 * arise by themselves. A run uses only some of the access paths, because one scan hides the missed reads of its whole batch.
 */
final class Programs {
    /** One access path. Its result is added to what the program has seen. */
    private interface Access extends Function<Context, Object> {}

    private static final List<Access> KEY_READS = List.of(
            at -> at.map().get(at.key()),
            at -> at.map().containsKey(at.key()),
            at -> at.map().getOrDefault(at.key(), -1L),
            at -> at.map().entrySet().contains(Map.entry(at.key(), 1L)),
            at -> at.keys().contains(at.key()),
            at -> at.bags().get(at.key()));

    private static final List<Access> KEY_WRITES = List.of(
            at -> at.map().put(at.key(), at.value()),
            at -> at.map().putIfAbsent(at.key(), at.value()),
            at -> at.map().replace(at.key(), at.value()),
            at -> at.map().replace(at.key(), 1L, at.value()),
            at -> at.map().merge(at.key(), 1L, Long::sum),
            at -> at.map().compute(at.key(), (_, old) -> old == null ? Long.valueOf(at.value()) : null),
            at -> at.map().computeIfAbsent(at.key(), _ -> at.value()),
            at -> at.map().computeIfPresent(at.key(), (_, old) -> old + at.value()),
            at -> at.map().remove(at.key()),
            at -> at.map().remove(at.key(), 1L),
            at -> at.map().entrySet().remove(Map.entry(at.key(), 1L)),
            at -> at.keys().remove(at.key()),
            at -> at.keys().removeAll(List.of(at.key(), at.key())),
            at -> at.set().add(at.key()),
            at -> at.bags().put(at.key(), Bag.of(at.value())),
            at -> at.bags().computeIfAbsent(at.key(), Bag::of).add(at.value()),
            at -> at.bags().get(at.key()).add(at.value()));

    private static final List<Access> SCANS = List.of(
            at -> at.map().size(),
            at -> at.map().isEmpty(),
            at -> at.map().toString(),
            at -> at.map().containsValue(1L),
            at -> at.map().values().stream().mapToLong(Long::longValue).sum(),
            at -> at.map().firstKey(),
            at -> at.map().lastEntry(),
            at -> at.map().floorEntry(at.key()),
            at -> at.map().ceilingKey(at.key()),
            at -> at.map().lowerKey(at.key()),
            at -> at.map().higherEntry(at.key()),
            at -> at.map().pollFirstEntry(),
            at -> at.map().pollLastEntry(),
            at -> at.map().values().removeIf(value -> value % 2 == 0),
            at -> at.map().entrySet().removeIf(entry -> entry.getKey() < entry.getValue() % 8),
            at -> at.map().entrySet().stream()
                    .map(entry -> entry.setValue(at.value()))
                    .toList(),
            at -> done(() -> at.map().replaceAll((key, value) -> key + value % 2)),
            at -> at.keys().size(),
            at -> List.copyOf(at.keys()),
            at -> at.keys().descendingIterator().hasNext(),
            at -> at.keys().last(),
            at -> at.keys().higher(at.key()),
            at -> at.keys().pollFirst(),
            at -> at.keys().retainAll(List.of(at.key(), at.key())),
            at -> removeNext(at.keys().iterator()),
            at -> at.bags().firstEntry().getValue().add(at.value()),
            at -> done(() -> at.bags().values().forEach(bag -> bag.add(at.value()))),
            at -> at.bags().toString(),
            at -> at.map().lastKey(),
            at -> at.map().firstEntry(),
            at -> at.map().ceilingEntry(at.key()),
            at -> at.map().lowerEntry(at.key()),
            at -> at.map().floorKey(at.key()),
            at -> at.map().values().isEmpty(),
            at -> at.map().values().stream().findFirst(),
            at -> at.map().entrySet().stream().limit(2).toList(),
            at -> at.map().sequencedEntrySet().reversed().stream().anyMatch(entry -> entry.getValue() == 1),
            at -> at.keys().stream().skip(1).findFirst(),
            at -> at.keys().stream().count(),
            at -> at.keys().pollLast(),
            at -> at.keys().removeIf(_ -> true),
            at -> clearBehind(at.map().keySet().iterator(), at.map()));

    /** A size or a loop after a deletion depends only on what lies beside the deleted range. */
    private static final List<Access> RANGES = List.of(
            at -> done(at.range()::clear),
            at -> done(at.range()::clear) + at.store.numbers().size(),
            at -> done(at.range()::clear) + at.range(),
            at -> at.range().size(),
            at -> keepFirst(at.range()),
            at -> at.range().toString(),
            at -> at.range().descendingMap().pollFirstEntry(),
            at -> at.store.numbers().size(),
            at -> at.store.numbers().put(at.key(), at.store.numbers().remove(at.key()) == null ? 0L : 1L));

    private static final List<Access> BULK = List.of(
            at -> done(at.map()::clear),
            at -> done(at.map().values()::clear),
            at -> done(at.keys()::clear),
            at -> done(at.bags()::clear),
            at -> at.allKeys().map(at.store.numbers()::get).toList(),
            at -> at.allKeys()
                    .map(key -> at.store.numbers().put(key, at.value()))
                    .toList());

    private static final Access THROW = _ -> {
        throw new IllegalStateException();
    };

    private final SplittableRandom random;
    private final List<Access> accesses = new ArrayList<>();
    private final int keyCount;
    private final int lengthMax;

    Programs(SplittableRandom random) {
        this.random = random;
        this.keyCount = random.nextInt(2, 12);
        this.lengthMax = random.nextInt(1, 6);
        choose(KEY_READS, random.nextInt(1, 7));
        choose(KEY_WRITES, random.nextInt(2, 10));
        choose(SCANS, random.nextInt(3) == 0 ? 0 : random.nextInt(1, 5));
        choose(RANGES, random.nextInt(2) == 0 ? 0 : random.nextInt(1, 6));
        choose(BULK, random.nextInt(3));
        // The maps would otherwise stay empty in some runs.
        accesses.add(at -> at.map().put(at.key(), at.value()));
        accesses.add(at -> at.set().add(at.key()));
        accesses.add(at -> at.bags().computeIfAbsent(at.key(), Bag::of).add(at.value()));
        accesses.add(THROW);
    }

    private void choose(List<Access> from, int count) {
        random.ints(count, 0, from.size()).mapToObj(from::get).forEach(accesses::add);
    }

    Program next() {
        long seed = random.nextLong();
        boolean salted = random.nextInt(4) == 0;
        List<Access> steps = random.ints(random.nextInt(lengthMax) + 1, 0, accesses.size())
                .mapToObj(accesses::get)
                .toList();
        return (store, salt) -> new Context(store, salted ? seed + salt : seed, keyCount).run(steps);
    }

    private static String done(Runnable action) {
        action.run();
        return "done";
    }

    private static Object removeNext(Iterator<Long> keys) {
        Long key = keys.next();
        keys.remove();
        return key;
    }

    private static Object keepFirst(NavigableMap<Long, Long> range) {
        Map.Entry<Long, Long> first = range.pollFirstEntry();
        range.clear();
        return range.put(first.getKey(), first.getValue());
    }

    /** An iterator still knows its next key after that has been deleted. */
    private static Object clearBehind(Iterator<Long> keys, Map<Long, Long> map) {
        map.clear();
        return keys.hasNext();
    }

    /** One run of a program. It chooses the maps, views, keys and values. */
    private static final class Context {
        final Store store;
        private final SplittableRandom random;
        private final int keyCount;
        private final List<String> seen = new ArrayList<>();

        Context(Store store, long seed, int keyCount) {
            this.store = store;
            this.random = new SplittableRandom(seed);
            this.keyCount = keyCount;
        }

        String run(List<Access> steps) {
            try {
                steps.forEach(step -> seen.add(String.valueOf(step.apply(this))));
            } catch (RuntimeException e) {
                throw new Program.Rejected(seen + " and then " + e.getClass().getSimpleName());
            }
            return seen.toString();
        }

        /** Some keys depend on what the program has read. */
        long key() {
            return Math.floorMod(random.nextInt() + (random.nextInt(4) == 0 ? seen.hashCode() : 0), keyCount);
        }

        Stream<Long> allKeys() {
            return LongStream.range(0, keyCount).boxed();
        }

        /** Small values recur, so that some writes change nothing. */
        long value() {
            return Math.floorMod(random.nextInt() + seen.hashCode(), random.nextBoolean() ? 3 : 1000);
        }

        NavigableMap<Long, Long> map() {
            return viewOf(random.nextInt(5) == 0 ? store.added() : store.numbers());
        }

        NavigableMap<Long, Long> range() {
            long low = key();
            return store.numbers().subMap(low, true, low + random.nextInt(4), true);
        }

        NavigableMap<Long, Bag> bags() {
            return viewOf(store.bags());
        }

        private <V> NavigableMap<Long, V> viewOf(NavigableMap<Long, V> map) {
            long bound = key();
            return switch (random.nextInt(12)) {
                case 0 -> viewOf(map.descendingMap());
                case 1 -> map.headMap(bound, random.nextBoolean());
                case 2 -> map.tailMap(bound, random.nextBoolean());
                case 3 -> map.subMap(bound, random.nextBoolean(), bound + random.nextInt(4), random.nextBoolean());
                default -> map;
            };
        }

        NavigableSet<Long> set() {
            long bound = key();
            return switch (random.nextInt(12)) {
                case 0 -> store.members().descendingSet();
                case 1 -> store.members().headSet(bound, random.nextBoolean());
                case 2 -> store.members().tailSet(bound, random.nextBoolean());
                case 3 -> store.members().subSet(bound, true, bound + random.nextInt(4), false);
                default -> store.members();
            };
        }

        NavigableSet<Long> keys() {
            return switch (random.nextInt(4)) {
                case 0 -> map().navigableKeySet();
                case 1 -> bags().descendingKeySet();
                default -> set();
            };
        }
    }
}
