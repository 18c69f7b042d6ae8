package io.zab.examples.docs.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Replicated;
import io.zab.Since;
import io.zab.ZabNodeBuilder;
import io.zab.examples.docs.shop.Shop.Status;
import io.zab.examples.docs.shop.Shop.Timer;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows "Change it in a release" in docs/develop/replicated-record.md. */
@Tag("integration")
@Timeout(240)
class RecordReleasePageTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** The second release. */
    static final class Second {
        record Order(String item, Status status, @Since(2) Optional<String> coupon) {}

        record Shop(
                Map<String, Integer> stock,
                Map<UUID, Order> orders,
                SortedSet<Timer> timers,
                Set<UUID> outbox,
                @Since(2) Map<String, Long> views) {}

        private Second() {}

        static void countView(Replicated<Shop> shop, String item) throws Exception {
            if (shop.mount().activeVersion() >= 2) {
                shop.execute(all -> all.views().merge(item, 1L, Long::sum)).get();
            }
        }
    }

    enum MoreStatus {
        OPEN,
        PAID,
        EXPIRED,
        REFUNDED
    }

    record RefundableOrder(String item, MoreStatus status) {}

    record RefundingShop(
            Map<String, Integer> stock, Map<UUID, RefundableOrder> orders, SortedSet<Timer> timers, Set<UUID> outbox) {}

    private final Map<Integer, Class<? extends Record>> releases = new ConcurrentHashMap<>();
    private final UUID id = new UUID(1, 2);

    @Test
    void addedComponentsAreStoredOnlyAfterTheLastRestart() throws Exception {
        try (var cluster = TestCluster.start(3, this::mount)) {
            Replicated<Shop> old = as(cluster.get(3));
            old.execute(all -> all.stock().put("lamp", 5)).get();
            old.update(all -> all.order(id, "lamp")).get();
            restart(cluster, 1, Second.Shop.class);
            restart(cluster, 2, Second.Shop.class);
            restart(cluster, 2, Shop.class); // a rollback
            restart(cluster, 2, Second.Shop.class);
            Replicated<Second.Shop> shop = as(cluster.get(1));

            Second.countView(shop, "lamp");
            var coupon = new Second.Order("lamp", Status.OPEN, Optional.of("spring"));
            var waiting = shop.execute(all -> all.orders().put(id, coupon), Duration.ofMinutes(3));
            assertThat(shop.update(all -> all.orders().get(id).coupon()).get()).isEmpty();
            assertThat(shop.read().get().views()).isEmpty();
            assertThat(waiting).isNotDone();

            restart(cluster, 3, Second.Shop.class);
            waiting.get();
            Second.countView(shop, "lamp");
            assertThat(shop.read().get().views()).isEqualTo(Map.of("lamp", 1L));
            assertThat(shop.read().get().orders()).isEqualTo(Map.of(id, coupon));
            cluster.assertReplicasAgree();
        }
    }

    @Test
    void newEnumConstantFailsOnlyTheOldNodesReadsOfThatEntry() throws Exception {
        try (var cluster = TestCluster.start(3, this::mount)) {
            restart(cluster, 1, RefundingShop.class);
            Replicated<RefundingShop> shop = as(cluster.get(1));
            Replicated<Shop> old = as(cluster.get(2));

            shop.execute(all -> all.orders().put(id, new RefundableOrder("lamp", MoreStatus.REFUNDED)))
                    .get();

            Shop seen = old.read().get();
            assertThatThrownBy(() -> seen.orders().get(id)).hasMessageContaining("REFUNDED");
            old.execute(all -> all.stock().put("lamp", 1)).get();
            assertThat(old.update(all -> all.order(new UUID(3, 4), "lamp"))
                            .get()
                            .status())
                    .isEqualTo(Status.OPEN);
        }
    }

    private Replicated<?> mount(Integer node, ZabNodeBuilder builder) {
        Replicated<?> shop = Replicated.of(1, "shop", releases.getOrDefault(node, Shop.class));
        builder.mount(shop.mount());
        return shop;
    }

    private void restart(TestCluster<?> cluster, int node, Class<? extends Record> release) throws Exception {
        releases.put(node, release);
        cluster.restart(node);
        cluster.node(node).awaitReady(MINUTE);
    }

    @SuppressWarnings("unchecked") // Each test knows which release a node runs.
    private static <S extends Record> Replicated<S> as(Replicated<?> shop) {
        return (Replicated<S>) shop;
    }
}
