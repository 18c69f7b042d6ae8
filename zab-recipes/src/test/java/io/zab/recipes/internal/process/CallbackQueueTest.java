package io.zab.recipes.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.concurrent.Wakeups;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallbackQueueTest {
    private static final int THREADS = 4;

    private final ThreadPoolExecutor pool =
            new ThreadPoolExecutor(THREADS, THREADS, 1, TimeUnit.DAYS, new CallbackQueue());

    @AfterEach
    void stopPool() throws InterruptedException {
        pool.shutdownNow();
        assertThat(pool.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void surplusThreadsEndUnderASteadyLoad() throws Exception {
        pool.prestartAllCoreThreads();
        pool.setCorePoolSize(1);
        while (pool.getPoolSize() > 1) {
            pool.submit(() -> {}).get();
        }

        assertThat(pool.submit(pool::getPoolSize).get()).isEqualTo(1);
    }

    @Test
    void batchOfBlockingCallbacksReachesEveryIdleThread() throws Exception {
        Wakeups wakeups = new Wakeups();
        for (int round = 0; round < 500; round++) {
            CountDownLatch running = new CountDownLatch(THREADS);
            wakeups.defer(0);
            for (int i = 0; i < THREADS; i++) {
                var _ = pool.submit(() -> {
                    running.countDown();
                    return running.await(1, TimeUnit.MINUTES);
                });
            }
            wakeups.release();

            assertThat(running.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }
}
