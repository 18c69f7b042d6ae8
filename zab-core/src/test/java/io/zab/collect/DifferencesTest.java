package io.zab.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DifferencesTest {
    @Test
    void findsExactlyTheKeysThatDiffer() {
        Random random = new Random(1);
        PersistentMap<Integer, Integer> map = PersistentMap.empty();
        for (int round = 0; round < 500; round++) {
            PersistentMap<Integer, Integer> before = map;
            map = random.nextInt(50) == 0 ? PersistentMap.empty() : map;
            for (int left = random.nextInt(30); left > 0; left--) {
                int key = random.nextInt(200);
                map = random.nextInt(3) == 0 ? map.remove(key) : map.put(key, random.nextInt(2));
            }
            PersistentMap<Integer, Integer> after = map;

            assertThat(before.differences(after))
                    .containsExactlyElementsOf(IntStream.range(0, 200)
                            .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                            .boxed()
                            .toList());
        }
    }

    @Test
    void skipsWhatTwoVersionsShare() {
        AtomicInteger comparisons = new AtomicInteger();
        record Counted(int number, AtomicInteger comparisons) implements Comparable<Counted> {
            @Override
            public int compareTo(Counted other) {
                comparisons.incrementAndGet();
                return Integer.compare(number, other.number);
            }
        }
        List<Counted> keys = IntStream.range(0, 100_000)
                .mapToObj(number -> new Counted(number, comparisons))
                .toList();
        PersistentMap<Counted, Counted> before = PersistentMap.ofSorted(keys, keys);
        PersistentMap<Counted, Counted> after = before.remove(keys.get(49_999)).remove(keys.get(7));
        comparisons.set(0);

        assertThat(before.differences(after)).containsExactly(keys.get(7), keys.get(49_999));
        assertThat(comparisons.get()).isLessThan(200);
    }
}
