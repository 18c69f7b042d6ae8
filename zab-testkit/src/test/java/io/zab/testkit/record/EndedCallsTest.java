package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.DeadlinePassedException;
import io.zab.MetricsListener;
import io.zab.NotAppliedException;
import io.zab.OverloadedException;
import io.zab.PayloadTooLargeException;
import io.zab.Replicated;
import io.zab.Role;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.record.Shop.Blocker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a refused, failed or cancelled call of a record leaves behind. */
@Timeout(120)
class EndedCallsTest {
    private static final Duration LONG = Duration.ofMinutes(20);

    @Test
    void functionCannotReadItsOwnRecordOutsideItsTransaction() {
        try (var cluster = TestCluster.start(1, Shop::addTo)) {
            Replicated<Shop> shop = cluster.get(1);
            List<Supplier<CompletableFuture<?>>> reads =
                    List.of(shop::read, shop::readLocal, () -> shop.await(Optional::of, LONG));

            assertThat(reads)
                    .allSatisfy(read -> assertThat(
                                    shop.update(_ -> failureOf(read.get())).join())
                            .isInstanceOf(NotAppliedException.class)
                            .hasMessageContaining("Use the function's argument"));
        }
    }

    @Test
    void functionMayReadAnotherRecordAndItsStageItsOwn() {
        try (var cluster = TestCluster.start(1, (ZabNodeBuilder builder) -> {
            Replicated<Shop> other = Replicated.of(2, "other", Shop.class);
            return List.of(Shop.addTo(builder.mount(other.mount())), other);
        })) {
            Replicated<Shop> shop = cluster.get(1).getFirst();
            Replicated<Shop> other = cluster.get(1).getLast();
            other.update(all -> all.add("a")).join();

            Shop seen = shop.update(all -> all.counts()
                            .put("copy", other.read().join().counts().get("a")))
                    .thenCompose(_ -> shop.read())
                    .join();

            assertThat(seen.counts()).containsEntry("copy", 1L);
            assertThat(shop.await(_ -> Optional.of(shop.readLocal().join()), LONG)
                            .join())
                    .isEqualTo(seen);
        }
    }

    @Test
    void updateThatFailsBeforeItIsProposedCountsOnceUnlessItsFunctionThrew() {
        try (var cluster = TestCluster.start(
                        1, (ZabNodeBuilder builder) -> Shop.addTo(builder.outstandingMax(8, 1 << 24)));
                var blocker = new Blocker()) {
            Replicated<Shop> shop = cluster.get(1);
            List<Class<?>> counted = new CopyOnWriteArrayList<>();
            cluster.node(1).addMetricsListener(new MetricsListener() {
                @Override
                public void onProposal(long submittedNanos, Throwable failure) {
                    if (failure != null) {
                        counted.add(failure.getClass());
                    }
                }
            });

            failureOf(shop.execute(_ -> {
                throw new OverloadedException("of another service");
            }));
            failureOf(shop.execute(all -> all.blobs().put(1L, new byte[2 << 20])));
            var _ = shop.execute(_ -> blocker.block(), LONG);
            blocker.awaitBlocked();
            failureOf(shop.update(all -> all.add("late"), Duration.ofMillis(50)));
            for (int i = 0; i < 7; i++) {
                var _ = shop.execute(_ -> {}, LONG);
            }
            failureOf(shop.update(all -> all.add("surplus")));

            assertThat(counted)
                    .containsExactly(
                            PayloadTooLargeException.class, DeadlinePassedException.class, OverloadedException.class);
        }
    }

    @Test
    void cancelledCallsHoldNothingWithoutAQuorum() {
        try (var cluster = TestCluster.start(
                3,
                (ZabNodeBuilder builder) ->
                        Shop.addTo(builder.outstandingMax(8, 1 << 24).waitForRoom(true)))) {
            Replicated<Shop> shop = cluster.get(1);
            Function<Shop, Optional<Long>> count =
                    all -> Optional.ofNullable(all.counts().get("a"));
            cluster.isolate(1);
            cluster.await(() -> cluster.node(1).status().role() == Role.LOOKING);

            for (int i = 0; i < 1000; i++) {
                assertThat(shop.await(count, LONG).cancel(false)).isTrue();
                assertThat(shop.update(all -> all.add("a"), LONG).cancel(false)).isTrue();
            }
            CompletableFuture<Long> waiter = shop.await(count, LONG);
            CompletableFuture<Long> update = shop.update(all -> all.add("a"), LONG);
            cluster.heal();

            assertThat(List.of(waiter.join(), update.join())).containsOnly(1L);
        }
    }
}
