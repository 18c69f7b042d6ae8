package io.zab.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.Hold;
import io.zab.recipes.job.JobOptions;
import io.zab.recipes.job.Schedule;
import io.zab.recipes.queue.ConsumerOptions;
import io.zab.recipes.queue.WorkQueue;
import io.zab.recipes.work.WorkHandler;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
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
        queue.consume(1, _ -> work(zab, running, finish));
        zab.job("report", Schedule.every(Duration.ofSeconds(1))).run(_ -> work(zab, running, finish));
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

    @Test
    void closeWaitsForAJobWhoseRunnerTheApplicationDropped() throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch finish = new CountDownLatch(1);
        CompletableFuture<Boolean> valid = new CompletableFuture<>();
        Zab zab = Zab.inMemory();
        zab.job("report", Schedule.every(Duration.ofSeconds(1))).run(run -> {
            work(zab, running, finish);
            valid.complete(run.isValid());
        });
        running.await();
        System.gc();

        Thread closer = new Thread(zab::close);
        closer.start();
        while (closer.isAlive() && !isClosingARunner(closer)) {
            Thread.yield();
        }
        finish.countDown();
        closer.join();

        assertThat(valid).isCompletedWithValue(true);
    }

    private static boolean isClosingARunner(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().contains("Runner")
                        && frame.getMethodName().equals("close"));
    }

    @Test
    void finishingCoversConsumersOfTheCoordinationAndAllowsNewOnes() throws Exception {
        try (Zab zab = Zab.inMemory()) {
            CompletableFuture<String> handledBy = new CompletableFuture<>();
            WorkQueue<String> queue = zab.coordination().queue("mail", Codec.strings());
            queue.consume(1, _ -> handledBy.complete("old"));

            zab.coordination().finishBackgroundWork();

            queue.consume(1, _ -> handledBy.complete("new"));
            queue.offer("hello").get();
            assertThat(handledBy.get()).isEqualTo("new");
        }
    }

    @Test
    @Tag("long")
    void nodeRetainsNoneOfTenThousandClosedConsumersAndRunners() {
        try (Zab zab = Zab.inMemory()) {
            List<WeakReference<Object>> closed = new ArrayList<>();
            for (int round = 0; round < 100; round++) {
                for (int i = 0; i < 100; i++) {
                    closed.add(new WeakReference<>(
                            zab.queue("mail", Codec.strings()).consume(1, _ -> {})));
                    closed.add(new WeakReference<>(zab.job("report" + i, Schedule.every(Duration.ofDays(1)))
                            .run(_ -> {})));
                }
                zab.finishBackgroundWork();
            }

            long deadline = System.nanoTime() + Duration.ofSeconds(8).toNanos();
            while (!closed.isEmpty() && System.nanoTime() < deadline) {
                System.gc();
                closed.removeIf(reference -> reference.refersTo(null));
            }
            assertThat(closed.size()).isZero();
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
            queue.consume(1, _ -> {
                zab.close();
                ready.complete(zab.node().status().ready());
            });
            assertThat(ready.get()).isFalse();
        }
    }

    @Test
    void queueThrowsTheRecipesOwnExceptions() {
        try (Zab zab = Zab.inMemory()) {
            assertThatThrownBy(() -> zab.queue("mail", Codec.strings()).consume(0, _ -> {}))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void closeStopsAWorkItemWhileItsHoldIsValid() throws Exception {
        CompletableFuture<Hold> started = new CompletableFuture<>();
        CompletableFuture<Boolean> validAtStop = new CompletableFuture<>();
        try (Zab zab = Zab.inMemory()) {
            zab.workGroup("feeds").put("a", 1).get();
            zab.workGroup("feeds").join(1, new WorkHandler() {
                @Override
                public void start(String item, Hold hold) {
                    started.complete(hold);
                }

                @Override
                public CompletionStage<?> stop(String item) {
                    validAtStop.complete(started.join().isValid());
                    return validAtStop;
                }
            });
            started.get();
        }
        assertThat(validAtStop).isCompletedWithValue(true);
    }

    @Test
    void callersTimeoutReplacesThoseOfConsumersAndRunners() throws Exception {
        Duration day = Duration.ofDays(1);
        CountDownLatch running = new CountDownLatch(2);
        CountDownLatch never = new CountDownLatch(1);
        try (Zab zab = Zab.inMemory()) {
            WorkQueue<String> queue = zab.queue("mail", Codec.strings());
            queue.offer("hello").get();
            queue.consume(1, ConsumerOptions.defaults().closeTimeout(day), _ -> work(zab, running, never));
            zab.job("report", Schedule.fixedDelay(day), JobOptions.defaults().stopTimeout(day))
                    .run(_ -> work(zab, running, never));
            running.await();

            zab.finishBackgroundWork(Duration.ZERO);

            assertThat(queue.take(day, day).get()).isPresent();
        }
    }

    @Test
    void finishingEndsOnlyWhatWasStartedThroughThatZab() throws Exception {
        try (Zab zab = Zab.inMemory()) {
            Zab part = Zab.of(zab.node(), zab.coordination());
            CompletableFuture<String> handledBy = new CompletableFuture<>();
            CompletableFuture<Boolean> ran = new CompletableFuture<>();
            part.queue("mail", Codec.strings()).consume(1, _ -> handledBy.complete("part"));
            zab.queue("mail", Codec.strings()).consume(1, _ -> handledBy.complete("rest"));
            zab.coordination()
                    .job("report", Schedule.every(Duration.ofSeconds(1)))
                    .run(_ -> {
                        if (handledBy.isDone()) {
                            ran.complete(true);
                        }
                    });

            part.finishBackgroundWork();

            zab.queue("mail", Codec.strings()).offer("hello").get();
            assertThat(handledBy.get()).isEqualTo("rest");
            assertThat(ran.get()).isTrue();
        }
    }
}
