package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.DeadlinePassedException;
import io.zab.Replicated;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.record.Shop.Blocker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Functions and conditions that outlast their deadline, and those that are only slow. */
@Timeout(180)
class OverdueFunctionTest {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofMinutes(2);

    enum Kind {
        UPDATE,
        AWAIT;

        CompletableFuture<?> call(Replicated<Shop> shop, Consumer<Shop> code, Duration deadline) {
            return this == UPDATE
                    ? shop.execute(code, deadline)
                    : shop.await(
                            all -> {
                                code.accept(all);
                                return Optional.of(true);
                            },
                            deadline);
        }

        /** Repeats a call whose deadline passes before it has begun. */
        CompletableFuture<?> begin(Replicated<Shop> shop, Consumer<Shop> code) {
            CompletableFuture<Boolean> begun = new CompletableFuture<>();
            while (true) {
                CompletableFuture<?> call = call(
                        shop,
                        all -> {
                            if (begun.complete(true)) {
                                code.accept(all);
                            }
                        },
                        SHORT);
                CompletableFuture.anyOf(begun, call.handle((_, _) -> true)).join();
                if (begun.isDone()) {
                    return call;
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void endlessLoopOverAMapEndsAtItsDeadline(Kind kind) {
        try (var cluster = TestCluster.start(1, Shop::addTo)) {
            CompletableFuture<?> endless = kind.begin(cluster.get(1), all -> {
                while (!all.counts().containsKey("never")) {
                    Thread.onSpinWait();
                }
            });

            assertThat(failureOf(endless)).isInstanceOf(DeadlinePassedException.class);
            kind.call(cluster.get(1), _ -> {}, LONG).join();
        }
    }

    @ParameterizedTest
    @EnumSource
    void blockedCallIsInterruptedEvenIfItWasCancelled(Kind kind) {
        try (var cluster = TestCluster.start(1, Shop::addTo);
                var blocker = new Blocker()) {
            kind.begin(cluster.get(1), _ -> blocker.block()).cancel(false);

            kind.call(cluster.get(1), _ -> {}, Duration.ofSeconds(30)).join();
        }
    }

    @Test
    void overdueFunctionThatCatchesItsExceptionStoresNothing() {
        try (var cluster = TestCluster.start(1, Shop::addTo)) {
            CompletableFuture<?> late = Kind.UPDATE.begin(cluster.get(1), all -> {
                try {
                    while (all.add("a") > 0) {
                        Thread.onSpinWait();
                    }
                } catch (IllegalStateException _) {
                    // It returns as if it had succeeded.
                }
            });

            assertThat(failureOf(late))
                    .isInstanceOf(DeadlinePassedException.class)
                    .hasMessageContaining("its own function was still running");
            assertThat(cluster.get(1).update(all -> all.add("a")).join()).isOne();
        }
    }

    @Test
    @Tag("integration")
    void noInterruptReachesTheNextFunction() {
        try (var cluster = TestCluster.start(1, Shop::addTo)) {
            Replicated<Shop> shop = cluster.get(1);
            AtomicInteger interrupted = new AtomicInteger();
            for (int round = 0; round < 200; round++) {
                long until = System.nanoTime() + 5_000_000 + round * 20_000L;
                var _ = shop.execute(_ -> spinUntil(until), Duration.ofMillis(5));
                shop.execute(
                                _ -> {
                                    spinUntil(until + 2_000_000);
                                    interrupted.addAndGet(Thread.interrupted() ? 1 : 0);
                                },
                                LONG)
                        .join();
            }

            assertThat(interrupted).hasValue(0);
        }
    }

    private static void spinUntil(long nanos) {
        while (System.nanoTime() - nanos < 0) {
            Thread.onSpinWait();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("integration")
    void onlyTheNodeWhoseCallIsOverdueIsNotReady(Kind kind) {
        try (var cluster = TestCluster.start(3, Shop::addTo);
                var slow = new Blocker()) {
            CompletableFuture<?> patient = kind.call(
                    cluster.get(2),
                    all -> {
                        slow.block();
                        assertThat(all.counts()).isEmpty();
                    },
                    LONG);
            slow.awaitBlocked();
            CompletableFuture<Void> answer = new CompletableFuture<>();
            var _ = kind.begin(cluster.get(1), _ -> answer.join());

            cluster.await(() -> cluster.node(1).health().ready().reason().contains("after its deadline"));
            assertThat(cluster.node(1).health().ready().ok()).isFalse();
            assertThat(cluster.node(1).status().ready()).isFalse();
            assertThat(cluster.node(1).health().live().ok()).isTrue();
            assertThat(cluster.node(2).health().ready().reason()).doesNotContain("stalled");

            slow.close();
            patient.join();
            answer.complete(null);
            cluster.await(() -> cluster.node(1).health().ready().ok());
        }
    }

    @Test
    @Tag("long")
    void nodeIsNotLiveAMinuteAfterTheDeadlineUntilTheFunctionReturns() throws Exception {
        try (var cluster = TestCluster.start(1, Shop::addTo)) {
            CompletableFuture<Void> answer = new CompletableFuture<>();
            long start = System.nanoTime();
            var _ = Kind.UPDATE.begin(cluster.get(1), _ -> answer.join());

            while (cluster.node(1).health().live().ok()) {
                assertThat(failureOf(cluster.get(1).execute(_ -> {}, Duration.ofSeconds(1))))
                        .isInstanceOf(DeadlinePassedException.class);
            }
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMinutes(1));

            answer.complete(null);
            cluster.await(() -> cluster.node(1).health().live().ok());
        }
    }
}
