package io.zab.recipes.internal.process.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class HandlerPoolTest {
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private volatile int threadsMax = Integer.MAX_VALUE;
    private final HandlerPool pool = new HandlerPool(body -> {
        if (threads.size() >= threadsMax) {
            throw new OutOfMemoryError("no thread");
        }
        Thread thread = new Thread(body);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((_, _) -> {});
        threads.add(thread);
        return thread;
    });

    @AfterEach
    void threadsEndAfterTheRelease() throws InterruptedException {
        pool.release();
        for (Thread thread : threads) {
            thread.join(30_000);
            assertThat(thread.isAlive()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tasksThatBlockDelayNoOthers(boolean brief) throws InterruptedException {
        pool.setTasksBrief(brief);
        Phaser all = new Phaser(9);
        for (int round = 0; round < 200; round++) {
            for (int task = 0; task < 8; task++) {
                pool.execute(all::arriveAndAwaitAdvance);
            }
            assertThat(all.awaitAdvanceInterruptibly(all.arrive())).isEqualTo(round + 1);
        }
    }

    @Test
    void endingTaskPassesItsThreadOnEvenIfItThrows() throws Exception {
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        pool.execute(() -> {
            pool.onTaskEnding();
            pool.execute(() -> interrupted.complete(Thread.currentThread().isInterrupted()));
            Thread.currentThread().interrupt();
            throw new IllegalStateException();
        });

        assertThat(interrupted.get()).isFalse();
        assertThat(threads).hasSize(1);
    }

    @Test
    void taskIsRejectedIfNoThreadCanBeStarted() throws Exception {
        CompletableFuture<String> first = new CompletableFuture<>();
        threadsMax = 0;
        assertThatThrownBy(() -> pool.execute(() -> first.complete("rejected"))).hasMessage("no thread");

        threadsMax = 1;
        pool.execute(() -> first.complete("accepted"));

        assertThat(first.get()).isEqualTo("accepted");
    }
}
