package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Applied;
import io.zab.ZabNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Threads that wait for a node's futures: pool workers, the node's own callbacks, and callers behind a blocked one. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WaitingCallersTest {
    private static final byte[] PAYLOAD = {1};
    private static final Duration LONG = Duration.ofMinutes(5);

    private final RuntimeCluster cluster = new RuntimeCluster("waiting", 3);
    private final ForkJoinPool pool = new ForkJoinPool(1);
    private final Semaphore callbackGate = new Semaphore(0);

    @AfterEach
    void close() {
        callbackGate.release();
        cluster.close();
        pool.shutdownNow();
    }

    private ZabNode startAll() {
        cluster.startAll();
        cluster.awaitAllReady();
        return cluster.node(1);
    }

    /** Runs {@code body} as a stage on the callback executor. */
    private static <T> CompletableFuture<T> inCallback(ZabNode node, Supplier<T> body) {
        Semaphore attached = new Semaphore(0);
        CompletableFuture<T> stage = node.readLocal(() -> {
                    attached.acquireUninterruptibly();
                    return 0;
                })
                .thenApply(_ -> body.get());
        attached.release();
        return stage;
    }

    private void blockCallbacks(ZabNode node) throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(1);
        var _ = inCallback(node, () -> {
            blocked.countDown();
            callbackGate.acquireUninterruptibly();
            return 0;
        });
        blocked.await();
    }

    /** The pool's only worker queues a task, and then waits for something that does not happen. */
    private void assertQueuedTaskRunsOnAnotherWorker(Callable<?> wait) throws Exception {
        AtomicReference<Thread> waiter = new AtomicReference<>();
        CompletableFuture<Thread> runner = new CompletableFuture<>();
        var _ = pool.submit(() -> {
            waiter.set(Thread.currentThread());
            var queued = CompletableFuture.runAsync(() -> runner.complete(Thread.currentThread()), pool);
            return List.of(queued, wait.call());
        });
        assertThat(runner.get()).isNotSameAs(waiter.get());
    }

    @Test
    void getOnAPoolWorkerNeitherRunsNorStarvesQueuedTasks() throws Exception {
        ZabNode alone = cluster.start(1);
        assertQueuedTaskRunsOnAnotherWorker(() -> alone.propose(PAYLOAD, LONG).get());
        assertQueuedTaskRunsOnAnotherWorker(() -> alone.readBarrier(LONG).get(5, TimeUnit.MINUTES));
        assertQueuedTaskRunsOnAnotherWorker(
                () -> alone.propose(PAYLOAD, LONG).thenApply(Applied::zxid).join());
    }

    @Test
    void blockingMethodsOnAPoolWorkerDoNotStarveQueuedTasks() throws Exception {
        ZabNode alone =
                cluster.start(1, builder -> builder.outstandingMax(1, 64 << 20).waitForRoom(true));
        assertQueuedTaskRunsOnAnotherWorker(() -> {
            alone.awaitReady(LONG);
            return 0;
        });
        var _ = alone.propose(PAYLOAD, LONG);
        assertQueuedTaskRunsOnAnotherWorker(() -> alone.propose(PAYLOAD, LONG).isDone());
    }

    @Test
    void callbackMayWaitForItsOwnRequests() throws Exception {
        ZabNode node = startAll();
        CompletableFuture<Boolean> ordered = inCallback(node, () -> {
            Applied first = node.propose(PAYLOAD).join();
            Applied second =
                    node.readBarrier().thenCompose(_ -> node.propose(PAYLOAD)).join();
            CompletableFuture<Applied> third = node.propose(PAYLOAD);
            CompletableFuture.allOf(third, node.readBarrier().thenCompose(_ -> node.readBarrier()))
                    .join();
            return first.zxid().compareTo(second.zxid()) < 0
                    && second.zxid().compareTo(third.join().zxid()) < 0;
        });
        assertThat(ordered.get()).isTrue();
    }

    @Test
    void requestsOfABlockedCallbackCompleteInOrder() throws Exception {
        ZabNode node = startAll();
        List<Integer> order = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> done = inCallback(
                node,
                () -> CompletableFuture.allOf(IntStream.range(0, 100)
                                .mapToObj(i -> node.propose(PAYLOAD).thenRun(() -> order.add(i)))
                                .toArray(CompletableFuture[]::new))
                        .thenApply(_ -> true)
                        .join());
        assertThat(done.get()).isTrue();
        assertThat(order).hasSize(100).isSorted();
    }

    @Test
    void blockedCallbackDoesNotBlockWaitersOrTheirPermits() throws Exception {
        cluster.start(1, builder -> builder.outstandingMax(4, 64 << 20));
        cluster.start(2);
        cluster.start(3);
        cluster.awaitAllReady();
        ZabNode node = cluster.node(1);
        blockCallbacks(node);
        for (int i = 0; i < 10; i++) {
            Applied applied = node.propose(PAYLOAD).get();
            assertThat(node.readBarrier().get()).isGreaterThanOrEqualTo(applied.zxid());
        }
    }

    @Test
    void waiterDoesNotRunStagesWhileACallbackBlocks() throws Exception {
        ZabNode node = startAll();
        blockCallbacks(node);
        assertThat(node.propose(PAYLOAD).thenApply(_ -> Thread.currentThread()).get())
                .isNotSameAs(Thread.currentThread());
    }

    @Test
    void stagesRunInOrderWhileAThreadWaitsForTheLast() throws Exception {
        ZabNode node = startAll();
        blockCallbacks(node);
        List<Integer> order = new CopyOnWriteArrayList<>();
        List<CompletableFuture<Void>> stages = new ArrayList<>();
        IntStream.range(0, 200).forEach(i -> stages.add(node.propose(PAYLOAD).thenRun(() -> order.add(i))));
        callbackGate.release();
        stages.get(199).get();
        assertThat(order).hasSize(200).isSorted();
    }

    @Test
    void interruptInGetLeavesAProposalPending() throws Exception {
        ZabNode node = cluster.start(1);
        CompletableFuture<Applied> proposal = node.propose(PAYLOAD, LONG);
        Thread.currentThread().interrupt();
        assertThatThrownBy(proposal::get).isInstanceOf(InterruptedException.class);
        cluster.start(2);
        cluster.start(3);
        Thread.currentThread().interrupt();
        assertThat(proposal.join().zxid().epoch()).isPositive();
        assertThat(Thread.interrupted()).as("join keeps the interrupt").isTrue();
    }
}
