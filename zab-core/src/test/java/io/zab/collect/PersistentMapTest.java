package io.zab.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PersistentMapTest {
    private static List<String> entries(Iterable<PersistentMap.Node<Integer, Integer>> nodes) {
        List<String> entries = new ArrayList<>();
        nodes.forEach(node -> entries.add(node.key() + "=" + node.value()));
        return entries;
    }

    private static List<String> entries(Map<Integer, Integer> map) {
        return map.entrySet().stream().map(Object::toString).toList();
    }

    @Test
    void behavesLikeATreeMapAndKeepsOldVersions() {
        Random random = new Random(1);
        PersistentMap<Integer, Integer> map = PersistentMap.empty();
        TreeMap<Integer, Integer> model = new TreeMap<>();
        for (int round = 0; round < 200; round++) {
            PersistentMap<Integer, Integer> old = map;
            List<String> oldEntries = entries(model);
            for (int i = 0; i < 50; i++) {
                int key = random.nextInt(300);
                assertThat(map.get(key)).isEqualTo(model.get(key));
                if (random.nextBoolean()) {
                    map = map.put(key, i);
                    model.put(key, i);
                } else {
                    map = map.remove(key);
                    model.remove(key);
                }
            }
            int from = random.nextInt(300);
            assertThat(entries(map.from(from))).isEqualTo(entries(model.tailMap(from)));
            assertThat(map.size()).isEqualTo(model.size());
            assertThat(entries(old)).isEqualTo(oldEntries);
        }
    }

    @Test
    void staysBalancedWhenUsedAsAQueue() {
        PersistentMap<Integer, Integer> map = PersistentMap.empty();
        for (int i = 0; i < 30_000; i++) {
            map = map.put(i, i).remove(i - 10_000);
        }
        assertThat(map.height()).as("the AVL bound for 10,000 entries").isLessThanOrEqualTo(19);
    }

    @Test
    void mapBuiltFromSortedKeysHasThemAllAndIsBalanced() {
        List<Integer> keys = IntStream.range(0, 1000).boxed().toList();

        PersistentMap<Integer, Integer> map = PersistentMap.ofSorted(keys, keys);

        assertThat(map).extracting(PersistentMap.Node::key).isEqualTo(keys);
        assertThat(keys).allMatch(key -> key.equals(map.get(key)));
        assertThat(map.height()).isEqualTo(10);
    }
}
