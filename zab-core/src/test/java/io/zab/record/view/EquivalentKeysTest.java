package io.zab.record.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.zab.Since;
import io.zab.codec.RecordSchema;
import io.zab.record.state.Key;
import io.zab.record.state.Part;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneRules;
import java.time.zone.ZoneRulesProvider;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Keys that are equal although their bytes differ. */
class EquivalentKeysTest {
    record Bid(String symbol, BigDecimal price, int number) {}

    record Book(NavigableMap<BigDecimal, Integer> offers, NavigableMap<Bid, Integer> bids) {}

    record UnsortedBook(Map<BigDecimal, Integer> offers, Map<Bid, Integer> bids) {}

    private final Random random = new Random(1);

    private BigDecimal anyPrice() {
        BigDecimal price = BigDecimal.valueOf(random.nextInt(-4, 5) * 5L).stripTrailingZeros();
        return price.setScale(price.scale() + random.nextInt(3));
    }

    @Test
    void decimalsOfAnyScaleActAsInATreeMap() {
        compareWithTreeMap(Book::offers, null, this::anyPrice, this::anyPrice);
    }

    @Test
    void recordsWithOneStoredScaleAreFoundByAnyScale() {
        Supplier<Bid> any = () -> new Bid(random.nextBoolean() ? "a" : "bc", anyPrice(), random.nextInt(3));
        compareWithTreeMap(
                Book::bids,
                Comparator.comparing(Bid::symbol).thenComparing(Bid::price).thenComparing(Bid::number),
                any,
                () -> new Bid(any.get().symbol(), anyPrice().setScale(2), random.nextInt(3)));
    }

    private <K> void compareWithTreeMap(
            Function<Book, NavigableMap<K, Integer>> component,
            Comparator<K> order,
            Supplier<K> searched,
            Supplier<K> stored) {
        var book = new StoredRecord<>(Book.class);
        NavigableMap<K, Integer> plain = new TreeMap<>(order);
        for (int round = 0; round < 500; round++) {
            book.update(all -> {
                NavigableMap<K, Integer> map = component.apply(all);
                for (int step = 0; step < 3; step++) {
                    K added = stored.get();
                    K removed = searched.get();
                    assertThat(map.merge(added, 1, Integer::sum)).isEqualTo(plain.merge(added, 1, Integer::sum));
                    assertThat(map.remove(removed)).isEqualTo(plain.remove(removed));
                    assertSameAnswers(map, plain, searched);
                }
            });
            assertSameAnswers(component.apply(book.read()).descendingMap(), plain.descendingMap(), searched);
        }
    }

    private <K> void assertSameAnswers(NavigableMap<K, Integer> map, NavigableMap<K, Integer> plain, Supplier<K> any) {
        K key = any.get();
        K other = any.get();
        boolean inclusive = random.nextBoolean();
        List<Function<NavigableMap<K, Integer>, Object>> questions = List.of(
                each -> each,
                each -> Arrays.asList(each.get(key), each.keySet().contains(key)),
                each -> Arrays.asList(each.lowerKey(key), each.floorKey(key)),
                each -> Arrays.asList(each.ceilingKey(key), each.higherKey(key)),
                each -> each.headMap(key, inclusive),
                each -> each.tailMap(key, inclusive).get(other),
                each -> each.subMap(key, inclusive, other, true),
                each -> each.headMap(key, inclusive).tailMap(other, true),
                each -> new TreeMap<>(each).get(key));
        for (Function<NavigableMap<K, Integer>, Object> question : questions) {
            assertThat(answer(question, map))
                    .as("%s and %s in %s", key, other, plain)
                    .isEqualTo(answer(question, plain));
        }
    }

    private static <M> String answer(Function<M, Object> question, M map) {
        try {
            return String.valueOf(question.apply(map));
        } catch (IllegalArgumentException _) {
            return "out of range";
        }
    }

    private static Bid bid(String price, int number) {
        return new Bid("a", new BigDecimal(price), number);
    }

