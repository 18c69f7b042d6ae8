package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.ScriptedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Consumers that crash or are cut off, and the causes of dead letters. Node 2 is the one that fails. */
@Timeout(120)
class CrashScenarioTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration SESSION_END = Duration.ofSeconds(5);

    private final Deque<Runnable> handlers = new ArrayDeque<>();
    private final ConsumerOptions options = ConsumerOptions.defaults().executor(handlers::add);
    private final List<String> handled = new ArrayList<>();
    private ScriptedCluster cluster = new ScriptedCluster();
    private QueueOptions bounds = QueueOptions.defaults().countCrashes(false).maxAttempts(1);

    private WorkQueue<String> queue(int node, String name) {
        return cluster.zab(node).queue(name, Codec.strings(), bounds);
    }

    private void offer(String name, String... values) {
        List.of(values).forEach(value -> cluster.await(queue(1, name).offer(value)));
    }

    private Optional<Delivery<String>> take(int node, String name) {
        return cluster.await(queue(node, name).take(HOUR, Duration.ZERO));
    }

    private List<DeadLetter<String>> dead(String name) {
        return cluster.await(queue(1, name).deadLetters(0, 100));
    }

    private void crash() {
        handlers.clear();
        cluster.restart(2);
        cluster.advance(SESSION_END);
    }

    private void crashTwiceHolding(String... names) {
        for (int i = 0; i < 2; i++) {
            List.of(names).forEach(name -> assertThat(take(2, name)).isPresent());
            crash();
        }
    }

    private void runHandlers() {
        for (cluster.run(); !handlers.isEmpty(); cluster.run()) {
            handlers.remove().run();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void explicitMaxAttemptsBoundsTheCallsOfAHandlerThatCrashes(int maxAttempts) {
        bounds = QueueOptions.defaults().maxAttempts(maxAttempts);
        offer("a", "charge");
        for (int start = 0; start < 5; start++) {
            queue(2, "a").consume(1, options, each -> {
                handled.add(each.value());
                cluster.node(2).connected = false;
            });
            runHandlers();
            crash();
        }

        assertThat(handled).hasSize(maxAttempts);
        assertThat(dead("a")).hasSize(1);
    }

    @Test
    void takeWithInheritedOptionsObeysTheExplicitMaxAttemptsOfTheQueue() {
        bounds = QueueOptions.defaults().maxAttempts(1);
        offer("a", "charge");
        bounds = QueueOptions.inherited();
        assertThat(take(2, "a")).isPresent();
        crash();

        assertThat(take(3, "a")).isEmpty();
        assertThat(dead("a")).extracting(DeadLetter::cause).containsExactly("Its consumer crashed or was cut off");
    }

    @Test
    void crashesAndFailuresShareAnExplicitMaxAttempts() {
        bounds = QueueOptions.defaults().maxAttempts(3);
        offer("a", "job");
        crashTwiceHolding("a");
        cluster.await(take(3, "a").orElseThrow().nack(Duration.ZERO));

        assertThat(dead("a")).extracting(DeadLetter::attempts).containsExactly(3);
    }

    /** Returns a take of node 2 that has its message, and whose record of the delivery is rejected from now on. */
    private CompletableFuture<Optional<Delivery<String>>> takeThatCannotBegin(Duration wait) {
        bounds = QueueOptions.defaults().maxAttempts(1);
        var take = queue(2, "a").take(HOUR, wait);
        cluster.run();
        cluster.node(2).rejections = Integer.MAX_VALUE;
        offer("a", "charge");
        assertThat(cluster.await(queue(1, "a").stats()).leased()).isOne();
        return take;
    }

    private void assertFirstAttemptRemains() {
        cluster.node(2).rejections = 0;
        cluster.advance(SECOND);
        assertThat(take(3, "a").orElseThrow().attempt()).isOne();
    }

    @Test
    void takeThatIsCancelledBeforeItsDeliveryIsRecordedUsesUpNoAttempt() {
        assertThat(takeThatCannotBegin(HOUR).cancel(false)).isTrue();
        assertFirstAttemptRemains();
    }

    @Test
    void takeEndsOnTimeIfItsDeliveryCannotBeRecorded() {
        var take = takeThatCannotBegin(SECOND.multipliedBy(2));
        cluster.advance(Duration.ofMillis(2100));

        assertThat(take).isCompletedWithValue(Optional.empty());
        assertFirstAttemptRemains();
    }

    @Test
    void leaseThatTheApplicationNeverSawUsesUpNoAttempt() {
        bounds = QueueOptions.defaults().maxAttempts(1);
        queue(2, "a").consume(2, options.lease(Duration.ofMillis(100)), _ -> {});
        cluster.advance(SECOND);
        var _ = queue(2, "a").take(HOUR, HOUR);
        cluster.run();
        cluster.node(2).stalled = true;
        offer("a", "job");
        cluster.advance(SECOND);
        crash();

        assertThat(take(3, "a").orElseThrow().attempt()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"false, 1, 3, ' 3 times'", "true, 2, 2, ''", "true, 3, 3, ''"})
    void onlyTheMessagesThatKillTheProcessBecomeDeadLetters(boolean count, int maxAttempts, int crashes, String suffix)
            throws IOException {
        bounds = bounds.countCrashes(count).maxAttempts(maxAttempts);
        offer("a", "poison", "a1", "poison", "a2", "a3", "a4");
        offer("b", "b1", "b2");

        for (int start = 0; start < 8; start++) {
            List<String> running = new ArrayList<>();
            List.of("a", "b").forEach(name -> queue(2, name).consume(4, options, each -> running.add(each.value())));
            do {
                handled.addAll(running);
                running.clear();
                cluster.run();
                while (!handlers.isEmpty()) {
                    handlers.remove().run();
                }
            } while (!running.isEmpty() && !running.contains("poison"));
            crash();
        }

        assertThat(handled).containsExactlyInAnyOrder("a1", "a2", "a3", "a4", "b1", "b2");
        assertThat(dead("a")).hasSize(2).allSatisfy(letter -> {
            assertThat(letter.crashes()).isEqualTo(crashes);
            assertThat(letter.cause()).isEqualTo("Its consumer crashed or was cut off" + suffix);
        });
        assertThat(cluster.node(2).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }

    @Test
    void crashUsesUpNoneOfTheAllowedFailures() {
        bounds = bounds.maxAttempts(2);
        offer("a", "job");
        crashTwiceHolding("a");

        cluster.await(take(3, "a").orElseThrow().nack(Duration.ZERO));
        cluster.await(take(3, "a").orElseThrow().nack(Duration.ZERO, "no such user"));

        assertThat(dead("a").get(0))
                .extracting(DeadLetter::attempts, DeadLetter::crashes, DeadLetter::cause)
                .containsExactly(4, 2, "no such user");
        cluster.await(queue(1, "a").redrive(dead("a").get(0).id()));
        cluster.await(take(3, "a").orElseThrow().nack(Duration.ZERO));
        cluster.await(take(3, "a").orElseThrow().nack(Duration.ZERO));
        assertThat(dead("a").get(0).crashes()).isZero();
    }

    @Test
    void leasesToAnUnresponsiveConsumerMakeNoDeadLetterAlsoIfItStartedBeforeTheUpgrade() {
        cluster = ScriptedCluster.atVersion(2);
        queue(2, "a").consume(8, options.lease(Duration.ofMillis(100)), _ -> {});
        cluster.run();
        cluster.completeUpgrade();
        cluster.node(2).stalled = true;

        offer("a", "job");
        cluster.advance(SECOND.multipliedBy(2));

        assertThat(take(3, "a").orElseThrow().attempt()).isEqualTo(9);
    }

    @Test
    void handlerThatLostItsLeaseReturnsTheMessageWithoutAFailure() {
        offer("a", "job");
        queue(2, "a").consume(1, options.lease(SECOND), each -> {
            cluster.node(2).stalled = each.attempt() == 1;
            cluster.advance(Duration.ofMillis(1100));
            cluster.node(2).stalled = false;
            handled.add("valid=" + each.isValid());
        });
        runHandlers();

        assertThat(handled).containsExactly("valid=false", "valid=true");
    }

    @Test
    void nodeThatRetriesSinglyGetsNoNeighbourAlsoAfterASnapshot() throws IOException {
        offer("a", "crashed", "fresh");
        offer("b", "crashed");
        crashTwiceHolding("a", "b");
        Delivery<String> single = take(3, "a").orElseThrow();
        cluster.node(3).catchUpBySnapshot();

        assertThat(take(3, "a")).isEmpty();
        assertThat(take(2, "a")).isPresent();
        var other = queue(3, "b").take(HOUR, HOUR);
        cluster.run();
        assertThat(other).isNotDone();

        cluster.await(single.ack());
        assertThat(cluster.await(other)).isPresent();
        assertThat(cluster.node(3).snapshot()).isEqualTo(cluster.node(1).snapshot());
    }

    @Test
    void singleRetryWaitsAtMostAMinuteForARunningHandler() {
        offer("a", "endless", "crashed");
        assertThat(take(3, "a")).isPresent();
        crashTwiceHolding("a");

        assertThat(cluster.advanceUntil(queue(3, "a").take(HOUR, HOUR)).toSeconds())
                .isBetween(55L, 60L);
    }

    @Test
    void deadLetterKeepsItsCauseAsOneShortLine() {
        offer("a", "expires", "returned", "throws", "slow", "refused");
        cluster.await(cluster.zab(1)
                .queue("a", Codec.longs(), QueueOptions.defaults())
                .offer(-1L));
        cluster.await(queue(3, "a").take(SECOND, SECOND));
        cluster.await(take(3, "a").orElseThrow().nack(HOUR));
        queue(2, "a").consume(1, options.handlerTimeout(SECOND), each -> {
            switch (each.value()) {
                case "throws" -> throw new IOException("two\nlines \ud800" + "x".repeat(10_000));
                case "slow" -> cluster.advance(Duration.ofMillis(1500));
                default -> cluster.await(each.nack(HOUR, "not for me"));
            }
        });
        runHandlers();

        assertThat(dead("a"))
                .extracting(DeadLetter::cause)
                .satisfiesExactly(
                        cause -> assertThat(cause).isEqualTo("Its lease expired"),
                        cause -> assertThat(cause).contains("nack"),
                        cause -> assertThat(cause)
                                .startsWith("java.io.IOException: two lines ?x")
                                .hasSize(200),
                        cause -> assertThat(cause).endsWith("handlerTimeout of PT1S"),
                        cause -> assertThat(cause).isEqualTo("not for me"),
                        cause -> assertThat(cause).startsWith("Cannot decode it: "));
    }

    @Test
    void singleRetryThatHoldsItsQueueUpIsLogged() {
        offer("stuck", "hangs");
        crashTwiceHolding("stuck");
        Logger logger = (Logger) LoggerFactory.getLogger(Coordination.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Level level = logger.getLevel();
        logger.setLevel(Level.WARN);
        lines.start();
        logger.addAppender(lines);
        try {
            queue(3, "stuck").consume(8, options, _ -> cluster.advance(Duration.ofSeconds(130)));
            runHandlers();
            cluster.advance(Duration.ofSeconds(70));
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(level);
        }

        assertThat(lines.list)
                .map(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("stuck") && line.contains("handlerTimeout"))
                .hasSize(2);
    }
}
