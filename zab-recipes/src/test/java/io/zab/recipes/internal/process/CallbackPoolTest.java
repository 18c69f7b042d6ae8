package io.zab.recipes.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test acts as the timer thread. */
@Timeout(60)
class CallbackPoolTest {
    private final AtomicInteger wakeUps = new AtomicInteger();
    private volatile boolean holdsMonitor;
    private final CallbackPool pool = new CallbackPool(null, _ -> {}, wakeUps::incrementAndGet, () -> holdsMonitor);
    private long ahead;

    @AfterEach
    void close() {
        pool.close();
    }

    private long check() {
        ahead += CallbackPool.STALL_NANOS;
        return pool.growIfStalled(System.nanoTime() + ahead);
    }

    @Test
    void onlyTheFirstCallbackAfterAnIdleIntervalWakesTheTimer() throws Exception {
        assertThat(check()).isEqualTo(Long.MAX_VALUE);
        for (Executor executor : new Executor[] {pool::execute, pool.stageExecutor()::execute}) {
            for (int i = 0; i < 3; i++) {
                CompletableFuture.runAsync(() -> {}, executor).get();
                assertThat(check()).isEqualTo(CallbackPool.STALL_NANOS);
            }
            assertThat(check()).isEqualTo(Long.MAX_VALUE);
            assertThat(wakeUps.getAndSet(0)).isOne();
        }
    }

    @Test
    void callerUnderTheMonitorLeavesTheFirstThreadsToTheTimer() throws Exception {
        var inherited = new InheritableThreadLocal<String>();
        var listener = new CompletableFuture<String>();
        var internal = new CompletableFuture<String>();
        inherited.set("caller");
        holdsMonitor = true;
        pool.execute(() -> listener.complete(inherited.get()));
        assertThat(pool.tryExecuteInternal(() -> internal.complete(inherited.get())))
                .isTrue();
        assertThat(wakeUps).hasPositiveValue();

        inherited.set("timer");
        holdsMonitor = false;
        pool.startFirstThreads();

        assertThat(listener.get()).isEqualTo("timer");
        assertThat(internal.get()).isEqualTo("timer");
    }

    /** Since JDK 21, a pool starts its threads without calling {@code Thread.start()}. */
    @Test
    void closeWaitsForARunningCallbackUntilItsLimit() throws Exception {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        pool.execute(() -> {
            begun.complete(true);
            released.join();
        });
        begun.get();

        long before = System.nanoTime();
        pool.close();
        Duration waited = Duration.ofNanos(System.nanoTime() - before);
        released.complete(true);

        assertThat(waited).isGreaterThan(Duration.ofMillis(900));
    }

    @Test
    void timerKeepsCheckingUntilACallbackBehindBlockedOnesHasAThread() throws Exception {
        CompletableFuture<Boolean> last = new CompletableFuture<>();
        for (int i = 0; i < 20; i++) {
            pool.execute(last::join);
        }
        pool.execute(() -> last.complete(true));
        while (check() != Long.MAX_VALUE && !Thread.currentThread().isInterrupted()) {
            Thread.yield();
        }
        assertThat(pool.backlog()).isZero();
        assertThat(last.get()).isTrue();
    }
}
