package io.zab.record.view;

import static io.zab.record.view.StoredRecord.writesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.zab.Since;
import io.zab.Tag;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.ref.WeakReference;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A function keeps no value that it only looks at, and loses no change to one. */
class LargeScanTest {
    private static final int SIZE = 15_000;
    private static final int LAST = SIZE - 1;

    sealed interface Value {}

    @Tag(1)
    record Order(
            List<String> items,
            Set<String> tags,
            Map<String, List<Integer>> parts,
            Optional<Map<String, Integer>> counts,
            @Since(2) Set<String> notes)
            implements Value {
        static Order sample() {
            return new Order(
                    new ArrayList<>(List.of("b", "a", "c")),
                    new TreeSet<>(Set.of("a", "b")),
                    new TreeMap<>(Map.of("a", new ArrayList<>(List.of(1)), "b", new ArrayList<>())),
                    Optional.of(new LinkedHashMap<>(Map.of("a", 1))),
                    new LinkedHashSet<>());
        }
    }

    @Tag(2)
    record Fixed(List<String> items, Set<String> tags) implements Value {
        Fixed {
            items = List.copyOf(items);
            tags = Collections.unmodifiableSet(new TreeSet<>(tags));
        }
    }

    @Tag(3)
    record Copied(List<String> items) implements Value {
        Copied {
            items = new ArrayList<>(items);
        }

        @Override
        public List<String> items() {
            return List.copyOf(items);
        }

        void add(String item) {
            items.add(item);
        }
    }

    @Tag(4)
    @SuppressWarnings("ArrayRecordComponent")
    record Blob(List<byte[]> chunks) implements Value {
        Blob {
            chunks = List.copyOf(chunks);
        }
    }

    @Tag(5)
    record Sheet(List<Boolean> taken, List<Integer> counts, List<DayOfWeek> days) implements Value {
        Sheet {
            taken = new ArrayList<>(taken);
        }

        static Sheet of(int count) {
            return new Sheet(
                    Collections.nCopies(50, false),
                    Collections.nCopies(50, count),
                    Collections.nCopies(50, DayOfWeek.WEDNESDAY));
        }
    }

    @Tag(6)
    record Page(List<String> lines, Set<String> tags, Map<String, List<Integer>> parts)
            implements Value, Serializable {}

    record Shop(NavigableMap<Integer, Value> values, Set<Integer> ids) {}

    private static StoredRecord<Shop> shopOf(Supplier<Value> values) {
        var shop = new StoredRecord<>(Shop.class);
        shop.bytesMax = Integer.MAX_VALUE;
        shop.update(all -> IntStream.range(0, SIZE).forEach(id -> all.values().put(id, values.get())));
        shop.heapBytes = 512 << 10;
        return shop;
    }

    private static final StoredRecord<Shop> ORDERS = shopOf(Order::sample);

    /** Returns the last value, which is beyond the allowance. */
    private static Value scan(Shop all) {
        return all.values().values().stream().reduce((_, second) -> second).orElseThrow();
    }

    @Test
    void valuesThatAreOnlyReadAreNotKept() {
        Order sample = Order.sample();
        Function<Value, Boolean> isSample = value -> value instanceof Order order
                && order.equals(sample)
                && order.items().subList(0, 2).stream().anyMatch("a"::equals)
                && order.parts().entrySet().iterator().next().getValue().contains(1)
                && ((NavigableSet<String>) order.tags()).headSet("b").size() == 1;

        Workspace.Effects effects = ORDERS.run(new FirstPuts(), all -> {
            assertThat(all.values().values().removeIf(value -> !isSample.apply(value)))
                    .isFalse();
            assertThat(all.values().entrySet().parallelStream().allMatch(entry -> isSample.apply(entry.getValue())))
                    .isTrue();
            assertThat(all.values().keySet().stream().map(all.values()::get).allMatch(isSample::apply))
                    .isTrue();
        });

        assertThat(writesOf(effects)).isZero();
    }

    @Test
    void valueThatTheFunctionHasDroppedIsCollectedButOneThatItHoldsAPartOfStaysTheSame() {
        var shop = ORDERS.as(Shop.class);
        shop.update(all -> {
            WeakReference<Value> dropped = new WeakReference<>(scan(all));
            List<String> held = ((Order) all.values().get(LAST - 1)).items();
            for (int attempt = 0; attempt < 10 && !dropped.refersTo(null); attempt++) {
                System.gc();
            }

            assertThat(dropped.get()).isNull();
            ((Order) all.values().get(LAST - 1)).items().add("first");
            held.add("second");
        });

        assertThat(((Order) shop.read().values().get(LAST - 1)).items()).endsWith("first", "second");
    }

    @Test
    void valuesThatAConstructorMakesUnmodifiableAreNotKept() {
        var shop = shopOf(() -> new Fixed(List.of("a"), Set.of("b")));

        assertThat(writesOf(shop.update(LargeScanTest::scan))).isZero();
    }