    @Test
    void recordThatAnotherScaleWouldMisplaceIsRefused() {
        var book = new StoredRecord<>(Book.class);
        book.update(all -> all.bids().put(bid("10.50", 1), 1));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> book.update(all -> all.bids().put(bid("10.5", 2), 1)))
                .withMessageContainingAll("Book.bids", "scale 1", "scale 2", "setScale");
    }

    @Test
    void otherScalesAreAcceptedWhereTheyMisplaceNothing() {
        var book = new StoredRecord<>(Book.class);
        Bid otherSymbol = new Bid("b", new BigDecimal("10.5"), 1);
        book.update(all -> {
            all.bids().put(bid("10.50", 1), 1);
            all.bids().put(bid("10.5", 1), 2);
            all.bids().put(bid("10.6", 2), 3);
            all.bids().put(otherSymbol, 4);
            all.bids().remove(bid("10.6", 2));
            all.bids().put(bid("10.600", 3), 5);
        });

        assertThat(List.copyOf(book.read().bids().entrySet()))
                .containsExactly(
                        Map.entry(bid("10.50", 1), 2), Map.entry(bid("10.600", 3), 5), Map.entry(otherSymbol, 4));
    }

    @Test
    void scalesThatAnUnsortedComponentKeptApartCanEachBeRemovedOnceItIsSorted() {
        var unsorted = new StoredRecord<>(UnsortedBook.class);
        unsorted.update(all -> all.offers().putAll(Map.of(new BigDecimal("1.0"), 1, new BigDecimal("1.00"), 2)));
        var book = unsorted.as(Book.class);

        assertThat(book.read().offers().headMap(BigDecimal.ONE, true)).hasSize(2);
        book.update(all -> {
            assertThat(all.offers().remove(new BigDecimal("1.00"))).isEqualTo(2);
            assertThat(all.offers().remove(new BigDecimal("1.0"))).isEqualTo(1);
        });
    }

    @Test
    void newDecimalConflictsWithItsOtherScalesButAStoredOneReadsOnlyItsKey() {
        var book = new StoredRecord<>(Book.class);

        assertThat(book.update(all -> all.offers().put(BigDecimal.TEN, 1)).parts())
                .allMatch(part -> part.ranges().size() == 1);
        assertThat(book.update(all -> all.offers().put(BigDecimal.TEN, 2)).parts())
                .allMatch(part -> !part.scanned() && part.ranges().isEmpty());
    }

    @Test
    void watchedRangeIncludesEveryScaleOfItsBound() {
        RecordSchema<Book> schema = RecordSchema.of(Book.class);
        Key stored = new Key(schema.maps().getFirst().encodeKey(new BigDecimal("10.50")));

        assertThat(Views.select(schema, all -> all.offers().headMap(new BigDecimal("10.5"), true))
                        .range())
                .accepts(stored);
    }

    /** A zone whose rules a test can change, as an update of the JDK does. */
    private static final class ChangingZone extends ZoneRulesProvider {
        static final String ID = "Test/Changing";
        static volatile int hours;

        static {
            registerProvider(new ChangingZone());
        }

        @SuppressWarnings("InvalidZoneId") // This class provides the zone.
        static ZonedDateTime at(int second) {
            return Instant.ofEpochSecond(second).atZone(ZoneId.of(ID));
        }

        @Override
        protected Set<String> provideZoneIds() {
            return Set.of(ID);
        }

        @Override
        protected ZoneRules provideRules(String id, boolean forCaching) {
            return forCaching ? null : ZoneRules.of(ZoneOffset.ofHours(hours));
        }

        @Override
        protected NavigableMap<String, ZoneRules> provideVersions(String id) {
            return new TreeMap<>();
        }
    }

    record Timer(ZonedDateTime due, String name) {}

    record Trip(List<ZonedDateTime> stops, @Since(2) Optional<ZonedDateTime> end) {}

    record Calendar(NavigableSet<Timer> timers, Map<Trip, String> trips) {}

    @Test
    void zonedKeyIsFoundAfterItsZoneHasChangedItsRules() {
        for (int later : new int[] {4, 8}) {
            ChangingZone.hours = 6;
            var calendar = new StoredRecord<>(Calendar.class);
            calendar.update(all -> {
                for (ZonedDateTime due : List.of(ChangingZone.at(1), ChangingZone.at(2))) {
                    all.timers().addAll(List.of(new Timer(due, "a"), new Timer(due, "b")));
                    all.trips().put(new Trip(List.of(due, due), Optional.of(due)), "old");
                }
                for (int hours : new int[] {3, 5, 7}) {
                    all.timers().add(new Timer(ChangingZone.at(2).withZoneSameInstant(ZoneOffset.ofHours(hours)), "c"));
                }
            });
            ChangingZone.hours = later;
            Calendar found = calendar.read();
            List<Timer> walked = new ArrayList<>();
            for (Timer timer = found.timers().first();
                    timer != null && walked.size() < 10;
                    timer = found.timers().higher(timer)) {
                walked.add(timer);
            }

            assertThat(walked).isEqualTo(List.copyOf(found.timers()));
            assertThat(found.timers().subSet(new Timer(ChangingZone.at(1), ""), new Timer(ChangingZone.at(1), "z")))
                    .hasSize(2);
            assertThat(calendar.update(all -> {
                                walked.forEach(timer ->
                                        assertThat(all.timers().add(timer)).isFalse());
                                walked.forEach(all.timers()::remove);
                                all.timers().add(new Timer(ChangingZone.at(3), "new"));
                                found.trips()
                                        .keySet()
                                        .forEach(trip -> all.trips().put(trip, "new"));
                            })
                            .parts())
                    .noneMatch(Part::scanned);
            assertThat(calendar.read().timers()).extracting(Timer::name).containsExactly("new");
            assertThat(calendar.read().trips().values()).containsExactly("new", "new");
        }
    }

    @Test
    void keyIsFoundAfterItsConstructorHasGivenAnAddedComponentADefault() {
        record Before(String name) {}
        record After(String name, @Since(2) String region) {
            After {
                region = region.isEmpty() ? "EU" : region;
            }
        }
        record One(Set<Before> users) {}
        record Two(Set<After> users) {}
        var one = new StoredRecord<>(One.class);
        one.update(all -> all.users().add(new Before("ann")));
        var two = one.as(Two.class);

        two.update(all -> {
            assertThat(all.users().add(new After("ann", "US"))).isTrue();
            assertThat(all.users().remove(new After("ann", "EU"))).isTrue();
        });

        assertThat(List.copyOf(two.read().users())).containsExactly(new After("ann", "US"));
    }
}
