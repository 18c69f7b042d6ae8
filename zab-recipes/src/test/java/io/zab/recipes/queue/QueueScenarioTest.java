package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.ResultLostException;
import io.zab.recipes.Limits;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.OnClients;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Queues under scripted time and faults. */
class QueueScenarioTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final QueueStats EMPTY = new QueueStats(0, 0, 0, 0, 0);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private QueueOptions options = QueueOptions.defaults();

    private WorkQueue<String> queue(int node) {
        return cluster.zab(node).queue("jobs", Codec.strings(), options);
    }

    private long offer(String value) {
        return cluster.await(queue(1).offer(value));
    }

    private <T> Delivery<T> received(CompletableFuture<Optional<Delivery<T>>> take) {
        return cluster.await(take).orElseThrow();
    }

    private Delivery<String> next(int node, Duration lease) {
        return received(queue(node).take(lease, HOUR));
    }

    private CompletableFuture<Optional<Delivery<String>>> waitOn(int node) {
        CompletableFuture<Optional<Delivery<String>>> take = queue(node).take(HOUR, HOUR);
        cluster.run();
        return take;
    }

    private QueueStats stats() {
        return cluster.await(queue(1).stats());
    }

    private void assertCompletesAfter(CompletableFuture<?> future, Duration time) {
        assertThat(cluster.advanceUntil(future)).isBetween(time, time.plusMillis(100));
    }

    @Test
    void delayedMessageIsNotDeliveredEarlyAndDoesNotBlockOthers() {
        cluster.await(queue(1).offer("later", 9, Duration.ofSeconds(5)));
        offer("now");

        assertThat(next(2, HOUR).value()).isEqualTo("now");
        assertCompletesAfter(waitOn(2), Duration.ofSeconds(5));
    }

    @Test
    void delayContinuesAcrossALeaderChange() {
        cluster.await(queue(1).offer("later", 0, Duration.ofSeconds(5)));
        CompletableFuture<?> take = waitOn(3);
        cluster.advance(Duration.ofSeconds(3));

        cluster.elect(2);

        assertCompletesAfter(take, Duration.ofSeconds(2));
    }

    @Test
    void nackDelaysTheNextDelivery() {
        offer("job");
        cluster.await(next(2, SECOND).nack(Duration.ofSeconds(4)));

        assertThat(stats().delayed()).isEqualTo(1);
        assertCompletesAfter(waitOn(3), Duration.ofSeconds(4));
    }

    @Test
    void leaseExpiryReturnsTheMessageToItsOriginalPosition() {
        offer("first");
        offer("second");
        Delivery<String> expired = next(2, SECOND);

        cluster.advance(SECOND.minusMillis(1));
        assertThat(stats().leased()).isEqualTo(1);
        cluster.advance(Duration.ofMillis(100));

        assertThat(cluster.await(expired.ack())).isFalse();
        assertThat(next(3, HOUR).value()).isEqualTo("first");
    }

    @Test
    void extendReplacesTheRestOfTheLease() {
        offer("job");
        Delivery<String> delivery = next(2, Duration.ofSeconds(2));
        cluster.advance(SECOND);

        assertThat(cluster.await(delivery.extend(Duration.ofSeconds(3)))).isTrue();

        assertCompletesAfter(waitOn(3), Duration.ofSeconds(3));
    }

    @Test
    void tenthFailedAttemptMakesADeadLetter() {
        long id = offer("job");
        for (int attempt = 1; attempt <= 10; attempt++) {
            assertThat(next(2, Duration.ofMillis(50)).attempt()).isEqualTo(attempt);
        }

        assertThat(cluster.await(queue(2).take(HOUR, SECOND))).isEmpty();
        assertThat(cluster.await(queue(3).deadLetters(0, 10))).singleElement().satisfies(letter -> {
            assertThat(letter.id()).isEqualTo(id);
            assertThat(letter.attempts()).isEqualTo(10);
        });
    }

    @Test
    void waitingConsumersAreServedInRequestOrder() {
        var takes = List.of(waitOn(3), waitOn(1), waitOn(2), waitOn(3));

        List.of("a", "b", "c", "d").forEach(this::offer);

        assertThat(takes.stream().map(take -> received(take).value())).containsExactly("a", "b", "c", "d");
    }

    @Test
    void suspectedConsumerIsPassedOverButKeepsItsPlace() {
        var suspected = waitOn(2);
        var second = waitOn(3);
        var third = waitOn(3);
        cluster.node(2).connected = false;
        cluster.advance(Duration.ofMillis(200));

        offer("a");
        cluster.node(2).connected = true;
        cluster.run();
        offer("b");

        assertThat(received(second).value()).isEqualTo("a");
        assertThat(received(suspected).value()).isEqualTo("b");
        assertThat(third).isNotDone();
    }

    @Test
    void timedOutTakeIsWithdrawn() {
        var take = queue(2).take(HOUR, Duration.ofSeconds(2));

        assertCompletesAfter(take, Duration.ofSeconds(2));

        assertThat(take.join()).isEmpty();
        offer("job");
        assertThat(stats().ready()).isEqualTo(1);
    }

    @Test
    void takeCancelledWhileItsMessageIsInFlightCostsNoAttempt() {
        options = options.maxAttempts(1);
        for (boolean applied : List.of(false, true)) {
            var cancelled = waitOn(2);
            cluster.node(2).stalled = !applied;
            cluster.node(2).callbacksBlocked = true;
            offer("job");
            assertThat(stats().leased()).isEqualTo(1);

            cancelled.cancel(false);
            cluster.node(2).stalled = false;
            cluster.node(2).callbacksBlocked = false;

            Delivery<String> delivery = next(3, HOUR);
            assertThat(delivery.attempt()).isEqualTo(1);
            cluster.await(delivery.ack());
        }
    }

    @Test
    void endOfASessionReturnsItsMessagesAndFailsItsWaits() {
        offer("job");
        Delivery<String> old = next(2, HOUR);
        var oldWait = waitOn(2);
        var successor = waitOn(3);

        cluster.node(2).connected = false;

        assertThat(cluster.advanceUntil(successor)).isGreaterThan(ScriptedCluster.LEASE);
        assertThat(received(successor).attempt()).isEqualTo(2);
        assertThatThrownBy(oldWait::join).hasCauseInstanceOf(SessionLostException.class);
        cluster.node(2).connected = true;
        assertThat(cluster.await(old.ack())).isFalse();
    }

    @Test
    void restartedConsumerDoesNotKeepTheMessagesOfItsEarlierProcess() {
        long id = offer("job");
        next(2, HOUR);

        cluster.restart(2);

        assertThat(next(2, HOUR).id()).isEqualTo(id);
    }

    @Test
    void messageIsNotHandedToAConsumerWhoseSessionRanOut() {
        var take = waitOn(2);
        cluster.node(2).callbacksBlocked = true;
        offer("job");
        cluster.node(2).connected = false;
        cluster.advance(ScriptedCluster.LEASE);

        cluster.node(2).callbacksBlocked = false;

        assertThatThrownBy(() -> cluster.await(take)).hasCauseInstanceOf(SessionLostException.class);
    }

    @Test
    @OnClients.Skip("The cluster stores the results of a client")
    void snapshotCatchUpLosesTheResultOfAnOfferButNotADelivery() throws Exception {
        var earlier = waitOn(2);
        cluster.node(2).stalled = true;
        CompletableFuture<Long> offered = queue(2).offer("a");
        offer("b");
        var later = queue(2).take(HOUR, Duration.ZERO);
        cluster.run();

        cluster.node(2).catchUpBySnapshot();

        assertThatThrownBy(offered::join).hasCauseInstanceOf(ResultLostException.class);
        assertThat(List.of(received(earlier).value(), received(later).value())).containsExactlyInAnyOrder("a", "b");
        assertThat(stats()).isEqualTo(new QueueStats(0, 0, 2, 0, 10));
    }

    @Test
    void takeWhoseLeaseExpiredDuringCatchUpKeepsWaiting() throws Exception {
        var take = queue(2).take(Duration.ofMillis(100), HOUR);
        cluster.run();
        cluster.node(2).stalled = true;
        offer("job");
        cluster.advance(Duration.ofMillis(500));

        cluster.node(2).catchUpBySnapshot();

        assertThat(received(take).attempt()).isEqualTo(2);
    }

    @Test
    void undecodableMessageCountsAsANackAndTheWaitContinues() {
        options = options.maxAttempts(2);
        WorkQueue<Long> numbers = cluster.zab(2).queue("jobs", Codec.longs(), options);
        offer("not a number");
        var take = numbers.take(HOUR, HOUR);

        cluster.advance(Duration.ofSeconds(2));

        assertThat(take).isNotDone();
        DeadLetter<Long> letter = cluster.await(numbers.deadLetters(0, 1)).get(0);
        assertThatThrownBy(letter::value).isInstanceOf(UncheckedIOException.class);
        cluster.await(numbers.offer(7L));
        assertThat(received(take).value()).isEqualTo(7);
    }

    @Test
    void nackOfAnUndecodableMessageIsRetried() {
        offer("not a number");
        cluster.node(2).callbacksBlocked = true;
        var take = cluster.zab(2).queue("jobs", Codec.longs(), options).take(HOUR, Duration.ZERO);
        cluster.run();

        cluster.node(2).rejections = 1;
        cluster.node(2).callbacksBlocked = false;

        assertThat(cluster.await(take)).isEmpty();
        assertThat(next(3, HOUR).attempt()).isEqualTo(2);
    }

    @Test
    void consumerCannotChangeTheReplicatedMessage() throws Exception {
        options = options.maxAttempts(1);
        WorkQueue<byte[]> raw = cluster.zab(2).queue("jobs", new PassThroughCodec(), options);
        cluster.await(raw.offer(new byte[] {1}));

        Delivery<byte[]> delivery = received(raw.take(HOUR, HOUR));
        delivery.value()[0] = 2;
        cluster.await(delivery.nack(Duration.ZERO));
        DeadLetter<byte[]> letter = cluster.await(raw.deadLetters(0, 1)).get(0);
        letter.value()[0] = 3;
        letter.bytes()[0] = 4;

        assertThat(cluster.node(2).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }

    /** Like codecs that wrap the array instead of copying it. */
    private static final class PassThroughCodec implements Codec<byte[]> {
        @Override
        public void write(byte[] value, DataOutput out) throws IOException {
            out.write(value);
        }

        @Override
        public byte[] read(DataInput in) throws IOException {
            throw new IOException("the value has no length of its own");
        }

        @Override
        public byte[] decode(byte[] bytes) {
            return bytes;
        }
    }

    @Test
    void idleQueueOccupiesNoMemoryAndWritesNothing() {
        options = options.maxAttempts(2);
        assertThat(cluster.await(queue(2).take(HOUR, Duration.ZERO))).isEmpty();
        long withSession = cluster.usedBytes();

        assertThat(cluster.await(queue(2).take(HOUR, SECOND))).isEmpty();
        cluster.await(queue(1).offer("acknowledged", 0, SECOND));
        cluster.await(next(2, HOUR).ack());
        long dead = offer("discarded");
        cluster.await(next(2, HOUR).nack(SECOND));
        cluster.await(next(2, HOUR).nack(SECOND));
        cluster.await(queue(1).discard(dead));

        assertThat(cluster.usedBytes()).isEqualTo(withSession);
        int records = cluster.logSize();
        cluster.advance(Duration.ofSeconds(70));
        assertThat(cluster.logSize()).isEqualTo(records);
    }

    /** Node 3 restores a snapshot again and again, and must stay identical to the nodes that never do. */
    @Test
    void everyMessageIsAcknowledgedOnceUnderRandomFaults() throws Exception {
        options = options.maxAttempts(3);
        Random random = new Random(1);
        List<Long> offered = new ArrayList<>();
        List<Long> acknowledged = new ArrayList<>();
        List<Delivery<String>> deliveries = new ArrayList<>();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int step = 0; step < 1500; step++) {
            int node = 1 + random.nextInt(3);
            Duration time = Duration.ofMillis(1 + random.nextInt(400));
            Delivery<String> recent = deliveries.isEmpty()
                    ? null
                    : deliveries.get(Math.max(0, deliveries.size() - 1 - random.nextInt(3)));
            switch (random.nextInt(recent == null ? 4 : 10)) {
                case 0 ->
                    offered.add(cluster.await(
                            queue(1).offer("job", random.nextInt(3), random.nextBoolean() ? time : Duration.ZERO)));
                case 1, 2 -> {
                    var take = queue(node).take(time, time);
                    calls.add(take.thenAccept(taken -> taken.ifPresent(deliveries::add)));
                    if (random.nextInt(5) == 0) {
                        take.cancel(false);
                    }
                }
                case 3 -> cluster.advance(random.nextInt(30) == 0 ? Duration.ofSeconds(5) : time.dividedBy(4));
                case 4, 5 ->
                    calls.add(recent.ack().thenAccept(done -> {
                        if (done) {
                            acknowledged.add(recent.id());
                        }
                    }));
                case 6 -> calls.add(recent.nack(time));
                case 7 -> calls.add(recent.extend(time));
                case 8 -> cluster.node(2).connected = random.nextInt(4) > 0;
                default -> {
                    assertThat(cluster.node(3).snapshot())
                            .isEqualTo(cluster.node(1).snapshot());
                    cluster.node(3).catchUpBySnapshot();
                }
            }
            cluster.run();
        }
        cluster.node(2).connected = true;
        cluster.advance(Duration.ofSeconds(15));
        assertThat(calls).allMatch(CompletableFuture::isDone);
        assertThat(deliveries).anyMatch(delivery -> delivery.attempt() == 3);

        for (DeadLetter<String> letter : cluster.await(queue(1).deadLetters(0, Limits.PAGE_ENTRIES))) {
            cluster.await(queue(1).redrive(letter.id()));
        }
        while (!stats().equals(EMPTY)) {
            Delivery<String> delivery = next(3, HOUR);
            assertThat(cluster.await(delivery.ack())).isTrue();
            acknowledged.add(delivery.id());
        }
        assertThat(acknowledged).containsExactlyInAnyOrderElementsOf(offered);
    }
}
