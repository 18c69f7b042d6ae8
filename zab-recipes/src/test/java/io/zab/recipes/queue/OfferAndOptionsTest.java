package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.ResultLostException;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.internal.OnClients;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Offer keys, cancellation and changed options, under scripted time. */
class OfferAndOptionsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final QueueOptions DEFAULTS = QueueOptions.defaults();
    private static final OfferOptions KEY = OfferOptions.defaults().key("k").keyRetention(Duration.ofSeconds(5));

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final WorkQueue<String> queue = queue(1, DEFAULTS);

    private WorkQueue<String> queue(int node, QueueOptions options) {
        return cluster.zab(node).queue("jobs", Codec.strings(), options);
    }

    private Delivery<String> next(WorkQueue<String> from) {
        return cluster.await(from.take(HOUR, HOUR)).orElseThrow();
    }

    private QueueStats stats() {
        return cluster.await(queue.stats());
    }

    private void assertFails(CompletableFuture<?> future, Class<? extends Throwable> type, String text) {
        assertThatThrownBy(() -> cluster.await(future))
                .cause()
                .isInstanceOf(type)
                .hasMessageContaining(text);
    }

    @Test
    void keyIsRememberedWhileItsMessageIsQueuedAndForTheRetentionAfterwards() {
        long id = cluster.await(queue.offer("first", KEY));
        cluster.advance(Duration.ofSeconds(10));
        assertThat(cluster.await(queue(2, DEFAULTS).offer("second", KEY))).isEqualTo(id);
        Delivery<String> delivery = next(queue);
        assertThat(delivery.value()).isEqualTo("first");
        cluster.await(delivery.ack());

        cluster.advance(Duration.ofMillis(4_999));
        assertThat(cluster.await(queue.offer("third", KEY))).isEqualTo(id);
        assertThat(stats().ready()).isZero();

        cluster.advance(SECOND);
        assertThat(cluster.await(queue.offer("fourth", KEY))).isGreaterThan(id);
    }

    @Test
    void expiredKeysLeaveNoMemoryBehind() {
        long empty = cluster.usedBytes();
        long kept = cluster.await(queue.offer("a", KEY));
        long dropped = cluster.await(queue.offer("b", KEY.key("other").keyRetention(Duration.ZERO)));
        cluster.await(queue.cancel(kept));
        cluster.await(queue.cancel(dropped));
        assertThat(cluster.usedBytes()).isGreaterThan(empty);

        cluster.advance(Duration.ofSeconds(6));

        assertThat(cluster.usedBytes()).isEqualTo(empty);
    }

    @Test
    @OnClients.Skip("The cluster stores the results of a client")
    void offerWhoseResultWasLostInASnapshotIsSafeToRepeat() throws IOException {
        cluster.node(2).stalled = true;
        CompletableFuture<Long> lost = queue(2, DEFAULTS).offer("job", KEY);
        cluster.run();
        cluster.node(2).catchUpBySnapshot();
        assertFails(lost, ResultLostException.class, "");

        long id = cluster.await(queue(2, DEFAULTS).offer("job", KEY));

        assertThat(stats().ready()).isEqualTo(1);
        assertThat(next(queue).id()).isEqualTo(id);
        assertThat(cluster.node(2).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }

    @Test
    void fullQueueAnswersARepeatAndDoesNotRememberARefusedKey() {
        WorkQueue<String> small = queue(1, DEFAULTS.maxMessages(1));
        long id = cluster.await(small.offer("a", KEY));

        assertThat(cluster.await(small.offer("a", KEY))).isEqualTo(id);
        assertFails(small.offer("b", KEY.key("b")), LimitExceededException.class, "is full");

        cluster.await(next(small).ack());
        cluster.await(small.offer("b", KEY.key("b")));
        assertThat(next(small).value()).isEqualTo("b");
    }

    @Test
    void keyLimitRefusesNewKeysOfThatQueueOnly() {
        WorkQueue<String> small = queue(1, DEFAULTS.maxKeys(1));
        long id = cluster.await(small.offer("a", KEY));

        assertFails(small.offer("b", KEY.key("b")), LimitExceededException.class, "maxKeys is 1");
        assertThat(cluster.await(small.offer("a", KEY))).isEqualTo(id);
        WorkQueue<String> other = cluster.zab(1).queue("other", Codec.strings(), DEFAULTS.maxKeys(1));
        assertThat(cluster.await(other.offer("a", KEY))).isGreaterThan(id);
    }

    @Test
    void invalidKeysAndRetentionsAreRefused() {
        assertFails(queue.offer("a", KEY.key("")), IllegalArgumentException.class, "key is empty");
        assertFails(queue.offer("a", KEY.key("x".repeat(513))), LimitExceededException.class, "513 bytes");
        assertFails(queue.offer("a", KEY.keyRetention(SECOND.negated())), IllegalArgumentException.class, "retention");
        assertThat(stats().ready()).isZero();
    }

    @Test
    void cancelRacingWithTheEndOfADelayEitherRemovesOrDeliversTheMessage() {
        List<Boolean> results = IntStream.of(980, 990, 1000, 1010, 1020, 1200)
                .mapToObj(millis -> {
                    long id = cluster.await(queue.offer("job", 0, SECOND));
                    CompletableFuture<Optional<Delivery<String>>> take =
                            queue(2, DEFAULTS).take(HOUR, Duration.ofSeconds(2));
                    cluster.advance(Duration.ofMillis(millis));
                    boolean cancelled = cluster.await(queue.cancel(id));
                    assertThat(cluster.await(take).isEmpty()).isEqualTo(cancelled);
                    take.join()
                            .ifPresent(delivery ->
                                    assertThat(cluster.await(delivery.ack())).isTrue());
                    return cancelled;
                })
                .toList();

        assertThat(results).startsWith(true).endsWith(false);
    }

    @Test
    void cancelRemovesAReadyMessageOfItsOwnQueueOnce() {
        long id = cluster.await(queue.offer("job"));

        assertThat(cluster.await(
                        cluster.zab(1).queue("other", Codec.strings(), DEFAULTS).cancel(id)))
                .isFalse();
        assertThat(cluster.await(queue.cancel(id))).isTrue();
        assertThat(cluster.await(queue.cancel(id))).isFalse();
        assertThat(stats()).isEqualTo(new QueueStats(0, 0, 0, 0, 0));
    }

    @Test
    void eachInstanceOfARollingDeployKeepsItsOwnSizeBound() {
        WorkQueue<String> old = queue(1, DEFAULTS.maxMessages(1));
        WorkQueue<String> raised = queue(2, DEFAULTS.maxMessages(3));
        cluster.await(old.offer("a"));

        List<CompletableFuture<Long>> offers = List.of(raised.offer("b"), raised.offer("c"));
        offers.forEach(cluster::await);

        assertFails(raised.offer("d"), LimitExceededException.class, "3 of 3");
        assertFails(old.offer("d"), LimitExceededException.class, "3 of 1");
        assertThat(List.of(next(old), next(raised), next(old)))
                .extracting(Delivery::value)
                .containsExactly("a", "b", "c");
    }

    @Test
    void offersThatCreateAQueueAtOnceWithDifferentOptionsBothSucceed() {
        CompletableFuture<Long> first = queue(1, DEFAULTS.maxMessages(5)).offer("a");
        CompletableFuture<Long> second = queue(2, DEFAULTS.maxMessages(6)).offer("b");

        assertThat(cluster.await(first)).isNotEqualTo(cluster.await(second));
        assertThat(stats().ready()).isEqualTo(2);
    }

    @Test
    void maxAttemptsOfTheHandleThatTookAMessageDecidesAboutItsRetry() {
        WorkQueue<String> old = queue(1, DEFAULTS.maxAttempts(1));
        WorkQueue<String> raised = queue(2, DEFAULTS.maxAttempts(5));
        cluster.await(old.offer("job"));

        cluster.await(next(raised).nack(SECOND));
        cluster.await(next(raised).nack(Duration.ZERO));
        Delivery<String> last = next(old);
        cluster.await(last.nack(Duration.ZERO));

        assertThat(last.attempt()).isEqualTo(3);
        assertThat(stats().dead()).isEqualTo(1);
    }
}
