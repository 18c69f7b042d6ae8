package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Replicated;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.record.Shop.Cart;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A function that runs again after a conflict does not store what its earlier run did to an argument. */
@Timeout(120)
class CapturedArgumentTest {
    @Test
    void secondRunFailsIfTheFirstHasChangedTheArgumentButNotIfItPutsACopy() {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            Cart argument = new Cart(new ArrayList<>(List.of("tea")));

            assertThat(failureOf(addGiftInTwoRuns(cluster, "same", () -> argument)))
                    .hasMessageContainingAll("ran again", "Shop.carts");
            addGiftInTwoRuns(cluster, "copy", () -> new Cart(new ArrayList<>(List.of("tea"))))
                    .join();

            Shop stored = cluster.get(3).read().join();
            assertThat(stored.carts()).containsOnlyKeys("copy");
            assertThat(stored.carts().get("copy").items()).containsExactly("tea", "gift");
        }
    }

    /** Another node changes what the first run has read. */
    private static CompletableFuture<Void> addGiftInTwoRuns(
            TestCluster<Replicated<Shop>> cluster, String customer, Supplier<Cart> cart) {
        CompletableFuture<Void> hasRead = new CompletableFuture<>();
        CompletableFuture<Void> overtaken = new CompletableFuture<>();
        CompletableFuture<Void> update = cluster.get(1).execute(shop -> {
            shop.add(customer);
            shop.carts().putIfAbsent(customer, cart.get());
            shop.carts().get(customer).items().add("gift");
            hasRead.complete(null);
            overtaken.join();
        });
        hasRead.join();
        try {
            cluster.get(2).execute(shop -> shop.add(customer)).join();
        } finally {
            overtaken.complete(null);
        }
        return update;
    }
}
