package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.NodeClosedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Consumers with their own threads, on real nodes. */
@Timeout(120)
class ConsumerTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private static TestCluster<Coordination> start(int nodes) {
        return TestCluster.start(nodes, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(LONG));
            builder.mount(zab.mount());
            return zab;
        });
    }

    private static WorkQueue<String> queue(TestCluster<Coordination> cluster, int node) {
        return cluster.get(node).queue("jobs", Codec.strings());
    }

    @Test
    void closeReturnsOnceTheRunningHandlersMessagesAreAcknowledged() throws Exception {
        try (TestCluster<Coordination> cluster = start(1)) {
            WorkQueue<String> queue = queue(cluster, 1);
            CountDownLatch started = new CountDownLatch(200);
            CountDownLatch proceed = new CountDownLatch(1);
            QueueConsumer consumer = queue.consume(200, _ -> {
                started.countDown();
                proceed.await();
            });
            for (int i = 0; i < 201; i++) {
                var _ = queue.offer("");
            }
            started.await();

            CompletableFuture<Void> stopped = consumer.stop();
            assertThat(queue.stats().get().leased()).isEqualTo(200);
            assertThat(stopped).isNotDone();
            proceed.countDown();
            consumer.close();

            assertThat(cluster.get(1).overview().totals().messages().leased()).isZero();
            assertThat(queue.stats().get().ready()).isEqualTo(1);
            stopped.get();
        }
    }

    @Test
    void closingTheNodeReturnsUnfinishedMessagesAndEndsTheThreads() throws Exception {
        try (TestCluster<Coordination> cluster = start(3)) {
            WorkQueue<String> queue = queue(cluster, 1);
            Set<Thread> threads = ConcurrentHashMap.newKeySet();
            CountDownLatch started = new CountDownLatch(3);
            QueueConsumer consumer = queue.consume(3, delivery -> {
                threads.add(Thread.currentThread());
                if (delivery.value().equals("acknowledged")) {
                    delivery.ack().get();
                }
                started.countDown();
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException _) {
                    // Returning now must not acknowledge the message.
                }
            });
            for (String value : Set.of("a", "b", "acknowledged")) {
                queue.offer(value).get();
            }
            started.await();

            cluster.node(1).close();

            for (Thread thread : threads) {
                thread.join();
            }
            consumer.close();
            assertThatThrownBy(() -> queue.consume(1, _ -> {})).isInstanceOf(NodeClosedException.class);
            WorkQueue<String> other = queue(cluster, 2);
            assertThat(Set.of(
                            other.takeBlocking(LONG, LONG).orElseThrow().value(),
                            other.takeBlocking(LONG, LONG).orElseThrow().value()))
                    .containsExactlyInAnyOrder("a", "b");
        }
    }

    @Test
    @Tag("integration")
    void messageThatWaitsInTheExecutorKeepsItsOnlyAttempt() throws Exception {
        ExecutorService oneThread = Executors.newSingleThreadExecutor();
        try (TestCluster<Coordination> cluster = start(1)) {
            Coordination zab = cluster.get(1);
            cluster.await(() -> zab.mount().activeVersion() >= 4);
            WorkQueue<String> queue =
                    zab.queue("jobs", Codec.strings(), QueueOptions.defaults().maxAttempts(1));
            CountDownLatch started = new CountDownLatch(1);
            queue.consume(2, ConsumerOptions.defaults().executor(oneThread).lease(Duration.ofSeconds(4)), _ -> {
                started.countDown();
                new CountDownLatch(1).await();
            });
            queue.offer("seen").get();
            started.await();
            queue.offer("waiting").get();
            queue.offer("not leased").get();

            cluster.restart(1);

            WorkQueue<String> after = queue(cluster, 1);
            cluster.await(() -> after.stats().join().leased() == 0);
            assertThat(after.deadLetters(0, 10).get())
                    .extracting(DeadLetter::value)
                    .containsExactly("seen");
        } finally {
            oneThread.shutdownNow();
        }
    }
}
