package io.zab.recipes.callers;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Coordination;
import io.zab.testkit.cluster.TestCluster;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The recipes on the workers of a fork-join pool, whose waits the JDK uses to run other queued tasks. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PoolWorkersTest {
    private final TestCluster<Coordination> cluster = Callers.cluster(1, Callers.LONG_LEASE);
    private final Coordination zab = cluster.get(1);
    /** It may add three threads, fewer than the tasks that block. */
    private final ForkJoinPool pool = new ForkJoinPool(
            2, ForkJoinPool.defaultForkJoinWorkerThreadFactory, null, false, 0, 5, 1, null, 1, TimeUnit.MINUTES);

    @AfterEach
    void close() {
        cluster.close();
        pool.shutdownNow();
    }

    /** Queues the tasks from a worker, so that they are in that worker's own queue. */
    private void runAll(int count, Callable<?> task) throws Exception {
        List<CompletableFuture<Void>> tasks = CompletableFuture.supplyAsync(
                        () -> IntStream.range(0, count)
                                .mapToObj(_ -> CompletableFuture.runAsync(() -> call(task), pool))
                                .toList(),
                        pool)
                .get();
        for (CompletableFuture<Void> each : tasks) {
            each.get();
        }
    }

    private static void call(Callable<?> task) {
        try {
            task.call();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void tasksThatEachTakeALockAllFinish() throws Exception {
        AtomicInteger granted = new AtomicInteger();
        runAll(40, () -> {
            try (var _ = zab.lock("a").acquireBlocking()) {
                granted.incrementAndGet();
            }
            try (var _ = zab.lock("a").acquire().join()) {
                return granted.incrementAndGet();
            }
        });
        assertThat(granted).hasValue(80);
    }

    @Test
    void taskThatWaitsInsideALockLetsNoOtherTaskIn() throws Exception {
        Lock lock = zab.lock("a").asLock();
        runAll(40, () -> {
            lock.lock();
            try {
                long seen = zab.counter("c").get().get();
                assertThat(zab.counter("c").compareAndSet(seen, seen + 1).join())
                        .isTrue();
                return seen;
            } finally {
                lock.unlock();
            }
        });
        assertThat(zab.counter("c").get().get()).isEqualTo(40);
    }
}
