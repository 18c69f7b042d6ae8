package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NotAppliedException;
import io.zab.PayloadTooLargeException;
import io.zab.Replicated;
import io.zab.Zxid;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.record.Shop.Cart;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ordinary Java in an update either has its usual effect, or fails only its caller and changes nothing. */
@Timeout(120)
class OrdinaryCodeTest {
    private static TestCluster<Replicated<Shop>> cluster;
    private final Replicated<Shop> here = cluster.get(1);

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(3, Shop::addTo);
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @BeforeEach
    void empty() {
        run(shop -> {
            shop.counts().clear();
            shop.carts().clear();
            shop.blobs().clear();
            shop.outbox().clear();
        });
    }

    private void run(Consumer<Shop> action) {
        here.execute(action).join();
    }

    private static Shop there() {
        return cluster.get(2).read().join();
    }

    @Test
    void valueThatIsChangedInPlaceIsStored() {
        run(shop -> shop.carts()
                .computeIfAbsent("a", _ -> new Cart(new ArrayList<>()))
                .items()
                .add("tea"));
        run(shop -> shop.carts().get("a").items().add("jam"));
        run(shop -> shop.carts().values().parallelStream()
                .forEach(cart -> cart.items().add("egg")));
        run(shop -> shop.blobs().put(1L, new byte[2]));
        run(shop -> shop.blobs().get(1L)[1] = 7);

        assertThat(there().carts()).isEqualTo(Map.of("a", new Cart(List.of("tea", "jam", "egg"))));
        assertThat(there().blobs().get(1L)).containsExactly(0, 7);
    }

    @Test
    void objectThatACallerKeepsCannotChangeTheState() {
        List<String> items = new ArrayList<>(List.of("tea"));
        run(shop -> shop.carts().put("a", new Cart(items)));
        items.add("late");
        here.update(shop -> shop.carts().get("a")).join().items().add("later");

        assertThat(here.read().join().carts().get("a").items()).containsExactly("tea");
    }

    @Test
    void failedFunctionChangesNothingAndSparesItsNeighbours() {
        run(shop -> shop.carts().put("full", new Cart(List.of("a", "b", "c"))));
        List<Consumer<Shop>> mistakes = List.of(
                _ -> {
                    throw new StackOverflowError();
                },
                shop -> shop.counts().put("x", null),
                shop -> shop.counts().get(null),
                shop -> shop.blobs().remove((Object) 1),
                shop -> shop.carts().put("x", new Cart(Arrays.asList("a", null))),
                shop -> shop.carts().get("full").items().add("d"),
                shop -> shop.blobs().put(1L, new byte[2 << 20]),
                shop -> LongStream.range(0, 100_000).forEach(key -> shop.blobs().put(key, new byte[10])),
                shop -> shop.counts().computeIfAbsent("x", _ -> shop.add("y")));

        List<CompletableFuture<Void>> failed = new ArrayList<>();
        List<CompletableFuture<Long>> between = new ArrayList<>();
        for (Consumer<Shop> mistake : mistakes) {
            failed.add(here.execute(shop -> {
                shop.add("lost");
                Thread.currentThread().interrupt();
                mistake.accept(shop);
            }));
            between.add(here.update(shop -> Thread.interrupted() ? -1 : shop.add("kept")));
        }

        assertThat(failed.stream().map(Shop::failureOf))
                .satisfiesExactly(
                        failure -> assertThat(failure).isInstanceOf(StackOverflowError.class),
                        failure -> assertThat(failure).hasMessageContaining("Shop.counts cannot have a null value"),
                        failure -> assertThat(failure).hasMessageContaining("Shop.counts cannot have a null key"),
                        failure -> assertThat(failure).hasMessageContainingAll("Shop.blobs", "Long", "Integer"),
                        failure -> assertThat(failure).hasMessageContainingAll("Shop.carts", "a list contains null"),
                        failure -> assertThat(failure).hasMessageContainingAll("Shop.carts", "a cart holds three"),
                        failure -> assertThat(failure).isInstanceOf(PayloadTooLargeException.class),
                        failure -> assertThat(failure).isInstanceOf(PayloadTooLargeException.class),
                        failure -> assertThat(failure).isInstanceOf(ConcurrentModificationException.class));
        assertThat(between.stream().map(CompletableFuture::join)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
        assertThat(there().counts()).containsOnlyKeys("kept");
        assertThat(there().carts()).isEqualTo(Map.of("full", new Cart(List.of("a", "b", "c"))));
        assertThat(there().blobs()).isEmpty();
    }

    @Test
    void returnedViewRefusesEveryUseButItsEntriesCanBeRead() {
        run(shop -> shop.add("a"));
        Collection<Long> values = here.update(shop -> shop.counts().values()).join();
        List<Map.Entry<String, Long>> entries =
                here.update(shop -> List.copyOf(shop.counts().entrySet())).join();

        assertThatIllegalStateException().isThrownBy(values::size).withMessageContaining("Return a copy");
        assertThatIllegalStateException().isThrownBy(() -> entries.getFirst().setValue(2L));
        assertThat(entries).isEqualTo(List.of(Map.entry("a", 1L)));
    }

    @Test
    void readNeverChangesAndIsReadOnly() {
        run(shop -> shop.add("a"));
        Shop before = here.read().join();
        run(shop -> shop.add("a"));

        assertThat(before.counts()).isEqualTo(Map.of("a", 1L));
        assertThatThrownBy(() -> before.add("a")).hasMessageContaining("read-only");
    }

    @Test
    void functionCannotStartAnotherWriteButAStageCan() {
        List<CompletableFuture<Long>> nested = new ArrayList<>();
        run(_ -> nested.add(cluster.get(2).update(shop -> shop.add("nested"))));
        here.execute(shop -> shop.add("first"))
                .thenRun(() -> run(shop -> shop.add("second")))
                .join();

        assertThat(failureOf(nested.getFirst()))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("several times");
        assertThat(there().counts()).containsOnlyKeys("first", "second");
    }

    @Test
    void updateThatChangesNothingWritesNoCommand() {
        run(shop -> shop.carts().put("a", new Cart(List.of("tea"))));
        Zxid before = cluster.awaitConverged();

        run(shop -> {
            shop.outbox().clear();
            shop.counts().values().removeIf(count -> count > 0);
            shop.carts().put("a", new Cart(shop.carts().get("a").items()));
        });
        assertThat(failureOf(here.execute(shop -> shop.counts().firstKey()))).hasMessageContaining("is empty");

        assertThat(cluster.awaitConverged()).isEqualTo(before);
    }

    @Test
    void largeImportIsSplitAndItsReadsBecomeAScan() {
        List<CompletableFuture<Void>> parts = LongStream.range(0, 20)
                .mapToObj(part -> here.execute(shop -> LongStream.range(part * 5000, (part + 1) * 5000)
                        .forEach(key -> shop.blobs().put(key, new byte[20]))))
                .toList();
        parts.forEach(CompletableFuture::join);

        run(shop -> shop.counts()
                .put(
                        "found",
                        LongStream.range(0, 200_000)
                                .filter(shop.blobs()::containsKey)
                                .count()));

        assertThat(there().counts()).containsEntry("found", 100_000L);
    }
}
