package io.zab.runtime.record;

import io.zab.record.state.Key;
import io.zab.record.state.RecordState;
import io.zab.record.state.Span;
import io.zab.record.state.Tree;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the watches or waiters whose ranges have changed. That costs about as much as the changed keys or as the ranges, whichever are
 * fewer. One thread uses it.
 */
final class ChangeIndex<R> {
    /** Comparing one range of two states costs about as much as testing a key against so many ranges. */
    private static final int TESTS_PER_COMPARISON = 16;

    record Target(int map, Span span) {
        Iterable<Tree.Difference> changes(RecordState before, RecordState after) {
            return before.table(map).entries().differences(after.table(map).entries(), span.low(), span.high());
        }

        /** Returns the bytes with which all its keys begin. */
        Key prefix() {
            byte[] low = span.low().bytes();
            int shared = span.high() instanceof Key high ? Arrays.mismatch(low, high.bytes()) : 0;
            return new Key(Arrays.copyOf(low, Math.max(0, shared)));
        }
    }

    /** The ranges of one map. */
    private static final class Targets {
        final Map<Key, Set<Target>> byPrefix = new HashMap<>();

        /** How many of the ranges have a prefix of each length. */
        final NavigableMap<Integer, Integer> lengths = new TreeMap<>();

        int size;

        void add(Target target) {
            Key prefix = target.prefix();
            byPrefix.computeIfAbsent(prefix, _ -> new LinkedHashSet<>()).add(target);
            lengths.merge(prefix.bytes().length, 1, Integer::sum);
            size++;
        }

        void remove(Target target) {
            Key prefix = target.prefix();
            byPrefix.computeIfPresent(prefix, (_, same) -> same.remove(target) && same.isEmpty() ? null : same);
            lengths.computeIfPresent(prefix.bytes().length, (_, count) -> count == 1 ? null : count - 1);
            size--;
        }

        /** Adds the ranges that contain a key, and returns the number of those that it has tested. */
        int collect(Key key, Set<Target> into) {
            int tests = 0;
            for (int length : lengths.headMap(key.bytes().length, true).keySet()) {
                for (Target target : byPrefix.getOrDefault(new Key(Arrays.copyOf(key.bytes(), length)), Set.of())) {
                    tests++;
                    if (target.span().contains(key)) {
                        into.add(target);
                    }
                }
            }
            return tests;
        }
    }

    private final Map<R, List<Target>> byReader = new HashMap<>();
    private final Map<Target, Set<R>> byTarget = new HashMap<>();
    private final Map<Integer, Targets> byMap = new HashMap<>();

    boolean isEmpty() {
        return byReader.isEmpty();
    }

    /** @param targets without duplicates */
    void add(R reader, List<Target> targets) {
        byReader.put(reader, targets);
        for (Target target : targets) {
            Set<R> readers = byTarget.computeIfAbsent(target, _ -> new LinkedHashSet<>());
            if (readers.isEmpty()) {
                byMap.computeIfAbsent(target.map(), _ -> new Targets()).add(target);
            }
            readers.add(reader);
        }
    }

    void remove(R reader) {
        for (Target target : byReader.remove(reader) instanceof List<Target> targets ? targets : List.<Target>of()) {
            if (byTarget.get(target) instanceof Set<R> readers && readers.remove(reader) && readers.isEmpty()) {
                byTarget.remove(target);
                byMap.computeIfPresent(target.map(), (_, ofMap) -> {
                    ofMap.remove(target);
                    return ofMap.size == 0 ? null : ofMap;
                });
            }
        }
    }

    Set<R> affectedBy(RecordState before, RecordState after) {
        Set<Target> changed = new LinkedHashSet<>();
        byMap.forEach((map, targets) -> {
            Iterator<Tree.Difference> changes =
                    new Target(map, Span.ALL).changes(before, after).iterator();
            for (long budget = (long) TESTS_PER_COMPARISON * targets.size; budget > 0 && changes.hasNext(); ) {
                budget -= TESTS_PER_COMPARISON + targets.collect(changes.next().key(), changed);
            }
            if (changes.hasNext()) {
                targets.byPrefix.values().stream()
                        .flatMap(Set::stream)
                        .filter(target ->
                                target.changes(before, after).iterator().hasNext())
                        .forEach(changed::add);
            }
        });
        Set<R> affected = new LinkedHashSet<>();
        changed.forEach(target -> affected.addAll(byTarget.getOrDefault(target, Set.of())));
        return affected;
    }
}
