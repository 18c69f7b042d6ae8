package io.zab.examples.docs.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.Replicated;
import io.zab.embedded.Zab;
import io.zab.examples.docs.shop.Shop.Order;
import io.zab.examples.docs.shop.Shop.Status;
import io.zab.examples.docs.shop.Shop.Timer;
import io.zab.recipes.job.Schedule;
import io.zab.testkit.Layouts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The examples of docs/develop/replicated-record.md that need one node. */
@Timeout(120)
class RecordPageTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Replicated<Shop> shop = Replicated.of(1, "shop", Shop.class);
    private final Zab zab = Zab.inMemory(node -> node.mount(shop.mount()));
    private final BlockingQueue<String> shown = new LinkedBlockingQueue<>();
    private final List<UUID> receipts = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        zab.close();
    }

    @Test
    void orderTakesOneItemFromTheStock() throws Exception {
        var shop = Replicated.of(1, "shop", Shop.class); // id, name
        Zab zab = Zab.inMemory(node -> node.mount(shop.mount()));

        UUID id = UUID.randomUUID();
        shop.execute(all -> all.stock().put("lamp", 10)).get();
        Order order = shop.update(all -> all.order(id, "lamp")).get();
        int left = shop.read().get().stock().get("lamp");

        zab.close();
        assertThat(order).isEqualTo(new Order("lamp", Status.OPEN));
        assertThat(left).isEqualTo(9);
    }

    @Test
    void repeatedOrderAndRejectedOrderChangeNothing() throws Exception {
        UUID id = orderTheLastLamp();

        assertThat(shop.update(all -> all.order(id, "lamp")).get()).isEqualTo(new Order("lamp", Status.OPEN));
        assertThatThrownBy(shop.update(all -> all.order(UUID.randomUUID(), "lamp"))::get)
                .hasRootCauseMessage("lamp is sold out");

        assertThat(shop.read().get().stock()).isEqualTo(Map.of("lamp", 0));
        assertThat(shop.read().get().orders()).containsOnlyKeys(id);
    }

    @Test
    void waiterLearnsOfThePayment() throws Exception {
        UUID id = orderTheLastLamp();

        CompletableFuture<Order> settled = shop.await(
                all -> Optional.ofNullable(all.orders().get(id)).filter(order -> order.status() != Status.OPEN),
                Duration.ofMinutes(20));

        shop.execute(all -> all.pay(id)).get();
        assertThat(settled.get().status()).isEqualTo(Status.PAID);
    }

    @Test
    void functionDoesNotSeeTheThreadLocalOfItsCaller() throws Exception {
        var user = new InheritableThreadLocal<String>();
        user.set("ann");

        assertThat(shop.update(_ -> Optional.ofNullable(user.get())).get()).isEmpty();
    }

    @Test
    void awaitBeyondTheLimitOnRequestsIsRefused() throws Exception {
        var small = Replicated.of(1, "shop", Shop.class);
        try (var _ = Zab.inMemory(node -> node.mount(small.mount()).outstandingMax(100, 4 << 20))) {
            for (int i = 0; i < 100; i++) {
                assertThat(small.await(_ -> Optional.empty(), MINUTE)).isNotDone();
            }

            assertThatThrownBy(small.await(_ -> Optional.empty(), MINUTE)::get)
                    .hasCauseInstanceOf(OverloadedException.class);
            assertThat(small.update(all -> all.stock().merge("lamp", 1, Integer::sum))
                            .get())
                    .isEqualTo(1);
        }
    }

    @Test
    void watchReportsAnEntryAndItsRemoval() throws Exception {
        shop.execute(all -> all.stock().put("lamp", 3)).get();

        AutoCloseable watch = shop.watch(Shop::stock, (item, count) -> display(item, count.orElse(0)));

        try (watch) {
            assertThat(shown.take()).isEqualTo("lamp 3");
            shop.execute(all -> all.stock().remove("lamp")).get();
            assertThat(shown.take()).isEqualTo("lamp 0");
        }
    }

    @Test
    void jobExpiresOnlyTheOrderThatIsDue() throws Exception {
        UUID due = orderTheLastLamp();
        UUID later = orderTheLastLamp();
        shop.execute(all -> all.timers().add(new Timer(Instant.EPOCH, due))).get();

        zab.job("timers", Schedule.fixedDelay(Duration.ofSeconds(1))).run(_ -> {
            for (Timer timer : shop.read().get().timers()) { // the earliest first
                if (timer.due().isAfter(Instant.now())) {
                    break;
                }
                shop.execute(all -> all.expire(timer)).get();
            }
        });

        shop.await(all -> Optional.of(all.stock().get("lamp")).filter(count -> count == 1), MINUTE)
                .get();
        Shop after = shop.read().get();
        assertThat(after.orders().get(due).status()).isEqualTo(Status.EXPIRED);
        assertThat(after.orders().get(later).status()).isEqualTo(Status.OPEN);
    }

    @Test
    void jobSendsTheReceiptOfARepeatedPaymentOnce() throws Exception {
        UUID paid = orderTheLastLamp();
        shop.execute(all -> all.pay(paid)).get();

        zab.job("receipts", Schedule.fixedDelay(Duration.ofSeconds(1))).run(_ -> {
            for (UUID id : shop.read().get().outbox()) {
                sendReceipt(id);
                shop.execute(all -> all.outbox().remove(id)).get();
            }
        });

        shop.await(all -> Optional.of(true).filter(_ -> all.outbox().isEmpty()), MINUTE)
                .get();
        shop.execute(all -> all.pay(paid)).get();
        assertThat(shop.read().get().outbox()).isEmpty();
        assertThat(receipts).containsExactly(paid);
    }

    @Test
    void backupOpensWithoutANode(@TempDir Path folder) throws Exception {
        UUID id = orderTheLastLamp();
        Path file = folder.resolve("monday.backup");
        zab.node().admin().backup(file, MINUTE).get();

        var copy = Replicated.of(1, "shop", Shop.class);
        Backups.load(file, copy.mount());
        Map<UUID, Order> orders = copy.readLocal().get().orders();

        assertThat(orders).containsOnlyKeys(id);
    }

    @Test
    void updateAboveThePayloadLimitFailsAlone() throws Exception {
        assertThatThrownBy(shop.execute(all -> all.stock().put("x".repeat(1 << 20), 1))::get)
                .hasCauseInstanceOf(PayloadTooLargeException.class);

        orderTheLastLamp();
        assertThat(shop.read().get().stock()).containsOnlyKeys("lamp");
    }

    @Test
    void storedTypesStayCompatible() {
        Layouts.assertCompatible(Replicated.of(1, "shop", Shop.class), Path.of("src/test/layouts/shop.txt"));
    }

    private UUID orderTheLastLamp() throws Exception {
        UUID id = UUID.randomUUID();
        shop.execute(all -> all.stock().put("lamp", 1)).get();
        shop.update(all -> all.order(id, "lamp")).get();
        return id;
    }

    private void display(String item, int count) {
        shown.add(item + " " + count);
    }

    private void sendReceipt(UUID id) {
        receipts.add(id);
    }
}
