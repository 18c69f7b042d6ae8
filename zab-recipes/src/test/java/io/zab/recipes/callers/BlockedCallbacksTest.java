package io.zab.recipes.callers;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.config.TypedEntry;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkGroup;
import io.zab.recipes.work.WorkHandler;
import io.zab.testkit.cluster.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Waiting for a recipe while the application's callbacks occupy every callback thread. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class BlockedCallbacksTest {
    /** More than the pool has threads. */
    private static final int MANY = 400;

    private static void assertAllItemsStart(CoordinationOptions options, BiConsumer<Coordination, String> start)
            throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(1, options)) {
            Coordination zab = cluster.get(1);
            WorkGroup group = zab.workGroup("g");
            IntStream.range(0, MANY)
                    .mapToObj(i -> group.put("i" + i, 1))
                    .toList()
                    .forEach(CompletableFuture::join);
            CountDownLatch started = new CountDownLatch(MANY);
            group.join(1, new WorkHandler() {
                @Override
                public void start(String item, Hold hold) {
                    start.accept(zab, item);
                    zab.counter("started").addAndGet(1).join();
                    started.countDown();
                }

                @Override
                public CompletionStage<?> stop(String item) {
                    return CompletableFuture.completedFuture(null);
                }
            });
            started.await();
            assertThat(zab.counter("started").get().get()).isEqualTo(MANY);
        }
    }

    @Test
    void handlersMayWaitForAFutureThatIsNotZabs() throws Exception {
        assertAllItemsStart(
                Callers.LONG_LEASE,
                (zab, item) -> CompletableFuture.allOf(
                                zab.config().get(item), zab.counter("c").get())
                        .join());
    }

    @Test
    void handlersMayWaitOnTheOnlyThreadOfTheApplicationsExecutor() throws Exception {
        ExecutorService single = Executors.newSingleThreadExecutor();
        try {
            assertAllItemsStart(
                    Callers.LONG_LEASE.executor(single),
                    (zab, item) -> zab.config()
                            .as(Codec.strings())
                            .get(item)
                            .thenCompose(_ -> zab.counter("c").addAndGet(1))
                            .runAfterBoth(zab.counter("d").get(), () -> {})
                            .join());
        } finally {
            single.shutdownNow();
        }
    }

    @Test
    void stagesMayWaitForAFutureThatIsNotZabs() throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(1, Callers.LONG_LEASE)) {
            Coordination zab = cluster.get(1);
            List<CompletableFuture<?>> stages = new ArrayList<>();
            for (int i = 0; i < MANY; i++) {
                stages.add(zab.latch("go", 1)
                        .await(Callers.LONG)
                        .thenRun(() -> CompletableFuture.allOf(zab.counter("c").addAndGet(1))
                                .join()));
            }
            zab.latch("go", 1).countDown("test").get();
            CompletableFuture.allOf(stages.toArray(CompletableFuture[]::new)).get();
            assertThat(zab.counter("c").get().get()).isEqualTo(MANY);
        }
    }

    @Test
    void everyRecipeAnswersItsWaitersWhileTheExecutorRunsNothing() throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(1, Callers.LONG_LEASE.executor(_ -> {}))) {
            Coordination zab = cluster.get(1);
            zab.lock("a").tryAcquire(Callers.LONG).get().orElseThrow().release().get();
            WorkQueue<String> queue = zab.queue("q", Codec.strings());
            queue.offer("m").get();
            assertThat(queue.takeBlocking(Callers.LONG, Callers.LONG)
                            .orElseThrow()
                            .ack()
                            .get())
                    .isTrue();
            zab.config().as(Codec.strings()).register("k", "v").registered().get();
            assertThat(zab.config().as(Codec.strings()).get("k").get())
                    .map(TypedEntry::value)
                    .hasValue("v");
            zab.latch("l", 1).countDown("test").get();
            assertThat(zab.latch("l", 1).awaitBlocking(Callers.LONG)).isTrue();
            assertThat(zab.barrier("b", 1).arriveBlocking(Callers.LONG)).isPresent();
            assertThat(zab.semaphore("s", 2).tryAcquireBlocking(2, Callers.LONG))
                    .isPresent();
        }
    }

    @Test
    void waiterDoesNotRunAStageOfTheSameFuture() throws Exception {
        try (TestCluster<Coordination> cluster = Callers.cluster(1, Callers.LONG_LEASE.executor(_ -> {}))) {
            Hold first = cluster.get(1).lock("a").acquireBlocking();
            CompletableFuture<Hold> next = cluster.get(1).lock("a").acquire();
            CompletableFuture<Thread> stage = next.thenApply(_ -> Thread.currentThread());
            first.close();
            assertThat(next.get().isValid()).isTrue();
            assertThat(stage.get()).isNotSameAs(Thread.currentThread());
        }
    }
}
