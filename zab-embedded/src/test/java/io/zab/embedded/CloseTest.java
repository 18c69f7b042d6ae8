package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.WorkQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class CloseTest {
    @Test
    void runningHandlerAndJobCanStillWriteWhileZabCloses(@TempDir Path directory) throws Exception {
        CountDownLatch running = new CountDownLatch(2);
        CountDownLatch finish = new CountDownLatch(1);
        Zab zab = Zab.standalone(directory);
        WorkQueue<String> queue = zab.queue("mail", Codec.strings());
        queue.offer("hello").get();
        queue.consume(1, delivery -> work(zab, running, finish));
        zab.job("report", Schedule.every(Duration.ofSeconds(1))).run(run -> work(zab, running, finish));
        running.await();
        // Neither result is kept, as in an application that relies on Zab to close them.
        System.gc();

        Thread closer = new Thread(zab::close);
        closer.start();
        while (closer.isAlive() && closer.getState() != Thread.State.TIMED_WAITING) {
            Thread.yield();
        }
        finish.countDown();
        closer.join();

        try (Zab again = Zab.standalone(directory)) {
            assertThat(again.counter("done").get().get()).isEqualTo(2);
            assertThat(again.queue("mail", Codec.strings())
                            .take(Duration.ofMinutes(1), Duration.ZERO)
                            .get())
                    .isEmpty();
        }
    }

    private static void work(Zab zab, CountDownLatch running, CountDownLatch finish) throws Exception {
        running.countDown();
        finish.await();
        zab.counter("done").addAndGet(1).get();
    }

    @Test
    void handlerMayCloseItsOwnZab() throws Exception {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        try (Zab zab = Zab.inMemory()) {
            WorkQueue<String> queue = zab.queue("mail", Codec.strings());
            queue.offer("stop").get();
            queue.consume(1, delivery -> {
                zab.close();
                ready.complete(zab.node().status().ready());
            });
            assertThat(ready.get()).isFalse();
        }
    }

    @Test
    void trackedQueueThrowsTheRecipesOwnExceptions() {
        try (Zab zab = Zab.inMemory()) {
            assertThatThrownBy(() -> zab.queue("mail", Codec.strings()).consume(0, delivery -> {}))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
