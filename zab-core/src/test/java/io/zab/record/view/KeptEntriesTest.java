package io.zab.record.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

/** Generated functions keep entries, iterators and values across changes, and must see what they see on a plain map. */
class KeptEntriesTest {
    private static final int KEYS = 6;

    record Maps(NavigableMap<Integer, Integer> numbers, NavigableMap<Integer, List<Integer>> lists) {}

    @Test
    void removedEntryKeepsItsLastValueAndNoLongerWritesThrough() {
        var stored = new StoredRecord<>(Maps.class);
        stored.update(all -> all.numbers().putAll(Map.of(1, 10, 2, 20)));

        stored.update(all -> {
            List<Map.Entry<Integer, Integer>> entries =
                    List.copyOf(all.numbers().entrySet());
            all.numbers().put(1, 11);
            all.numbers().clear();
            all.numbers().putAll(Map.of(1, 12, 2, 22));

            assertThat(entries.getFirst().getValue()).isEqualTo(11);
            assertThat(entries.getLast().setValue(23)).isEqualTo(20);
        });

        assertThat(stored.read().numbers()).isEqualTo(Map.of(1, 12, 2, 22));
    }

    @Test
    void immutableValuesActAsInAPlainMap() {
        compare(Maps::numbers, number -> number, 0);
    }

    @Test
    void listsActAsInAPlainMap() {
        compare(Maps::lists, number -> new ArrayList<>(List.of(number)), 0);
    }

    @Test
    void listsThatAreOnlyLentActAsInAPlainMap() {
        compare(Maps::lists, number -> new ArrayList<>(List.of(number)), 21_000);
    }

    /** @param padding the number of further keys that each function reads first, to use up its allowance */
    private static <V> void compare(
            Function<Maps, NavigableMap<Integer, V>> component, IntFunction<V> values, int padding) {
        for (int seed = 0; seed < (padding == 0 ? 2000 : 60); seed++) {
            var stored = new StoredRecord<>(Maps.class);
            // A TreeMap reuses the entry of a removed inner node for its successor. A small HashMap is sorted too, and
            // does not.
            Map<Integer, V> plain = seed % 2 == 0 ? new HashMap<>() : new TreeMap<>();
            for (int update = 0; update < 3; update++) {
                plain.replaceAll((_, value) -> copyOf(value));
                long steps = seed * 3L + update;
                boolean removesKeys = plain instanceof HashMap;
                List<String> expected = new Script<>(plain, values, removesKeys).run(steps);
                stored.update(all -> {
                    Map<Integer, V> map = component.apply(all);
                    for (int absent = 1; absent <= padding; absent++) {
                        var _ = map.get(-absent);
                    }
                    assertThat(new Script<>(map, values, removesKeys).run(steps))
                            .as("seed %d", steps)
                            .isEqualTo(expected);
                });
                assertThat(component.apply(stored.read())).as("seed %d", steps).isEqualTo(plain);
            }
        }
    }

    /** Two keys share no object once they have been stored. */
    @SuppressWarnings("unchecked")
    private static <V> V copyOf(V value) {
        return value instanceof List<?> list ? (V) new ArrayList<>(list) : value;
    }

    private static final class Script<V> {
        private final Map<Integer, V> map;
        private final IntFunction<V> newValue;
        private final boolean removesKeys;
        private final List<Map.Entry<Integer, V>> entries = new ArrayList<>();
        private final List<V> values = new ArrayList<>();
        private Iterator<Map.Entry<Integer, V>> iterator;

        Script(Map<Integer, V> map, IntFunction<V> newValue, boolean removesKeys) {
            this.map = map;
            this.newValue = newValue;
            this.removesKeys = removesKeys;
            this.iterator = map.entrySet().iterator();
        }

        List<String> run(long seed) {
            Random random = new Random(seed);
            List<String> seen = new ArrayList<>();
            for (int step = 0; step < 25; step++) {
                Object result;
                try {
                    result = step(random.nextInt(13), random.nextInt(KEYS), random.nextInt(1000));
                } catch (ConcurrentModificationException | NoSuchElementException | IllegalStateException _) {
                    result = "refused";
                    iterator = map.entrySet().iterator();
                }
                seen.add(result + " " + entries + " " + values);
            }
            return seen;
        }

        @SuppressWarnings("unchecked")
        private Object step(int kind, int key, int number) {
            V kept = values.isEmpty() ? newValue.apply(number) : values.get(number % values.size());
            return switch (kind) {
                case 0, 1, 2 -> map.put(key, newValue.apply(number));
                case 3 -> map.put(key, kept);
                case 4 -> removesKeys ? map.remove(key) : null;
                case 5 -> entries.addAll(map.entrySet());
                case 6 -> entries.add(iterator.next());
                case 7 -> values.addAll(map.values());
                case 8 -> map.containsKey(key) && values.add(map.get(key));
                case 9 ->
                    entries.isEmpty()
                            ? null
                            : entries.get(number % entries.size()).setValue(newValue.apply(number));
                case 10 -> kept instanceof List<?> list && ((List<Integer>) list).add(number);
                case 11 -> {
                    if (removesKeys) {
                        iterator.remove();
                    }
                    yield null;
                }
                default -> {
                    if (number % 3 == 0) {
                        map.clear();
                    }
                    yield null;
                }
            };
        }
    }
}
