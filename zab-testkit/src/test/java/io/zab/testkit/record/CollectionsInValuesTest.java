package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Replicated;
import io.zab.Since;
import io.zab.Zxid;
import io.zab.testkit.cluster.TestCluster;
import java.time.DayOfWeek;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A set or map within a value iterates in a later update as it did in the one that stored it. */
@Timeout(120)
class CollectionsInValuesTest {
    record Ranking(Set<String> names) {
        Ranking {
            Set<String> sorted = new TreeSet<>(Comparator.reverseOrder());
            sorted.addAll(names);
            names = sorted;
        }
    }

    /** Each copy reverses its source, as a hash table may reorder colliding elements. */
    record Shuffled(Set<Integer> numbers) {
        Shuffled {
            numbers = new LinkedHashSet<>(List.copyOf(numbers).reversed());
        }
    }

    record Grown(
            int id, @Since(2) Set<String> tags, @Since(2) Map<String, Long> counts) {}

    record Library(
            Map<String, Set<String>> sets,
            Map<String, Map<String, Integer>> maps,
            Map<String, Set<DayOfWeek>> days,
            Map<String, Ranking> rankings,
            Map<String, Shuffled> shuffled,
            Map<String, Grown> grown) {}

    private static TestCluster<Replicated<Library>> cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(1, (_, builder) -> {
            Replicated<Library> library = Replicated.of(1, "library", Library.class);
            builder.mount(library.mount());
            return library;
        });
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    private static void run(Consumer<Library> action) {
        cluster.get(1).execute(action).join();
    }

    private static Library read() {
        return cluster.get(1).read().join();
    }

    @Test
    void linkedCollectionsKeepTheirOrder() {
        for (String name : List.of("zoe", "amanda", "bo")) {
            run(all -> all.sets()
                    .computeIfAbsent("linked", _ -> new LinkedHashSet<>())
                    .add(name));
            run(all -> all.maps()
                    .computeIfAbsent("linked", _ -> new LinkedHashMap<>())
                    .put(name, 1));
        }

        assertThat(read().sets().get("linked")).containsExactly("zoe", "amanda", "bo");
        assertThat(read().maps().get("linked").keySet()).containsExactly("zoe", "amanda", "bo");
    }

    @Test
    void sortedCollectionsStaySorted() {
        for (String name : List.of("zoe", "amanda", "bo")) {
            run(all ->
                    all.sets().computeIfAbsent("sorted", _ -> new TreeSet<>()).add(name));
            run(all ->
                    all.maps().computeIfAbsent("sorted", _ -> new TreeMap<>()).put(name, 1));
        }
        run(all -> all.days().put("open", EnumSet.of(DayOfWeek.FRIDAY)));
        run(all -> all.days().get("open").add(DayOfWeek.MONDAY));

        assertThat(read().sets().get("sorted")).containsExactly("amanda", "bo", "zoe");
        assertThat(read().maps().get("sorted").keySet()).containsExactly("amanda", "bo", "zoe");
        assertThat(read().days().get("open")).containsExactly(DayOfWeek.MONDAY, DayOfWeek.FRIDAY);
    }

    @Test
    void comparatorIsRefusedUnlessAConstructorRestoresIt() {
        run(all -> all.rankings().put("best", new Ranking(Set.of("bo"))));
        run(all -> all.rankings().get("best").names().add("zoe"));

        assertThat(read().rankings().get("best").names()).containsExactly("zoe", "bo");
        assertThat(failureOf(cluster.get(1)
                        .update(all -> all.sets().put("own", new TreeSet<>(String.CASE_INSENSITIVE_ORDER)))))
                .hasMessageContainingAll("Library.sets", "comparator");
        assertThat(failureOf(cluster.get(1)
                        .update(all -> all.maps().put("own", new TreeMap<>(Comparator.reverseOrder())))))
                .hasMessageContainingAll("Library.maps", "comparator");
    }

    @Test
    void constructorThatReordersASetCausesNoWrite() {
        run(all -> all.shuffled()
                .put("a", new Shuffled(IntStream.range(0, 50).boxed().collect(Collectors.toCollection(HashSet::new)))));
        Zxid before = cluster.awaitConverged();

        assertThat(cluster.get(1)
                        .update(all -> all.shuffled().get("a").numbers().size())
                        .join())
                .isEqualTo(50);

        assertThat(cluster.awaitConverged()).isEqualTo(before);
    }

    @Test
    void addedCollectionsCanBeChangedInPlace() {
        run(all -> all.grown().put("a", new Grown(1, Set.of(), Map.of())));
        run(all -> {
            all.grown().get("a").tags().add("new");
            all.grown().get("a").counts().put("views", 1L);
        });

        assertThat(read().grown().get("a")).isEqualTo(new Grown(1, Set.of("new"), Map.of("views", 1L)));
    }
}
