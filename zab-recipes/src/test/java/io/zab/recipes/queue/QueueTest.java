package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.Hold;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.Limits;
import io.zab.recipes.NameConflictException;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Queues on real nodes, without faults. */
@Timeout(120)
class QueueTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static TestCluster<Coordination> cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(3, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(LONG));
            builder.mount(zab.mount());
            return zab;
        });
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static WorkQueue<String> queue(int node, String name) {
        return queue(node, name, QueueOptions.defaults());
    }

    private static WorkQueue<String> queue(int node, String name, QueueOptions options) {
        return cluster.get(node).queue(name, Codec.strings(), options);
    }

    private static <T> Delivery<T> next(WorkQueue<T> queue) {
        return queue.take(LONG, LONG).join().orElseThrow();
    }

    private static void assertFails(CompletableFuture<?> future, Class<? extends Throwable> type, String message) {
        assertThatThrownBy(future::join).cause().isInstanceOf(type).hasMessageContaining(message);
    }

    @Test
    void messageOfferedOnOneNodeIsTakenAndAcknowledgedOnAnother() {
        long id = queue(1, "basic").offer("hello").join();

        Delivery<String> delivery = next(queue(2, "basic"));

        assertThat(delivery.value()).isEqualTo("hello");
        assertThat(delivery.id()).isEqualTo(id);
        assertThat(delivery.attempt()).isEqualTo(1);
        assertThat(queue(3, "basic").stats().join()).isEqualTo(new QueueStats(0, 0, 1, 0, 9));
        assertThat(delivery.ack().join()).isTrue();
        assertThat(queue(3, "basic").stats().join()).isEqualTo(new QueueStats(0, 0, 0, 0, 0));
        assertThat(queue(3, "basic").take(LONG, Duration.ZERO).join()).isEmpty();
    }

    @Test
    void deliversByPriorityThenInOfferOrder() {
        WorkQueue<String> queue = queue(1, "order");
        queue.offer("lowest", Integer.MIN_VALUE, Duration.ZERO).join();
        queue.offer("first").join();
        queue.offer("highest", Integer.MAX_VALUE, Duration.ZERO).join();
        queue.offer("second").join();

        assertThat(IntStream.range(0, 4).mapToObj(_ -> next(queue).value()).toList())
                .containsExactly("highest", "first", "second", "lowest");
    }

    @Test
    void nackReturnsTheMessageToItsOriginalPosition() {
        WorkQueue<String> queue = queue(2, "nack");
        queue.offer("first").join();
        queue.offer("second").join();
        Delivery<String> first = next(queue);

        assertThat(first.nack(Duration.ZERO).join()).isTrue();

        Delivery<String> again = next(queue);
        assertThat(again.id()).isEqualTo(first.id());
        assertThat(again.attempt()).isEqualTo(2);
        assertThat(again.token()).isGreaterThan(first.token());
    }

    @Test
    void acknowledgedDeliveryCannotBeSettledAgain() {
        WorkQueue<String> queue = queue(1, "twice");
        queue.offer("job").join();
        Delivery<String> delivery = next(queue);

        assertThat(delivery.ack().join()).isTrue();

        assertThat(delivery.ack().join()).isFalse();
        assertThat(delivery.nack(Duration.ZERO).join()).isFalse();
        assertThat(delivery.extend(LONG).join()).isFalse();
        assertThat(queue.take(LONG, Duration.ZERO).join()).isEmpty();
    }

    /** apache/curator 1122: two consumers processed one message, and nothing told either of them. */
    @Test
    void onlyTheLatestOfTwoOverlappingConsumersCanAcknowledge() {
        queue(1, "overlap").offer("job").join();
        Delivery<String> slow = next(queue(2, "overlap"));
        assertThat(slow.extend(Duration.ofMillis(1)).join()).isTrue();

        Delivery<String> successor = next(queue(3, "overlap"));

        assertThat(successor.id()).isEqualTo(slow.id());
        assertThat(successor.token()).isGreaterThan(slow.token());
        assertThat(slow.ack().join()).isFalse();
        assertThat(slow.nack(Duration.ZERO).join()).isFalse();
        assertThat(slow.extend(Duration.ofMillis(1)).join()).isFalse();
        assertThat(queue(1, "overlap").stats().join().leased()).isEqualTo(1);
        assertThat(successor.ack().join()).isTrue();
    }

    @Test
    void consumersOnAllNodesReceiveEachMessageOnce() {
        List<CompletableFuture<String>> consumed = IntStream.range(0, 300)
                .mapToObj(i -> queue(1 + i % 3, "bulk")
                        .take(LONG, LONG)
                        .thenApply(Optional::orElseThrow)
                        .thenCompose(job -> job.ack().thenApply(acked -> acked ? job.value() : "stale")))
                .toList();
        List<String> values = IntStream.range(0, 300).mapToObj(i -> "job" + i).toList();

        values.stream().map(queue(1, "bulk")::offer).toList().forEach(CompletableFuture::join);

        assertThat(consumed.stream().map(CompletableFuture::join)).containsExactlyInAnyOrderElementsOf(values);
        assertThat(queue(2, "bulk").stats().join()).isEqualTo(new QueueStats(0, 0, 0, 0, 0));
    }

    @Test
    void deadLettersAreListedInPagesRedrivenAndDiscarded() {
        WorkQueue<String> queue = queue(1, "dead", QueueOptions.defaults().maxAttempts(1));
        List<Long> ids = new ArrayList<>();
        for (String value : List.of("a", "b", "c")) {
            ids.add(queue.offer(value).join());
            next(queue).nack(LONG).join();
        }

        assertThat(queue.take(LONG, Duration.ZERO).join()).isEmpty();
        assertThat(queue.deadLetters(0, 2).join()).extracting(DeadLetter::value).containsExactly("a", "b");
        assertThat(queue.deadLetters(ids.get(1), 2).join()).singleElement().satisfies(letter -> {
            assertThat(letter.id()).isEqualTo(ids.get(2));
            assertThat(letter.attempts()).isEqualTo(1);
            assertThat(Codec.strings().decode(letter.bytes())).isEqualTo("c");
        });
        assertThat(queue(1, "not-dead").discard(ids.get(0)).join()).isFalse();
        assertThat(queue.discard(ids.get(0)).join()).isTrue();
        assertThat(queue.redrive(ids.get(0)).join()).isFalse();
        assertThat(queue.redrive(ids.get(1)).join()).isTrue();
        assertThat(queue.discard(ids.get(1)).join()).as("it is no longer dead").isFalse();
        Delivery<String> redriven = next(queue);
        assertThat(redriven.id()).isEqualTo(ids.get(1));
        assertThat(redriven.attempt()).isEqualTo(1);
        assertThat(queue.deadLetters(0, 10).join())
                .extracting(DeadLetter::value)
                .containsExactly("c");
    }

    @Test
    void messageBoundCountsDelayedLeasedAndDeadMessages() {
        WorkQueue<String> queue =
                queue(1, "count", QueueOptions.defaults().maxMessages(3).maxAttempts(1));
        queue.offer("d").join();
        next(queue).nack(Duration.ZERO).join();
        queue.offer("l").join();
        Delivery<String> leased = next(queue);
        queue.offer("w", 0, LONG).join();

        assertFails(queue.offer("x"), LimitExceededException.class, "is full: it holds 3 of 3 messages");

        assertThat(queue.stats().join()).isEqualTo(new QueueStats(1, 0, 1, 1, 15));
        leased.ack().join();
        assertThat(queue.offer("x").join()).isPositive();
    }

    @Test
    void byteBoundAdmitsAnExactFitAndNothingMore() {
        WorkQueue<Long> queue = cluster.get(1)
                .queue("bytes", Codec.longs(), QueueOptions.defaults().maxBytes(16));
        queue.offer(1L).join();
        queue.offer(2L).join();

        assertFails(queue.offer(3L), LimitExceededException.class, "16 of 16 bytes");
        assertThat(queue.stats().join().ready()).isEqualTo(2);
    }

    @Test
    void largestValueIsDeliveredAndALargerOneIsRefused() {
        WorkQueue<byte[]> queue = cluster.get(2).queue("large", Codec.bytes());
        int largest = Limits.VALUE_BYTES - Integer.BYTES;

        assertFails(queue.offer(new byte[largest + 1]), LimitExceededException.class, "262145 bytes");
        queue.offer(new byte[largest]).join();

        assertThat(next(queue).value()).hasSize(largest);
    }

    @Test
    void handlesWithDifferentOptionsShareAQueueThatHoldsMessages() {
        WorkQueue<String> other = queue(2, "changed", QueueOptions.defaults().maxAttempts(2));
        queue(1, "changed").offer("old").join();

        other.offer("new").join();

        assertThat(next(other).value()).isEqualTo("old");
        assertThat(next(queue(1, "changed")).value()).isEqualTo("new");
    }

    @Test
    void queueAndLockCannotShareAName() {
        WorkQueue<String> queue = queue(1, "shared");
        Hold hold = cluster.get(2).lock("shared").acquire().join();

        assertFails(queue.offer("job"), NameConflictException.class, "\"shared\"");
        assertFails(queue.take(LONG, LONG), NameConflictException.class, "\"shared\"");
        assertFails(queue.stats(), NameConflictException.class, "\"shared\"");

        hold.release().join();
        queue.offer("job").join();
        assertFails(cluster.get(2).lock("shared").acquire(), NameConflictException.class, "\"shared\"");
    }

    @Test
    void invalidNamesAndOptionsThrow() {
        assertThatThrownBy(() -> queue(1, "")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> queue(1, "é".repeat(257))).isInstanceOf(LimitExceededException.class);
        assertThatThrownBy(() -> queue(1, "null").offer(null)).isInstanceOf(NullPointerException.class);
        assertThatThrownBy(() -> QueueOptions.defaults().maxMessages(0)).hasMessageContaining("maxMessages is 0");
        assertThatThrownBy(() -> QueueOptions.defaults().maxBytes(-1)).hasMessageContaining("maxBytes is -1");
        assertThatThrownBy(() -> QueueOptions.defaults().maxAttempts(0)).hasMessageContaining("maxAttempts is 0");
    }

    @Test
    void invalidArgumentsFailTheFutureAndChangeNothing() {
        WorkQueue<String> queue = queue(1, "invalid");
        queue.offer("job").join();
        Delivery<String> delivery = next(queue);
        Duration negative = Duration.ofSeconds(-1);
        Duration tooLong = Duration.ofSeconds(Long.MAX_VALUE);

        assertFails(queue.offer("x", 0, negative), IllegalArgumentException.class, "delay");
        assertFails(queue.offer("x", 0, tooLong), IllegalArgumentException.class, "365 days");
        assertFails(queue.offer("\ud800"), NotAppliedException.class, "cannot encode");
        assertFails(queue.take(Duration.ZERO, LONG), IllegalArgumentException.class, "lease");
        assertFails(queue.take(tooLong, LONG), IllegalArgumentException.class, "lease");
        assertFails(queue.deadLetters(0, 0), IllegalArgumentException.class, "max is 0");
        assertFails(delivery.nack(negative), IllegalArgumentException.class, "delay");
        assertFails(delivery.extend(Duration.ZERO), IllegalArgumentException.class, "lease");

        assertThat(queue.stats().join()).isEqualTo(new QueueStats(0, 0, 1, 0, 7));
    }

    @Test
    void messagesOfAKilledConsumerAreDeliveredToAnotherNode() {
        CoordinationOptions options =
                CoordinationOptions.defaults().lease(Duration.ofSeconds(30)).releaseOnDisconnect(true);
        try (TestCluster<Coordination> own = TestCluster.start(3, builder -> {
            Coordination zab = Coordination.create(options);
            builder.mount(zab.mount());
            return zab;
        })) {
            int victim = own.awaitLeader();
            WorkQueue<String> doomed = own.get(victim).queue("jobs", Codec.strings());
            WorkQueue<String> survivor = own.get(own.others(victim).get(0)).queue("jobs", Codec.strings());
            survivor.offer("job").join();
            Delivery<String> first = next(doomed);

            own.kill(victim);

            Delivery<String> second = next(survivor);
            assertThat(second.id()).isEqualTo(first.id());
            assertThat(second.attempt()).isEqualTo(2);
            assertThat(second.ack().join()).isTrue();
        }
    }

    @Test
    void closeEndsWaitsRefusesCallsAndKeepsMessages() {
        try (TestCluster<Coordination> own = TestCluster.start(1, builder -> {
            Coordination zab =
                    Coordination.create(CoordinationOptions.defaults().lease(Duration.ofSeconds(30)));
            builder.mount(zab.mount());
            return zab;
        })) {
            WorkQueue<String> queue = own.get(1).queue("jobs", Codec.strings());
            queue.offer("job").join();
            Delivery<String> delivery = next(queue);
            CompletableFuture<?> waiting = queue.take(LONG, LONG);

            own.stop(1);

            for (CompletableFuture<?> call : List.of(
                    waiting,
                    queue.offer("x"),
                    queue.take(LONG, LONG),
                    queue.stats(),
                    queue.deadLetters(0, 1),
                    queue.redrive(1),
                    delivery.ack())) {
                assertFails(call, NodeClosedException.class, "closed");
            }
            own.start(1);
            own.awaitReady(1);
            assertThat(next(own.get(1).queue("jobs", Codec.strings())).id()).isEqualTo(delivery.id());
        }
    }
}