    @Test
    void everyChangeInPlaceIsStored() {
        List<Consumer<Order>> changes = List.of(
                order -> order.items().add("d"),
                order -> order.items().sort(null),
                order -> order.items().subList(0, 1).clear(),
                order -> order.items().reversed().set(0, "z"),
                order -> order.items().listIterator().add("z"),
                order -> order.items().removeIf("a"::equals),
                order -> {
                    var items = order.items().iterator();
                    items.next();
                    items.remove();
                },
                order -> order.tags().add("0"),
                order -> ((NavigableSet<String>) order.tags()).descendingSet().pollFirst(),
                order -> order.parts().get("a").add(2),
                order -> order.parts().forEach((_, numbers) -> numbers.add(3)),
                order -> order.parts().keySet().remove("a"),
                order -> order.parts().values().removeIf(List::isEmpty),
                order -> order.parts()
                        .entrySet()
                        .removeIf(entry -> entry.getValue().isEmpty()),
                order -> order.parts().entrySet().stream().forEach(entry -> entry.setValue(List.of(9))),
                order -> ((NavigableMap<String, ?>) order.parts()).headMap("b").clear(),
                order -> order.counts().orElseThrow().merge("a", 1, Integer::sum),
                order -> ((SequencedMap<String, Integer>) order.counts().orElseThrow())
                        .sequencedEntrySet()
                        .getFirst()
                        .setValue(5),
                order -> order.notes().add("new"));
        var shop = ORDERS.as(Shop.class);

        shop.update(all -> all.values().forEach((id, value) -> {
            if (LAST - id < changes.size()) {
                changes.get(LAST - id).accept((Order) value);
            }
        }));

        for (int index = 0; index < changes.size(); index++) {
            Order expected = Order.sample();
            changes.get(index).accept(expected);
            assertThat(shop.read().values().get(LAST - index)).hasToString(expected.toString());
        }
    }

    @Test
    void changeThatNoCollectionReportsIsStored() {
        var copied = shopOf(() -> new Copied(List.of("a")));
        var blobs = shopOf(() -> new Blob(List.of(new byte[20])));
        copied.heapBytes = blobs.heapBytes = 64 << 20;

        copied.update(all -> ((Copied) scan(all)).add("b"));
        blobs.update(all -> ((Blob) scan(all)).chunks().getFirst()[0] = 7);

        assertThat(copied.read().values().get(LAST)).isEqualTo(new Copied(List.of("a", "b")));
        assertThat(((Blob) blobs.read().values().get(LAST)).chunks().getFirst()).startsWith(7);
    }

    @Test
    void functionThatMustKeepTooMuchFailsEvenIfItCatchesTheException() {
        var shop = shopOf(() -> new Blob(List.of(new byte[20])));

        assertThatIllegalStateException()
                .isThrownBy(() ->
                        shop.update(all -> assertThatIllegalStateException().isThrownBy(() -> scan(all))))
                .withMessageContainingAll("Shop.values", "Search with read()");
        assertThat(writesOf(shop.update(all -> all.values().keySet().removeIf(id -> id == LAST))))
                .isEqualTo(1);
    }

    private static StoredRecord<Shop> blobsOf(int length, double shareOfHeap) {
        var shop = shopOf(() -> new Blob(List.of(new byte[length])));
        shop.heapBytes = (long) (SIZE * (140L + length) / shareOfHeap);
        return shop;
    }

    @Test
    void byteArraysThatTakeAThirdOfTheHeapCanBeScanned() {
        for (int length : new int[] {16, 1000}) {
            assertThat(writesOf(blobsOf(length, 1 / 3.0).update(LargeScanTest::scan)))
                    .isZero();
        }
    }

    @Test
    void recordAtItsHeapLimitLeavesAScanLess() {
        var shop = blobsOf(1000, 0.7);

        assertThatIllegalStateException()
                .isThrownBy(
                        () -> shop.update(all -> all.values().headMap(SIZE / 3).forEach((_, _) -> {})))
                .withMessageContaining("Search with read()");
    }

    @Test
    void cachedBoxesAndEnumConstantsCostOnlyTheirReferences() {
        var cached = shopOf(() -> Sheet.of(7));
        var allocated = shopOf(() -> Sheet.of(7000));
        cached.heapBytes = allocated.heapBytes = 44 << 20;

        assertThat(writesOf(cached.update(LargeScanTest::scan))).isZero();
        assertThatIllegalStateException().isThrownBy(() -> allocated.update(LargeScanTest::scan));
    }

    @Test
    void lentValueIsSerializedWithPlainCollections() throws Exception {
        Page page = new Page(List.of("a"), new TreeSet<>(Set.of("b")), Map.of("c", List.of(1)));
        List<Value> returned = new ArrayList<>();
        shopOf(() -> page).update(all -> returned.add(scan(all)));

        var bytes = new ByteArrayOutputStream();
        try (var out = new ObjectOutputStream(bytes)) {
            out.writeObject(returned.getFirst());
        }

        try (var in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            Page copy = (Page) in.readObject();
            assertThat(copy).isEqualTo(page);
            assertThat(copy.tags()).isExactlyInstanceOf(TreeSet.class);
        }
    }

    @Test
    void manyLookupsBecomeAScanThatTakesNoFurtherHeap() {
        var shop = new StoredRecord<>(Shop.class);
        shop.heapBytes = 12 << 20;

        Workspace.Effects effects =
                shop.update(all -> assertThat(IntStream.range(0, 200_000).anyMatch(all.ids()::contains))
                        .isFalse());

        assertThat(effects.parts()).singleElement().matches(part -> part.scanned());
    }
}
