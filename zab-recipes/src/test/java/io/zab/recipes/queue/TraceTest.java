package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.internal.ScriptedClient;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.format.command.TracedOffer;
import io.zab.recipes.internal.process.Engine;
import io.zab.recipes.internal.process.queue.PreparedOffer;
import io.zab.recipes.internal.process.queue.QueueHandle;
import io.zab.recipes.internal.process.queue.Traced;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A trace context travels beside its message, and never costs an offer its result. */
@Timeout(120)
class TraceTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final OfferOptions PLAIN = OfferOptions.defaults();
    private static final String LONGEST = "t".repeat(TracedOffer.TRACE_CHARS_MAX);

    private ScriptedCluster cluster = new ScriptedCluster();

    private static QueueHandle<String> queue(Engine zab) {
        return (QueueHandle<String>) zab.queue(
                "shop:orders", Codec.strings(), QueueOptions.defaults().maxAttempts(2));
    }

    private long offer(String value, OfferOptions options, String trace) {
        PreparedOffer offer = queue(cluster.zab(1)).prepareOffer(value, options);
        offer.setTrace(trace);
        return cluster.await(offer.submit());
    }

    private Delivery<String> next() {
        return cluster.await(queue(cluster.zab(2)).take(DAY, DAY)).orElseThrow();
    }

    private static String traceOf(Delivery<?> delivery) {
        return ((Traced) delivery).trace();
    }

    @Test
    void contextSurvivesATimeARepeatASnapshotRetriesAndADeadLetter() throws IOException {
        String large = "v".repeat(10_000);
        OfferOptions options = PLAIN.key("key").deliverAt(cluster.time().plusSeconds(1));
        long id = offer(large, options, "first");
        assertThat(offer("repeat", options, "second")).isEqualTo(id);
        assertThat(cluster.await(queue(cluster.zab(1)).stats()).delayed()).isEqualTo(1);
        cluster.node(2).catchUpBySnapshot();

        for (int attempt = 1; attempt <= 2; attempt++) {
            Delivery<String> delivery = next();
            assertThat(traceOf(delivery)).isEqualTo("first");
            assertThat(delivery.value()).isEqualTo(large);
            cluster.await(delivery.nack(Duration.ofSeconds(1)));
        }
        assertThat(cluster.await(queue(cluster.zab(1)).redrive(id))).isTrue();

        assertThat(traceOf(next())).isEqualTo("first");
    }

    @Test
    void handlerOfAConsumerGetsTheContext() {
        CompletableFuture<String> seen = new CompletableFuture<>();
        queue(cluster.zab(2))
                .consume(
                        1,
                        ConsumerOptions.defaults().executor(cluster.node(2)::dispatch),
                        delivery -> seen.complete(traceOf(delivery)));

        offer("order", PLAIN, LONGEST);

        assertThat(cluster.await(seen)).isEqualTo(LONGEST);
    }

    @Test
    void clientGetsTheContextOfAMessageThatItWasGivenWhileItMoved() {
        ScriptedClient client = cluster.connect(2, "any");
        var take = queue(client.zab).take(DAY, DAY);
        cluster.run();
        client.wire.hold();
        offer("order", PLAIN, "context");

        client.server = cluster.node(3)::gateway;
        client.wire.reset();

        assertThat(traceOf(cluster.await(take).orElseThrow())).isEqualTo("context");
    }

    @Test
    void contextIsChargedToItsNamespaceUntilTheMessageIsGone() {
        long plain = offer("order", PLAIN, "");
        long without = cluster.usedBytes();
        cluster.await(queue(cluster.zab(1)).cancel(plain));

        long traced = offer("order", PLAIN, LONGEST);
        assertThat(cluster.usedBytes()).isGreaterThan(without + LONGEST.length());
        assertThat(cluster.node(1).recipes.state().usage().of("shop")).isEqualTo(cluster.usedBytes());

        cluster.await(queue(cluster.zab(1)).cancel(traced));
        assertThat(cluster.usedBytes()).isZero();
    }

    @Test
    void messageGoesWithoutAContextThatIsTooLong() {
        offer("order", PLAIN, LONGEST + "t");

        assertThat(traceOf(next())).isEmpty();
    }

    @Test
    void messageGoesWithoutAContextThatExceedsTheQuota() {
        cluster.await(
                cluster.node(1).zab.process().submit(null, new BudgetCommand.SetQuota("shop", 1_000), done -> done));

        long id = offer("order", PLAIN, LONGEST);

        assertThat(cluster.node(1).recipes.parts().queues().traces.of(id)).isEmpty();
        assertThat(cluster.usedBytes()).isBetween(1L, 1_000L);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void newestContextGivesWayToAMessageFromVersionSixOn(int version) {
        cluster = ScriptedCluster.withRulesOf(version);
        long first = offer("first", PLAIN, LONGEST);
        long second = offer("second", PLAIN, LONGEST);
        var quota = new BudgetCommand.SetQuota("shop", cluster.usedBytes());
        cluster.await(cluster.node(1).zab.process().submit(null, quota, done -> done));

        var third = queue(cluster.zab(1)).offer("third");
        cluster.advanceUntil(third);

        var traces = cluster.node(1).recipes.parts().queues().traces;
        assertThat(third.isCompletedExceptionally()).isEqualTo(version == 5);
        assertThat(traces.of(first)).isEqualTo(LONGEST);
        assertThat(traces.of(second)).isEqualTo(version == 5 ? LONGEST : "");
    }
}
