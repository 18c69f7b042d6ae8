package io.zab.record.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.NavigableMapTestSuiteBuilder;
import com.google.common.collect.testing.NavigableSetTestSuiteBuilder;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.TestStringSortedSetGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.Feature;
import com.google.common.collect.testing.features.MapFeature;
import io.zab.codec.KeptHeap;
import io.zab.codec.MapCodec;
import io.zab.codec.RecordSchema;
import io.zab.record.state.Cell;
import io.zab.record.state.Key;
import io.zab.record.state.Tree;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Function;
import junit.framework.TestResult;
import junit.framework.TestSuite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs Guava's suites for navigable maps and sets, which also test every view of them. */
@Tag("integration")
class ViewConformanceTest {
    record Names(NavigableMap<String, String> map, NavigableSet<String> set) {}

    private static final List<MapCodec> CODECS = RecordSchema.of(Names.class).maps();

    @Test
    void mapOfAnUpdateBehavesLikeATreeMap() {
        assertPasses(maps(
                entries -> {
                    // Half of the entries are stored, and the function has put the others.
                    int half = entries.size() / 2;
                    NavigableMap<String, String> map = draft(0, entries.subList(0, half));
                    entries.subList(half, entries.size()).forEach(entry -> map.put(entry.getKey(), entry.getValue()));
                    return map;
                },
                MapFeature.GENERAL_PURPOSE,
                MapFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION,
                CollectionFeature.SUPPORTS_ITERATOR_REMOVE));
    }

    @Test
    void setOfAnUpdateBehavesLikeATreeSet() {
        assertPasses(sets(
                elements -> {
                    int half = elements.size() / 2;
                    NavigableSet<String> set = draft(1, asEntries(elements.subList(0, half)));
                    set.addAll(elements.subList(half, elements.size()));
                    return set;
                },
                CollectionFeature.GENERAL_PURPOSE,
                CollectionFeature.FAILS_FAST_ON_CONCURRENT_MODIFICATION));
    }

    @Test
    void mapOfAReadBehavesLikeAnUnmodifiableTreeMap() {
        assertPasses(maps(entries -> frozen(0, entries)));
    }

    @Test
    void setOfAReadBehavesLikeAnUnmodifiableTreeSet() {
        assertPasses(sets(elements -> frozen(1, asEntries(elements))));
    }

    private static TestSuite maps(
            Function<List<Map.Entry<String, String>>, SortedMap<String, String>> factory, Feature<?>... features) {
        return NavigableMapTestSuiteBuilder.using(new TestStringSortedMapGenerator() {
                    @Override
                    protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
                        return factory.apply(Arrays.asList(entries));
                    }
                })
                .named("map")
                .withFeatures(features)
                .withFeatures(CollectionSize.ANY, CollectionFeature.KNOWN_ORDER)
                .createTestSuite();
    }

    private static TestSuite sets(Function<List<String>, SortedSet<String>> factory, Feature<?>... features) {
        return NavigableSetTestSuiteBuilder.using(new TestStringSortedSetGenerator() {
                    @Override
                    protected SortedSet<String> create(String[] elements) {
                        return factory.apply(Arrays.asList(elements));
                    }
                })
                .named("set")
                .withFeatures(features)
                .withFeatures(CollectionSize.ANY, CollectionFeature.KNOWN_ORDER)
                .createTestSuite();
    }

    private static void assertPasses(TestSuite suite) {
        TestResult result = new TestResult();
        suite.run(result);

        assertThat(result.runCount()).isGreaterThan(1000);
        assertThat(Collections.list(result.errors()).stream().limit(5)).isEmpty();
        assertThat(Collections.list(result.failures()).stream().limit(5)).isEmpty();
    }

    private static List<Map.Entry<String, String>> asEntries(List<String> elements) {
        return elements.stream().map(element -> Map.entry(element, "")).toList();
    }

    private static Tree stored(int map, List<Map.Entry<String, String>> entries) {
        MapCodec codec = CODECS.get(map);
        Tree tree = Tree.empty();
        for (Map.Entry<String, String> entry : entries) {
            tree = tree.put(
                    new Key(codec.encodeKey(entry.getKey())), new Cell(1, codec.encodeValue(entry.getValue(), 1000)));
        }
        return tree;
    }

    private static <T> T draft(int map, List<Map.Entry<String, String>> entries) {
        Tree tree = stored(map, entries);
        Source source = new Source() {
            @Override
            public byte[] find(int ignored, Key key) {
                return tree.get(key) instanceof Cell cell ? cell.value() : null;
            }

            @Override
            public Tree entries(int ignored) {
                return tree;
            }
        };
        return viewOf(
                new Draft(map, CODECS.get(map), source, new RunLimits(new FirstPuts(), KeptHeap.inThisJvm(() -> 0))));
    }

    private static <T> T frozen(int map, List<Map.Entry<String, String>> entries) {
        return viewOf(new Frozen(map, CODECS.get(map), stored(map, entries), ReadObserver.NONE));
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <T> T viewOf(Entries entries) {
        return (T) Views.componentOf(entries);
    }
}
