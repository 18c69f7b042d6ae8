package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.DeadlinePassedException;
import io.zab.NodeClosedException;
import io.zab.OutcomeUnknownException;
import io.zab.OverloadedException;
import io.zab.Replicated;
import io.zab.Role;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.record.Shop.Blocker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Updates under conflicts, limits, deadlines, cancellation and the loss of their node or its quorum. */
@Timeout(120)
class UpdateLifecycleTest {
    private static final Duration SHORT = Duration.ofMillis(100);

    @Test
    void functionRunsAgainIfAnotherNodeChangesWhatItRead() {
        try (var cluster = TestCluster.start(3, Shop::addTo);
                var blocker = new Blocker()) {
            AtomicInteger runs = new AtomicInteger();
            CompletableFuture<Long> slow = cluster.get(1).update(shop -> {
                runs.incrementAndGet();
                blocker.block();
                return shop.add("a");
            });
            blocker.awaitBlocked();
            cluster.get(2).update(shop -> shop.add("a")).join();
            blocker.close();

            assertThat(slow.join()).isEqualTo(2);
            assertThat(runs).hasValue(2);
        }
    }

    @Test
    void exceptionFromAStaleStateIsNotReported() {
        try (var cluster = TestCluster.start(3, Shop::addTo);
                var blocker = new Blocker()) {
            CompletableFuture<String> first = cluster.get(1).update(shop -> {
                blocker.block();
                return shop.counts().firstKey();
            });
            blocker.awaitBlocked();
            cluster.get(2).update(shop -> shop.add("a")).join();
            blocker.close();

            assertThat(first.join()).isEqualTo("a");
        }
    }

    @Test
    void updatesOfAllNodesToOneKeyKeepTheirOrderAndApplyOnce() {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            List<List<CompletableFuture<Long>>> byNode =
                    List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
            for (int i = 0; i < 3000; i++) {
                byNode.get(i % 3).add(cluster.get(i % 3 + 1).update(shop -> shop.add("a")));
            }

            List<List<Long>> results = byNode.stream()
                    .map(all -> all.stream().map(CompletableFuture::join).toList())
                    .toList();
            assertThat(results).allSatisfy(own -> assertThat(own).isSorted());
            assertThat(results.stream().flatMap(List::stream).sorted().toList())
                    .isEqualTo(LongStream.rangeClosed(1, 3000).boxed().toList());
            cluster.assertReplicasAgree();
            cluster.assertStateSurvivesRestore();
        }
    }

    @Test
    void deadlineAndCancellationWithdrawUpdatesBehindAStalledFunction() {
        try (var cluster = TestCluster.start(1, Shop::addTo);
                var blocker = new Blocker()) {
            Replicated<Shop> shop = cluster.get(1);
            CompletableFuture<Void> stalled = shop.execute(all -> {
                blocker.block();
                all.add("stalled");
            });
            blocker.awaitBlocked();
            CompletableFuture<Long> late = shop.update(all -> all.add("late"), SHORT);
            shop.update(all -> all.add("cancelled")).cancel(false);
            CompletableFuture<Long> kept = shop.update(all -> all.add("kept"));

            assertThat(failureOf(late)).isInstanceOf(DeadlinePassedException.class);
            stalled.cancel(false);
            blocker.close();

            assertThat(kept.join()).isEqualTo(1);
            assertThat(shop.read().join().counts()).containsOnlyKeys("kept");
        }
    }

    @Test
    void updateWithoutALeaderIsNotAppliedLater() {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            cluster.isolate(1);
            cluster.await(() -> cluster.node(1).status().role() == Role.LOOKING);

            assertThat(failureOf(cluster.get(1).update(shop -> shop.add("late"), SHORT)))
                    .isInstanceOf(DeadlinePassedException.class)
                    .hasMessageContaining("is not ready");
            CompletableFuture<Long> patient = cluster.get(1).update(shop -> shop.add("patient"));
            cluster.heal();

            assertThat(patient.join()).isEqualTo(1);
            assertThat(cluster.get(2).read().join().counts()).containsOnlyKeys("patient");
        }
    }

    @Test
    void proposedUpdateWithoutAnAnswerHasAnUnknownOutcome() {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            int leader = cluster.awaitLeader();
            cluster.others(leader).forEach(cluster::pause);
            CompletableFuture<Long> update = cluster.get(leader).update(shop -> shop.add("a"), Duration.ofMillis(500));

            Throwable failure = failureOf(update);
            cluster.others(leader).forEach(cluster::resume);
            long later = cluster.get(leader).update(shop -> shop.add("a")).join();

            // After a stall of the machine, the leader has stepped down before it could propose.
            assertThat(failure).isInstanceOfAny(OutcomeUnknownException.class, DeadlinePassedException.class);
            assertThat(later).isBetween(1L, failure instanceof OutcomeUnknownException ? 2L : 1L);
        }
    }

    @Test
    void surplusUpdatesAreRefusedAndCapacityReturns() {
        try (var cluster = TestCluster.start(
                        1, (ZabNodeBuilder builder) -> Shop.addTo(builder.outstandingMax(8, 1 << 24)));
                var blocker = new Blocker()) {
            Replicated<Shop> shop = cluster.get(1);
            List<CompletableFuture<Void>> accepted = IntStream.range(0, 8)
                    .mapToObj(_ -> shop.execute(_ -> blocker.block()))
                    .toList();

            assertThat(failureOf(shop.update(all -> all.add("a")))).isInstanceOf(OverloadedException.class);
            blocker.close();
            accepted.forEach(CompletableFuture::join);

            assertThat(shop.update(all -> all.add("a")).join()).isEqualTo(1);
        }
    }

    @Test
    void tenThousandVirtualThreadsWaitForRoom() throws Exception {
        try (var cluster = TestCluster.start(
                        3,
                        (ZabNodeBuilder builder) ->
                                Shop.addTo(builder.outstandingMax(256, 1 << 24).waitForRoom(true)));
                var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Long>> results = IntStream.range(0, 10_000)
                    .mapToObj(i -> callers.submit(() -> cluster.get(i % 3 + 1)
                            .update(shop -> shop.add("key " + i % 10))
                            .get()))
                    .toList();
            for (Future<Long> result : results) {
                result.get();
            }

            assertThat(cluster.get(1).read().join().counts().values())
                    .hasSize(10)
                    .containsOnly(1000L);
        }
    }

    @Test
    void closeEndsEveryUpdateAndTheRecordsThreads() {
        try (var cluster = TestCluster.start(1, Shop::addTo);
                var blocker = new Blocker()) {
            Replicated<Shop> shop = cluster.get(1);
            Thread updater = shop.update(_ -> Thread.currentThread()).join();
            CompletableFuture<Void> stalled = shop.execute(_ -> blocker.block());
            blocker.awaitBlocked();
            CompletableFuture<Long> queued = shop.update(all -> all.add("a"));

            cluster.stop(1);

            assertThat(List.of(stalled, queued, shop.update(all -> all.add("a"))))
                    .allSatisfy(update -> assertThat(failureOf(update)).isInstanceOf(NodeClosedException.class));
            cluster.await(() -> !updater.isAlive());
        }
    }

    @Test
    void blockedStageDelaysNoOtherCaller() {
        try (var cluster = TestCluster.start(1, Shop::addTo);
                var first = new Blocker();
                var stage = new Blocker()) {
            Replicated<Shop> shop = cluster.get(1);
            var _ = shop.execute(_ -> first.block()).thenRun(stage::block);
            first.close();
            stage.awaitBlocked();

            assertThat(shop.update(all -> all.add("a")).join()).isEqualTo(1);
        }
    }
}
