package io.zab.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.NameConflictException;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Locks, read-write locks and semaphores on real nodes, without faults. */
@Timeout(120)
class LockTest {
    private static TestCluster<Coordination> cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(3, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(Duration.ofMinutes(5)));
            builder.mount(zab.mount());
            return zab;
        });
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Returns once the node's earlier requests are applied: its commands are applied in order. */
    private static void sync(int node) throws InterruptedException {
        cluster.get(node).lock("sync-" + node).acquireBlocking().release().join();
    }

    @Test
    void contendersOnAllNodesExcludeEachOtherAndTokensRise() throws Exception {
        List<Long> tokens = new CopyOnWriteArrayList<>();
        AtomicInteger inside = new AtomicInteger();
        ExecutorService threads = Executors.newFixedThreadPool(6);
        List<Future<Integer>> overlaps = new ArrayList<>();
        for (int i = 0; i < 120; i++) {
            FencedLock lock = cluster.get(1 + i % 3).lock("contended");
            overlaps.add(threads.submit(() -> {
                try (Hold hold = lock.acquireBlocking()) {
                    inside.incrementAndGet();
                    tokens.add(hold.token());
                    return inside.decrementAndGet();
                }
            }));
        }
        for (var overlap : overlaps) {
            assertThat(overlap.get()).isZero();
        }
        threads.shutdown();
        assertThat(tokens).hasSize(120).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void tryAcquireOfAHeldLockIsEmptyAndDoesNotQueue() throws Exception {
        Hold hold = cluster.get(1).lock("try").acquireBlocking();
        assertThat(cluster.get(1).lock("try").tryAcquire(Duration.ZERO).get())
                .as("not reentrant")
                .isEmpty();
        assertThat(cluster.get(2).lock("try").tryAcquire(Duration.ofMillis(20)).get())
                .isEmpty();
        sync(2);
        hold.release().get();
        assertThat(cluster.get(3).lock("try").tryAcquire(Duration.ZERO).get()).isPresent();
    }

    @Test
    void secondReleaseDoesNotFreeTheNextHold() throws Exception {
        FencedLock lock = cluster.get(1).lock("twice");
        Hold first = lock.acquireBlocking();
        CompletableFuture<Void> released = first.release();
        assertThat(first.isValid()).isFalse();
        Hold second = lock.acquireBlocking();
        CompletableFuture.allOf(released, first.release()).get();
        assertThat(lock.tryAcquire(Duration.ZERO).get()).isEmpty();
        assertThat(second.isValid()).isTrue();
        assertThat(first.lost()).isNotDone();
    }

    @Test
    void interruptWithdrawsTheRequest() throws Exception {
        FencedLock lock = cluster.get(1).lock("interrupt");
        Hold hold = lock.acquireBlocking();
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        Thread waiter = new Thread(() -> {
            try {
                outcome.complete(lock.acquireBlocking());
            } catch (InterruptedException e) {
                outcome.complete(e);
            }
        });
        waiter.start();
        cluster.await(() -> waiter.getState() == Thread.State.WAITING);
        waiter.interrupt();
        assertThat(outcome.get()).isInstanceOf(InterruptedException.class);
        hold.close();
        assertThat(lock.tryAcquire(Duration.ZERO).get()).isPresent();
    }

    @Test
    void readersShareAndDoNotOvertakeAWaitingWriter() throws Exception {
        Hold one = cluster.get(1).readWriteLock("rw").read().acquireBlocking();
        Hold two = cluster.get(2).readWriteLock("rw").read().acquireBlocking();
        CompletableFuture<Hold> writer =
                cluster.get(2).readWriteLock("rw").write().acquire();
        sync(2);
        assertThat(cluster.get(3)
                        .readWriteLock("rw")
                        .read()
                        .tryAcquire(Duration.ZERO)
                        .get())
                .isEmpty();
        one.release().get();
        sync(2);
        assertThat(writer).isNotDone();
        two.close();
        assertThat(writer.get().token()).isGreaterThan(two.token());
    }

    @Test
    void semaphoreGrantsPermitsInOrderUpToItsCapacity() throws Exception {
        FencedSemaphore semaphore = cluster.get(1).semaphore("permits", 5);
        Hold three = semaphore.acquireBlocking(3);
        CompletableFuture<Hold> four = semaphore.acquire(4);
        CompletableFuture<Hold> one = semaphore.acquire(1);
        sync(1);
        assertThat(one).as("behind the larger request").isNotDone();
        three.close();
        assertThat(List.of(four.get(), one.get())).allMatch(Hold::isValid);
        assertThat(semaphore.tryAcquire(1, Duration.ZERO).get()).isEmpty();
    }

    @Test
    void lockViewIsReentrantAndOwnedByAThread() throws Exception {
        Lock lock = cluster.get(1).lock("view").asLock();
        Lock sameName = cluster.get(1).lock("view").asLock();
        assertThat(lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
        assertThat(sameName.tryLock()).isTrue();
        assertThatThrownBy(() -> CompletableFuture.runAsync(lock::unlock, task -> new Thread(task).start())
                        .get())
                .hasCauseInstanceOf(IllegalMonitorStateException.class);
        lock.unlock();
        assertThat(CompletableFuture.supplyAsync(lock::tryLock, task -> new Thread(task).start())
                        .get())
                .isFalse();
        sameName.unlock();
        assertThat(cluster.get(2).lock("view").asLock().tryLock(1, TimeUnit.MINUTES))
                .isTrue();
        assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
    }

    @Test
    void interruptedOwnerDoesNotReenterInterruptibly() {
        Lock lock = cluster.get(1).lock("interrupted-owner").asLock();
        lock.lock();
        try {
            Thread.currentThread().interrupt();
            assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> lock.tryLock(1, TimeUnit.MINUTES)).isInstanceOf(InterruptedException.class);
        } finally {
            Thread.interrupted();
            lock.unlock();
        }
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    /** curator 1015: a recipe blocked the event thread. */
    @Test
    void callbackMayBlockOnAnotherRecipeOperation() throws Exception {
        Coordination zab = cluster.get(1);
        Hold hold = zab.lock("blocking").acquireBlocking();
        CompletableFuture<Long> sum = zab.lock("blocking")
                .acquire()
                .thenApply(_ -> zab.counter("blocking-count").addAndGet(1).join());
        hold.close();
        cluster.await(sum::isDone); // A thread in get() could run the stage itself.
        assertThat(sum.get()).isOne();
    }

    @Test
    void badInputIsRejectedWithItsCause() throws Exception {
        Coordination zab = cluster.get(1);
        assertThatThrownBy(() -> zab.lock(""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("empty");
        assertThatThrownBy(() -> zab.lock("\n" + "é".repeat(256)))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("513 bytes")
                .hasMessageNotContaining("\n");
        assertThatThrownBy(() -> zab.semaphore("s", 0)).hasMessageContaining("permits is 0");
        assertThatThrownBy(() -> zab.semaphore("s", 2).acquireBlocking(3)).hasMessageContaining("permits is 3");

        Hold hold = zab.semaphore("taken", 2).acquireBlocking(1);
        assertThatThrownBy(() -> zab.lock("taken").acquireBlocking())
                .isInstanceOf(NameConflictException.class)
                .hasMessageContaining("semaphore \"taken\"");
        assertThatThrownBy(() -> zab.semaphore("taken", 3).acquireBlocking(1))
                .isInstanceOf(NameConflictException.class)
                .hasMessageContaining("2 permits, not 3");
        hold.close();
        assertThat(zab.lock("taken").acquireBlocking().isValid()).isTrue();
    }
}
