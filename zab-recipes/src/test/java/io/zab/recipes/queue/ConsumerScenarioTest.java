package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.recipes.Hold;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Consumers under scripted time. Handlers run on the test's thread, so they can let time pass and inject faults. */
@Timeout(120)
class ConsumerScenarioTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final QueueStats EMPTY = new QueueStats(0, 0, 0, 0, 0);

    private ScriptedCluster cluster = new ScriptedCluster();
    private final Deque<Runnable> handlers = new ArrayDeque<>();
    private final List<Object> seen = new ArrayList<>();
    private ConsumerOptions options = ConsumerOptions.defaults().executor(handlers::add);
    private QueueConsumer consumer;

    private WorkQueue<String> queue(int node) {
        return cluster.zab(node)
                .queue("jobs", Codec.strings(), QueueOptions.defaults().maxAttempts(4));
    }

    private void consumeOne(MessageHandler<String> handler) {
        cluster.await(queue(1).offer("job"));
        consumer = queue(2).consume(1, options, handler);
        runHandlers();
    }

    private void runHandlers() {
        for (cluster.run(); !handlers.isEmpty(); cluster.run()) {
            handlers.remove().run();
        }
    }

    private void advance(Duration time) {
        cluster.advance(time);
        runHandlers();
    }

    private QueueStats stats() {
        return cluster.await(queue(1).stats());
    }

    @Test
    void errorIsRetriedWithADoublingBackoffUntilTheMessageIsADeadLetter() {
        options = options.backoff(SECOND, Duration.ofSeconds(3));
        consumeOne(delivery -> {
            seen.add(delivery.attempt());
            throw new StackOverflowError();
        });

        for (int seconds = 1; seconds <= 3; seconds++) {
            advance(Duration.ofSeconds(seconds).minusMillis(1));
            assertThat(seen).hasSize(seconds);
            advance(Duration.ofMillis(100));
            assertThat(seen).hasSize(seconds + 1);
        }

        assertThat(stats().dead()).isEqualTo(1);
        assertThat(consumer.stats().failed()).isEqualTo(4);
    }

    @Test
    void leaseIsExtendedWhileAHandlerWorksForMinutes() {
        consumeOne(delivery -> {
            cluster.await(delivery.extend(Duration.ofMillis(1)));
            cluster.advance(Duration.ofMinutes(3));
            seen.add(delivery.isValid());
        });

        assertThat(seen).containsExactly(true);
        assertThat(stats()).isEqualTo(EMPTY);
    }

    @Test
    void handlerThatAcknowledgesItselfIsNotInterruptedAndMayThrow() {
        consumeOne(delivery -> {
            seen.add(cluster.await(delivery.ack()));
            seen.add(Thread.currentThread().isInterrupted());
            throw new IOException();
        });

        assertThat(seen).containsExactly(true, false);
        assertThat(stats()).isEqualTo(EMPTY);
    }

    @Test
    void closingTheNodeInterruptsAHandlerThatHasAcknowledgedItselfAndOutlivedItsSession() {
        consumeOne(delivery -> {
            cluster.await(delivery.ack());
            cluster.node(2).connected = false;
            cluster.advance(ScriptedCluster.LEASE.plus(SECOND));
            seen.add(Thread.currentThread().isInterrupted());
            cluster.zab(2).process().close("the node is closed");
            seen.add(Thread.currentThread().isInterrupted());
        });

        assertThat(seen).containsExactly(false, true);
    }

    @Test
    void handlersOwnNackHoldsEvenIfItsRequestFails() {
        consumeOne(delivery -> {
            cluster.node(2).rejections = 1;
            seen.add(delivery.nack(Duration.ofHours(1)));
        });

        assertThat((CompletableFuture<?>) seen.get(0)).isCompletedExceptionally();
        assertThat(stats().delayed()).isEqualTo(1);
    }

    @Test
    void lostSessionInterruptsTheHandlerAndTheConsumerContinuesLater() {
        consumeOne(delivery -> {
            if (delivery.attempt() == 1) {
                cluster.node(2).connected = false;
                cluster.advance(Duration.ofSeconds(30));
            }
            seen.add(List.of(delivery.isValid(), Thread.currentThread().isInterrupted()));
        });
        assertThat(Thread.currentThread().isInterrupted()).isFalse();

        cluster.node(2).connected = true;
        advance(Duration.ofSeconds(15));

        assertThat(seen).containsExactly(List.of(false, true), List.of(true, false));
        assertThat(consumer.stats()).isEqualTo(new ConsumerStats(0, 1, 0, 0, 1));
        assertThat(stats()).isEqualTo(EMPTY);
    }

    @Test
    void handlerIsInterruptedWhenItsLeaseCouldNotBeExtended() {
        options = options.lease(Duration.ofMillis(900));
        consumeOne(_ -> {
            cluster.node(2).connected = false;
            cluster.advance(Duration.ofMillis(950));
            seen.add(Thread.currentThread().isInterrupted());
        });

        assertThat(seen).containsExactly(true);
    }

    @Test
    void consumerStartedWithoutAQuorumWaitsForOne() {
        cluster.node(2).connected = false;
        consumeOne(delivery -> seen.add(delivery.value()));
        advance(Duration.ofSeconds(30));

        cluster.node(2).connected = true;
        advance(Duration.ofSeconds(15));

        assertThat(seen).containsExactly("job");
    }

    @Test
    void consumerWaitsWhileItsNameBelongsToALock() {
        Hold hold = cluster.await(cluster.zab(1).lock("jobs").acquire());
        consumer = queue(2).consume(2, options, delivery -> seen.add(delivery.value()));
        advance(Duration.ofSeconds(2));

        cluster.await(hold.release());
        cluster.await(queue(1).offer("job"));
        advance(SECOND);

        assertThat(seen).containsExactly("job");
    }

    @Test
    void handlerThatReturnsAfterItsTimeoutIsRetried() {
        options = options.handlerTimeout(SECOND);
        consumeOne(_ -> {
            cluster.advance(Duration.ofSeconds(2));
            seen.add(Thread.currentThread().isInterrupted());
        });

        assertThat(seen).containsExactly(true);
        assertThat(stats().delayed()).isEqualTo(1);
    }

    @Test
    void handlersThatIgnoreTheirTimeoutFreeTheirSlotUpToABound() {
        options = options.handlerTimeout(Duration.ofMillis(10)).backoff(Duration.ofHours(1), Duration.ofHours(1));
        for (int i = 0; i < 69; i++) {
            cluster.await(queue(1).offer("job"));
        }
        consumeOne(delivery -> {
            if (seen.isEmpty()) {
                // The next handler runs inside this call, so this one hangs meanwhile.
                advance(Duration.ofSeconds(2));
            }
            if (seen.isEmpty()) {
                seen.addAll(List.of(stats().delayed(), stats().ready(), cluster.await(delivery.ack())));
            }
        });
        advance(SECOND);

        assertThat(seen).containsExactly(65, 5, false);
        assertThat(consumer.stats()).isEqualTo(new ConsumerStats(0, 5, 65, 0, 0));
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    @Test
    void messageGoesToAnotherNodeWhileAnAbandonedHandlerOccupiesTheExecutor() {
        options = options.handlerTimeout(SECOND).backoff(Duration.ofHours(1), Duration.ofHours(1));
        cluster.await(queue(1).offer("hangs"));
        consumeOne(delivery -> {
            seen.add(delivery.value());
            if (delivery.value().equals("hangs")) {
                cluster.advance(Duration.ofSeconds(20));
                seen.add(cluster.await(queue(3).take(SECOND, Duration.ZERO))
                        .orElseThrow()
                        .attempt());
            }
        });
        advance(Duration.ofSeconds(2));

        assertThat(seen).containsExactly("hangs", 1, "job");
    }

    @Test
    void undecodableMessageDoesNotStopTheConsumer() {
        cluster.await(queue(1).offer("x"));
        WorkQueue<Long> numbers = cluster.zab(2)
                .queue("jobs", Codec.longs(), QueueOptions.defaults().maxAttempts(1));
        cluster.await(numbers.offer(7L));

        consumer = numbers.consume(1, options, delivery -> seen.add(delivery.value()));
        runHandlers();

        assertThat(seen).containsExactly(7L);
        assertThat(stats().dead()).isEqualTo(1);
        assertThat(consumer.stats()).isEqualTo(new ConsumerStats(0, 1, 0, 1, 0));
    }

    @Test
    void consumerWithOtherOptionsJoinsAQueueThatHoldsMessages() {
        cluster.await(queue(1).offer("job"));

        consumer = cluster.zab(2)
                .queue("jobs", Codec.strings(), QueueOptions.defaults().maxAttempts(1))
                .consume(3, options, _ -> {
                    throw new IOException();
                });
        runHandlers();

        assertThat(stats().dead()).isEqualTo(1);
    }

    @Test
    void executorThatRejectsCostsTheMessageNoAttempt() {
        options = options.executor(_ -> {
            throw new RejectedExecutionException();
        });
        consumeOne(delivery -> seen.add(delivery.value()));
        advance(Duration.ofSeconds(5));
        cluster.await(consumer.stop());

        assertThat(cluster.await(queue(1).take(SECOND, SECOND)).orElseThrow().attempt())
                .isEqualTo(1);
    }

    @Test
    void handlerThatClosesItsOwnConsumerFinishesItsMessageAndGetsNoOther() {
        cluster.await(queue(1).offer("first"));
        consumeOne(delivery -> {
            consumer.close();
            seen.add(delivery.value());
        });

        assertThat(seen).containsExactly("first");
        assertThat(stats()).extracting(QueueStats::ready, QueueStats::leased).containsExactly(1, 0);
    }

    @Test
    void stopInterruptsAHandlerAtTheCloseTimeoutAndItsMessageReturns() {
        options = options.closeTimeout(Duration.ofSeconds(5));
        consumeOne(_ -> {
            seen.add(cluster.advanceUntil(consumer.stop()).toSeconds());
            seen.add(Thread.currentThread().isInterrupted());
        });

        assertThat(seen).containsExactly(6L, true);
        assertThat(stats().ready()).isEqualTo(1);
    }

    @Test
    void concurrencyOfTenThousandIsReachedAndNotExceeded() {
        consumer = queue(2).consume(10_000, options, delivery -> seen.add(delivery.id()));
        cluster.run();
        assertThat(cluster.logSize()).as("records of an idle consumer").isLessThan(100);

        for (int i = 0; i < 10_010; i++) {
            var _ = queue(1).offer("job");
        }
        cluster.run();
        assertThat(handlers).hasSize(10_000);

        runHandlers();
        assertThat(consumer.stats().succeeded()).isEqualTo(10_010);
        assertThat(stats()).isEqualTo(EMPTY);
    }

    @Test
    void invalidArgumentsNameTheValue() {
        assertThatThrownBy(() -> queue(1).consume(0, _ -> {})).hasMessageContaining("\"jobs\" is 0");
        assertThatThrownBy(() -> options.lease(Duration.ZERO)).hasMessageContaining("lease is PT0S");
        assertThatThrownBy(() -> options.backoff(SECOND, Duration.ZERO)).hasMessageContaining("maximum back-off");
        assertThatThrownBy(() -> options.closeTimeout(SECOND.negated())).hasMessageContaining("closeTimeout");
    }
}
