package io.zab.record.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.zab.record.state.PatchFormat;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Vector;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A run that follows another of its update stores no change that the earlier one made to a captured object. */
class RepeatedRunTest {
    record Cart(List<String> items) {}

    record Shop(Map<String, Cart> carts, Map<String, Map<String, List<Integer>>> nested, Map<String, byte[]> blobs) {}

    private final StoredRecord<Shop> shop = new StoredRecord<>(Shop.class);
    private final List<String> items = new ArrayList<>(List.of("tea"));

    private void assertSecondRunFails(Consumer<Shop> function) {
        FirstPuts firstPuts = new FirstPuts();
        shop.run(firstPuts, function);

        assertThatIllegalStateException()
                .isThrownBy(() -> shop.run(firstPuts, function))
                .withMessageContainingAll("ran again", "Shop.", "Put a copy");
    }

    private void assertRunsAgree(Consumer<Shop> function) {
        FirstPuts firstPuts = new FirstPuts();
        long first = PatchFormat.sizeOf(shop.run(firstPuts, function).parts());

        for (int run = 0; run < 2; run++) {
            assertThat(PatchFormat.sizeOf(shop.run(firstPuts, function).parts()))
                    .isEqualTo(first);
        }
    }

    @Test
    void capturedValueThatIsChangedThroughTheMapFailsTheSecondRun() {
        Cart cart = new Cart(items);

        assertSecondRunFails(all -> {
            all.carts().putIfAbsent("a", cart);
            all.carts().get("a").items().add("gift");
        });
    }

    @Test
    void capturedPartOfANewValueFailsTheSecondRun() {
        List<Integer> numbers = new ArrayList<>(List.of(1));

        assertSecondRunFails(all ->
                all.carts().computeIfAbsent("a", _ -> new Cart(items)).items().add("gift"));
        assertSecondRunFails(all -> {
            all.nested().put("a", new HashMap<>(Map.of("b", numbers)));
            all.nested().get("a").get("b").replaceAll(number -> number + 1);
        });
    }

    @Test
    void capturedMapOrArrayFailsTheSecondRun() {
        Map<String, List<Integer>> map = new HashMap<>(Map.of("b", List.of(1)));
        byte[] counter = {0};

        assertSecondRunFails(all -> {
            all.nested().put("a", map);
            map.compute("b", (_, numbers) -> List.of(numbers.getFirst() + 1));
        });
        assertSecondRunFails(all -> {
            counter[0]++;
            all.blobs().put("a", counter);
        });
    }

    @Test
    void capturedValueThatDoesNotChangeMayBePutAgain() {
        assertRunsAgree(all -> all.carts().put("a", new Cart(items)));
    }

    @Test
    void twoPutsWithinOneRunMayDiffer() {
        assertRunsAgree(all -> {
            Cart copy = new Cart(new ArrayList<>(items));
            all.carts().put("a", copy);
            all.carts().get("a").items().add("gift");
            all.carts().put("b", copy);
        });
    }

    @Test
    void capturedObjectMayBeFilledWithEqualContentsInEachRun() {
        Map<String, List<Integer>> scratch = new HashMap<>();

        assertRunsAgree(all -> {
            scratch.clear();
            scratch.put("b", new ArrayList<>(List.of(1000)));
            all.nested().put("a", scratch);
            scratch.put("c", List.of());
            all.nested().put("b", scratch);
        });
    }

    @Test
    @SuppressWarnings("JdkObsolete")
    void anotherThreadMayChangeAThreadSafeCollectionDuringARun() {
        Map<String, List<Integer>> map = new ConcurrentHashMap<>();
        List<List<String>> lists =
                List.of(new CopyOnWriteArrayList<>(), Collections.synchronizedList(items), new Vector<>());

        FirstPuts firstPuts = new FirstPuts();
        for (String name : List.of("ann", "bob")) {
            Workspace.Effects effects = shop.run(firstPuts, all -> {
                all.nested().put("a", map);
                lists.forEach(list -> all.carts().put("cart" + all.carts().size(), new Cart(list)));
                CompletableFuture.runAsync(() -> {
                            map.put(name, List.of());
                            lists.forEach(list -> list.add(name));
                        })
                        .join();
            });

            assertThat(StoredRecord.writesOf(effects)).isEqualTo(4);
        }
    }

    @Test
    void callerMayChangeItsObjectBetweenTwoRuns() {
        Consumer<Shop> function = all -> all.carts().put("a", new Cart(items));
        FirstPuts firstPuts = new FirstPuts();
        shop.run(firstPuts, function);

        items.add("jam");

        assertThat(StoredRecord.writesOf(shop.run(firstPuts, function))).isEqualTo(1);
    }

    @Test
    void anotherUpdateMayPutTheChangedObject() {
        shop.update(all -> all.carts().put("a", new Cart(items)));
        items.add("jam");
        shop.update(all -> all.carts().put("a", new Cart(items)));

        assertThat(shop.read().carts().get("a").items()).containsExactly("tea", "jam");
    }
}
