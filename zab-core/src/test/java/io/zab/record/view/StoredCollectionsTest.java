package io.zab.record.view;

import static java.time.DayOfWeek.FRIDAY;
import static java.time.DayOfWeek.MONDAY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Since;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Code that works on plain collections works on those that a record has stored. */
class StoredCollectionsTest {
    record Tender(
            int id,
            @Since(2) Map<Integer, String> offers,
            @Since(2) Set<Integer> lots) {}

    record Resorted(int id, @Since(2) Set<Integer> lots) {
        Resorted {
            lots = new TreeSet<>(lots);
        }
    }

    record Market(Map<String, Tender> tenders, Map<String, Resorted> resorted) {}

    @Test
    void addedCollectionThatIsStoredEmptyStaysSorted() {
        var market = new StoredRecord<>(Market.class);
        market.update(all -> all.tenders().put("a", new Tender(1, new TreeMap<>(), new TreeSet<>(Set.of(5)))));
        market.update(all -> all.tenders().get("a").lots().clear());
        for (int price : List.of(30, 10, 20)) {
            market.update(all -> all.tenders().get("a").offers().put(price, "x"));
            market.update(all -> all.tenders().get("a").lots().add(price));
        }

        assertThat(market.read().tenders().get("a").offers().keySet()).containsExactly(10, 20, 30);
        assertThat(market.read().tenders().get("a").lots()).containsExactly(10, 20, 30);
    }

    @Test
    void emptyAddedCollectionNeedsItsVersionOnlyIfItsOrderWouldBeLost() {
        var market = new StoredRecord<>(Market.class);
        market.activeVersion = 1;

        assertThat(market.update(all -> {
                            all.tenders().put("a", new Tender(1, Map.of(), new LinkedHashSet<>()));
                            all.resorted().put("a", new Resorted(1, Set.of()));
                        })
                        .version())
                .isEqualTo(1);
        record Id(int id) {}
        record OldMarket(Map<String, Id> tenders, Map<String, Id> resorted) {}
        assertThat(market.as(OldMarket.class).read().resorted()).isEqualTo(Map.of("a", new Id(1)));
        assertThat(market.update(all -> all.tenders().put("b", new Tender(1, new TreeMap<>(), Set.of())))
                        .version())
                .isEqualTo(2);
        assertThat(market.update(all -> all.resorted().get("a").lots().add(1)).version())
                .isEqualTo(2);
    }

    record Opening(Set<DayOfWeek> days, Map<DayOfWeek, Integer> hours) {
        Opening {
            days = EnumSet.copyOf(days);
            hours = new EnumMap<>(hours);
        }

        static Opening never() {
            return new Opening(EnumSet.noneOf(DayOfWeek.class), new EnumMap<>(DayOfWeek.class));
        }
    }

    record Shops(Map<String, Opening> openings, Map<String, Set<DayOfWeek>> days, Set<Opening> kinds) {}

    @Test
    void emptyEnumCollectionsCanBeCopied() {
        var shops = new StoredRecord<>(Shops.class);
        shops.update(all -> {
            all.openings().put("a", Opening.never());
            all.days().put("a", EnumSet.noneOf(DayOfWeek.class));
            all.kinds().add(Opening.never());
        });
        Consumer<Shops> check = all -> {
            assertThat(all.openings().values()).containsExactly(Opening.never());
            assertThat(EnumSet.copyOf(all.days().get("a"))).isEmpty();
            assertThat(List.copyOf(all.kinds())).containsExactly(Opening.never());
        };

        shops.update(check);
        check.accept(shops.read());
    }

    @Test
    void otherSetsOfEnumsKeepTheirKind() {
        var shops = new StoredRecord<>(Shops.class);
        shops.update(all -> {
            all.days().put("linked", new LinkedHashSet<>());
            all.days().put("tree", new TreeSet<>(Set.of(FRIDAY)));
        });
        shops.update(all -> all.days().get("linked").addAll(List.of(FRIDAY, MONDAY)));

        assertThat(shops.read().days().get("linked")).containsExactly(FRIDAY, MONDAY);
        assertThat(shops.read().days().get("tree")).isInstanceOf(NavigableSet.class);
    }

    @Test
    void constructorCanCopyAnAddedEnumSetThatOlderValuesLack() {
        record Before(int id) {}
        record After(int id, @Since(2) Set<DayOfWeek> days) {
            After {
                days = EnumSet.copyOf(days);
            }
        }
        record One(Map<String, Before> shops) {}
        record Two(Map<String, After> shops) {}
        var one = new StoredRecord<>(One.class);
        one.update(all -> all.shops().put("a", new Before(1)));
        var two = one.as(Two.class);

        assertThat(two.read().shops().get("a").days()).isEmpty();
        two.update(all -> all.shops().get("a").days().add(MONDAY));
        assertThat(two.read().shops().get("a")).isEqualTo(new After(1, Set.of(MONDAY)));
    }

    record Ticket(List<Integer> numbers, Set<String> notes, Map<String, Integer> shares) {
        Ticket {
            Collections.sort(numbers);
            notes.remove("");
            shares.values().removeIf(share -> share == 0);
        }

