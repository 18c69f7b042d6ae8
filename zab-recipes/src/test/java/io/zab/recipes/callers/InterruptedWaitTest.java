package io.zab.recipes.callers;

import static io.zab.recipes.callers.Callers.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.Hold;
import io.zab.recipes.lock.FencedLock;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.WorkQueue;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An interrupted wait leaves no hold, delivery or arrival behind. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class InterruptedWaitTest {
    private final TestCluster<Coordination> cluster = Callers.cluster(1, Callers.LONG_LEASE);
    private final Coordination zab = cluster.get(1);

    @AfterEach
    void close() {
        cluster.close();
    }

    private void interrupt(Callable<?> wait) {
        Callers.Caller<?> caller = Callers.startBlocked(cluster, wait);
        caller.thread().interrupt();
        assertThatThrownBy(caller.result()::get).hasCauseInstanceOf(InterruptedException.class);
    }

    @Test
    void interruptWithdrawsALockRequestHoweverTheCallerWaits() throws Exception {
        FencedLock lock = zab.lock("a");
        Hold holder = lock.acquireBlocking();
        List<Callable<?>> waits = List.of(
                () -> lock.acquire().get(),
                () -> lock.tryAcquire(LONG).get(1, TimeUnit.HOURS),
                () -> lock.tryAcquireBlocking(LONG),
                () -> lock.acquire().thenApply(Hold::token).get(),
                () -> zab.config()
                        .getLocal("k")
                        .thenCompose(_ -> lock.acquire())
                        .get());
        waits.forEach(this::interrupt);
        holder.close();
        assertThat(lock.tryAcquireBlocking(Duration.ZERO)).isPresent();
    }

    @Test
    void interruptWithdrawsARequestThatAStageMakesLaterButNotThatOfAnotherStage() throws Exception {
        Hold holder = zab.lock("a").acquireBlocking();
        CompletableFuture<Void> gate = holder.lost();
        CompletableFuture<Hold> abandoned = gate.thenCompose(_ -> zab.lock("a").acquire());
        CompletableFuture<Hold> sibling = gate.thenCompose(_ -> zab.lock("b").acquire());
        interrupt(abandoned::get);
        gate.complete(null);
        holder.close();
        assertThat(zab.lock("a").tryAcquireBlocking(Duration.ZERO)).isPresent();
        assertThat(sibling.get().isValid()).isTrue();
    }

    @Test
    void interruptedTakeSwallowsNoMessage() throws Exception {
        WorkQueue<String> queue = zab.queue("q", Codec.strings());
        queue.offer("opens the session").get();
        queue.takeBlocking(LONG, LONG).orElseThrow().ack().get();
        interrupt(() -> queue.take(LONG, LONG).get());
        interrupt(() -> queue.takeBlocking(LONG, LONG));
        queue.offer("m").get();
        assertThat(queue.takeBlocking(LONG, Duration.ZERO))
                .map(Delivery::attempt)
                .hasValue(1);
    }

    @Test
    void interruptedArrivalIsNotCounted() throws Exception {
        interrupt(() -> zab.barrier("b", 2).arrive(LONG).get());
        assertThat(zab.barrier("b", 2).arriveBlocking(Duration.ZERO)).isEmpty();
    }

    @Test
    void interruptCancelsAWaitForALatchButNotAWaitForALoss() throws Exception {
        CompletableFuture<Boolean> open = zab.latch("l", 1).await(LONG);
        interrupt(open::get);
        assertThat(open).isCancelled();
        CompletableFuture<Void> lost = zab.lock("a").acquireBlocking().lost();
        interrupt(lost::get);
        assertThat(lost).isNotDone();
    }

    @Test
    void grantThatRacesWithAnInterruptIsReturnedOrReleased() throws Exception {
        FencedLock lock = zab.lock("a");
        for (int round = 0; round < 200; round++) {
            Hold holder = lock.tryAcquireBlocking(Duration.ofSeconds(30)).orElseThrow();
            Callers.Caller<?> caller = Callers.start(() -> {
                lock.acquire().get().close();
                return null;
            });
            CompletableFuture<Void> released = holder.release();
            if (round % 2 == 0) {
                released.get();
            }
            caller.thread().interrupt();
            caller.thread().join();
        }
        assertThat(lock.tryAcquireBlocking(Duration.ofSeconds(30))).isPresent();
    }
}
