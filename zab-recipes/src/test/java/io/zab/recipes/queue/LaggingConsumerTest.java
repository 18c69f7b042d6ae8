package io.zab.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.internal.ScriptedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 2 waits for a message, with a consumer or a single take, and learns of it late. Its session stays valid. */
class LaggingConsumerTest {
    private static final Duration LEASE = Duration.ofSeconds(2);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final List<String> seen = new ArrayList<>();

    private WorkQueue<String> queue(int node) {
        return cluster.zab(node).queue("mail", Codec.strings(), QueueOptions.defaults());
    }

    private long offerAfterALongWait(boolean consumer, Duration lag) {
        if (consumer) {
            queue(2).consume(1, ConsumerOptions.defaults().lease(LEASE).executor(Runnable::run), this::see);
        } else {
            var _ = queue(2).take(LEASE, Duration.ofHours(1)).thenAccept(taken -> see(taken.orElseThrow()));
        }
        cluster.advance(Duration.ofSeconds(10));
        cluster.node(2).stalled = true;
        long id = cluster.await(queue(1).offer("first"));
        cluster.advance(lag);
        return id;
    }

    private void see(Delivery<String> delivery) {
        seen.add(delivery.value() + " " + delivery.attempt());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cancelledMessageStaysAwayAndTheNextArrives(boolean consumer) {
        long id = offerAfterALongWait(consumer, LEASE.plusMillis(200));
        assertThat(cluster.await(queue(1).cancel(id))).isTrue();

        cluster.node(2).stalled = false;
        cluster.await(queue(1).offer("second"));

        assertThat(seen).containsExactly("second 1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lateMessageArrivesIfItsLeaseCanBeExtended(boolean consumer) {
        offerAfterALongWait(consumer, LEASE.minusMillis(200));

        cluster.node(2).stalled = false;
        cluster.run();

        assertThat(seen).containsExactly("first 1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void promptMessageWaitsForNoRecord(boolean consumer) {
        offerAfterALongWait(consumer, Duration.ZERO);

        cluster.node(2).rejections = Integer.MAX_VALUE;
        cluster.node(2).stalled = false;
        cluster.run();

        assertThat(seen).containsExactly("first 1");
    }
}