        static Ticket of(Integer... numbers) {
            return new Ticket(new ArrayList<>(List.of(numbers)), new LinkedHashSet<>(), new TreeMap<>());
        }
    }

    record Lottery(Map<Ticket, Ticket> tickets, Map<String, List<Integer>> draws) {}

    @Test
    void constructorOfAKeyOrValueMayChangeItsCollections() {
        var lottery = new StoredRecord<>(Lottery.class);
        lottery.update(all -> {
            all.tickets().put(Ticket.of(2, 1), Ticket.of(7, 3));
            all.draws().put("a", List.of(1));
        });

        assertThat(List.copyOf(lottery.read().tickets().entrySet()))
                .containsExactly(Map.entry(Ticket.of(1, 2), Ticket.of(3, 7)));
        assertThatThrownBy(() -> lottery.read().draws().get("a").add(2))
                .isInstanceOf(UnsupportedOperationException.class);
    }

    record Tagged(Set<String> tags, Map<String, Integer> counts) {
        @Override
        public Set<String> tags() {
            return tags == null ? Set.of() : Collections.unmodifiableSet(tags);
        }

        @Override
        public Map<String, Integer> counts() {
            return Collections.unmodifiableMap(counts);
        }

        void add(String tag) {
            tags.add(tag);
            counts.put(tag, 1);
        }
    }

    record Blog(Map<String, Tagged> posts) {}

    @Test
    void accessorThatWrapsASortedCollectionHidesNeitherItsOrderNorItsComparator() {
        var blog = new StoredRecord<>(Blog.class);
        blog.update(all -> all.posts().put("a", new Tagged(new TreeSet<>(), new TreeMap<>())));
        for (String tag : List.of("c", "a", "b")) {
            blog.update(all -> all.posts().get("a").add(tag));
        }

        assertThat(blog.read().posts().get("a").tags()).containsExactly("a", "b", "c");
        assertThat(blog.read().posts().get("a").counts().keySet()).containsExactly("a", "b", "c");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> blog.update(all ->
                        all.posts().put("b", new Tagged(new TreeSet<>(Comparator.reverseOrder()), Map.of()))))
                .withMessageContaining("comparator");
    }

    @Test
    void accessorMayReplaceANullCollection() {
        var blog = new StoredRecord<>(Blog.class);
        blog.update(all -> all.posts().put("a", new Tagged(null, Map.of())));

        assertThat(blog.read().posts().get("a").tags()).isEmpty();
    }

    record Filtered(Map<String, String> attributes) {
        @Override
        public Map<String, String> attributes() {
            Map<String, String> present = new HashMap<>(attributes);
            present.values().removeIf(Objects::isNull);
            return present;
        }
    }

    record Grouped(List<Set<String>> groups) {
        @Override
        public List<Set<String>> groups() {
            return groups.stream().map(Collections::unmodifiableSet).toList();
        }
    }

    record Catalog(Map<String, Filtered> filtered, Map<String, Grouped> grouped) {}

    @Test
    void accessorThatChangesTheContentsDecidesWhatIsStored() {
        var catalog = new StoredRecord<>(Catalog.class);
        for (Map<String, String> attributes : List.<Map<String, String>>of(new HashMap<>(), new TreeMap<>())) {
            attributes.put("a", "1");
            attributes.put("b", null);
            catalog.update(all -> all.filtered().put("k", new Filtered(attributes)));

            assertThat(catalog.read().filtered().get("k").attributes()).isEqualTo(Map.of("a", "1"));
        }
    }

    @Test
    void accessorThatWrapsNestedSortedSetsDoesNotHideTheirOrder() {
        var catalog = new StoredRecord<>(Catalog.class);
        catalog.update(all -> all.grouped().put("k", new Grouped(List.of(new TreeSet<>()))));

        assertThat(catalog.read().grouped().get("k").groups.getFirst()).isInstanceOf(SortedSet.class);
    }

    record Task(String name, int priority) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return Integer.compare(other.priority, priority);
        }
    }

    record Work(Set<Task> tasks, Map<Task, String> owners) {}

    @Test
    void unsortedComponentPassesNoOrderToItsCopies() {
        Task urgent = new Task("fire", 9);
        var work = new StoredRecord<>(Work.class);
        work.update(all -> List.of(new Task("dust", 1), urgent).forEach(task -> {
            all.tasks().add(task);
            all.owners().put(task, "ann");
        }));
        Consumer<Work> check = all -> {
            assertThat(all.owners()).isNotInstanceOf(SortedMap.class);
            for (Set<Task> tasks : List.of(all.tasks(), all.owners().keySet())) {
                assertThat(tasks).isNotInstanceOf(SortedSet.class);
                assertThat(tasks.spliterator().hasCharacteristics(Spliterator.SORTED))
                        .isFalse();
                assertThat(new PriorityQueue<>(tasks).peek()).isEqualTo(urgent);
            }
        };

        work.update(check);
        check.accept(work.read());
    }
}
