package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.DeadlinePassedException;
import io.zab.NodeClosedException;
import io.zab.Replicated;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.record.Shop.Blocker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class AwaitAndWatchTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private void note(String key, Optional<Long> value) {
        events.add(key + "=" + value.map(Object::toString).orElse("removed"));
    }

    private static CompletableFuture<Long> awaitKey(Replicated<Shop> shop, String key) {
        return shop.await(all -> Optional.ofNullable(all.counts().get(key)), WAIT);
    }

    @Test
    void conditionRunsAgainOnlyIfWhatItReadHasChanged() {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            AtomicInteger tests = new AtomicInteger();
            List<CompletableFuture<Long>> waiters = IntStream.range(0, 10_000)
                    .mapToObj(i -> cluster.get(1)
                            .await(
                                    shop -> {
                                        tests.incrementAndGet();
                                        return Optional.ofNullable(shop.counts().get("key " + i));
                                    },
                                    WAIT))
                    .toList();
            CompletableFuture<Integer> scan = cluster.get(1)
                    .await(shop -> Optional.of(shop.counts().size()).filter(size -> size == 20), WAIT);
            cluster.await(() -> tests.get() == 10_000);

            for (int i = 0; i < 20; i++) {
                String key = "key " + i;
                cluster.get(2).update(shop -> shop.add(key)).join();
                assertThat(waiters.get(i).join()).isEqualTo(1);
            }

            assertThat(scan.join()).isEqualTo(20);
            assertThat(tests).hasValue(10_020);
        }
    }

    @Test
    void conditionOnARangeRunsAgainOnlyIfThatRangeHasChanged() {
        try (var cluster = TestCluster.start(1, Shop::addTo)) {
            Replicated<Shop> shop = cluster.get(1);
            AtomicInteger tests = new AtomicInteger();
            List<CompletableFuture<String>> waiters = IntStream.range(0, 1000)
                    .mapToObj(i -> shop.await(
                            all -> {
                                tests.incrementAndGet();
                                return all.counts().subMap(i + "/", i + "0").keySet().stream()
                                        .findFirst();
                            },
                            WAIT))
                    .toList();
            cluster.await(() -> tests.get() == 1000);

            for (int i = 0; i < 20; i++) {
                String key = i + "/event";
                shop.update(all -> all.add(key) + all.add("other")).join();
                assertThat(waiters.get(i).join()).isEqualTo(key);
            }

            assertThat(tests).hasValue(1020);
        }
    }

    @Test
    void watchReportsTheKeysOfADeletedRangeThatLieInItsOwn() throws Exception {
        try (var cluster = TestCluster.start(1, Shop::addTo)) {
            Replicated<Shop> shop = cluster.get(1);
            shop.execute(all -> List.of("a", "b", "c", "d").forEach(all::add)).join();
            try (var _ = shop.watch(all -> all.counts().subMap("b", "d"), this::note)) {
                assertThat(List.of(events.take(), events.take())).containsExactly("b=1", "c=1");

                shop.execute(all -> all.counts().headMap("c").clear()).join();
                shop.execute(all -> all.add("c")).join();

                assertThat(List.of(events.take(), events.take())).containsExactly("b=removed", "c=2");
            }
        }
    }

    @Test
    void eachWaiterEndsByItself() {
        try (var cluster = TestCluster.start(1, Shop::addTo)) {
            Replicated<Shop> shop = cluster.get(1);
            CompletableFuture<Long> patient = awaitKey(shop, "a");
            CompletableFuture<Long> open = awaitKey(shop, "b");

            assertThat(failureOf(shop.await(all -> Optional.of(all.add("a")), WAIT)))
                    .hasMessageContaining("read-only");
            assertThat(failureOf(shop.await(_ -> null, WAIT))).hasMessageContaining("Optional.empty()");
            assertThat(failureOf(shop.await(_ -> Optional.empty(), Duration.ofMillis(50))))
                    .isInstanceOf(DeadlinePassedException.class);
            shop.update(all -> all.add("a")).join();
            assertThat(patient.join()).isEqualTo(1);
            cluster.stop(1);
            assertThat(failureOf(open)).isInstanceOf(NodeClosedException.class);
        }
    }

    @Test
    void cancelledWaiterFreesItsPlace() {
        try (var cluster = TestCluster.start(
                1,
                (ZabNodeBuilder builder) ->
                        Shop.addTo(builder.outstandingMax(4, 1 << 24).waitForRoom(true)))) {
            Replicated<Shop> shop = cluster.get(1);
            for (int i = 0; i < 100; i++) {
                assertThat(awaitKey(shop, "never").cancel(false)).isTrue();
            }
        }
    }

    @Test
    void waiterDoesNotSeeAStateFromBeforeItsCall() {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            int leader = cluster.awaitLeader();
            int behind = cluster.others(leader).getFirst();
            cluster.isolate(behind);
            cluster.get(leader).update(shop -> shop.add("a")).join();

            CompletableFuture<Boolean> seen =
                    cluster.get(behind).await(shop -> Optional.of(shop.counts().containsKey("a")), WAIT);
            cluster.heal();

            assertThat(seen.join()).isTrue();
        }
    }

    @Test
    void watchReportsItsRangeAndThenEachChangeUntilItIsClosed() throws Exception {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            Replicated<Shop> shop = cluster.get(1);
            shop.execute(all -> List.of("b", "a", "z").forEach(all::add)).join();

            try (var _ = shop.watch(all -> all.counts().headMap("m"), this::note)) {
                assertThat(List.of(events.take(), events.take())).containsExactly("a=1", "b=1");
                cluster.get(2)
                        .execute(all -> List.of("z", "b").forEach(all::add))
                        .join();
                assertThat(events.take()).isEqualTo("b=2");
                cluster.get(3).execute(all -> all.counts().clear()).join();
                assertThat(List.of(events.take(), events.take())).containsExactly("a=removed", "b=removed");
            }
            shop.update(all -> all.add("c")).join();
            shop.watch(Shop::counts, (key, _) -> events.add("second watch: " + key));

            assertThat(events.take()).isEqualTo("second watch: c");
        }
    }

    @Test
    void slowOrFailingListenerGetsTheLastValueAndDelaysNoUpdateOrWaiter() throws Exception {
        try (var cluster = TestCluster.start(1, Shop::addTo);
                var blocker = new Blocker()) {
            Replicated<Shop> shop = cluster.get(1);
            shop.watch(Shop::counts, (key, value) -> {
                note(key, value);
                blocker.block();
                throw new IllegalStateException("a bug in the listener");
            });
            shop.update(all -> all.add("a")).join();
            blocker.awaitBlocked();
            for (int i = 0; i < 9; i++) {
                shop.update(all -> all.add("a")).join();
            }
            assertThat(awaitKey(shop, "a").join()).isEqualTo(10);
            blocker.close();

            assertThat(List.of(events.take(), events.take())).containsExactly("a=1", "a=10");
        }
    }

    @Test
    void watchThatIsAddedBeforeTheStartSeesNoStepOfTheReplay() throws Exception {
        try (var cluster = TestCluster.start(3, (id, builder) -> {
            Replicated<Shop> shop = Shop.addTo(builder);
            if (id == 3) {
                shop.watch(Shop::counts, this::note);
            }
            return shop;
        })) {
            cluster.stop(3);
            for (int i = 0; i < 200; i++) {
                cluster.get(1).update(shop -> shop.add("a")).join();
            }
            cluster.start(3);

            assertThat(events.take()).isEqualTo("a=200");
        }
    }

    @Test
    void waiterAndWatchFollowACatchUpBySnapshot() {
        try (var cluster = TestCluster.start(
                3,
                (ZabNodeBuilder builder) ->
                        Shop.addTo(builder.snapshotEvery(10, 1 << 20).segmentBytes(1 << 16)))) {
            int leader = cluster.awaitLeader();
            int behind = cluster.others(leader).getFirst();
            Map<String, Long> mirror = new ConcurrentHashMap<>();
            cluster.get(behind).watch(Shop::counts, (key, value) -> mirror.compute(key, (_, _) -> value.orElse(null)));
            cluster.get(leader).update(shop -> shop.add("old")).join();
            AtomicInteger tests = new AtomicInteger();
            CompletableFuture<Long> waiter = cluster.get(behind)
                    .await(
                            shop -> {
                                tests.incrementAndGet();
                                return Optional.ofNullable(shop.counts().get("new"));
                            },
                            WAIT);
            cluster.await(() -> tests.get() > 0 && mirror.containsKey("old"));

            cluster.isolate(behind);
            cluster.get(leader)
                    .execute(shop -> shop.counts().put("new", shop.counts().remove("old")))
                    .join();
            for (int i = 0; i < 200; i++) {
                byte fill = (byte) i;
                cluster.get(leader)
                        .execute(shop -> shop.blobs().put(1L, new byte[20_000 + fill]))
                        .join();
            }
            cluster.heal();

            assertThat(waiter.join()).isEqualTo(1);
            cluster.await(() -> mirror.equals(Map.of("new", 1L)));
        }
    }
}
