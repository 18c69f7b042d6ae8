package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.recipes.internal.ScriptedCluster;
import io.zab.recipes.queue.Delivery;
import io.zab.recipes.queue.QueueOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The machine of node 2 is suspended, so its monotonic clock misses that time. */
class SuspendedMachineTest {
    private static final Duration PAST_EXPIRY = ScriptedCluster.LEASE.multipliedBy(4);

    private final ScriptedCluster cluster = new ScriptedCluster();

    @Test
    void holdSurvivesSuspensionsThatAreShorterThanItsLease() {
        Hold hold = cluster.await(cluster.zab(2).lock("a").acquire());

        for (int round = 0; round < 10; round++) {
            cluster.node(2).sleep(Duration.ofMillis(500));
            cluster.advance(Duration.ofSeconds(1));
        }

        assertThat(hold.isValid()).isTrue();
    }

    @Test
    void holdIsInvalidAtTheFirstCallAfterItsLockHasPassedOn() {
        Hold hold = cluster.await(cluster.zab(2).lock("a").acquire());
        CompletableFuture<Hold> next = cluster.zab(3).lock("a").acquire();

        cluster.node(2).sleep(PAST_EXPIRY);

        assertThat(next.join().isValid()).isTrue();
        assertThat(hold.isValid()).isFalse();
        cluster.await(hold.lost());
        assertThat(cluster.await(cluster.zab(2).lock("b").acquire()).isValid()).isTrue();
    }

    @Test
    void suspensionCountsTowardsTheMaximumHoldTime() {
        Hold hold = cluster.await(
                cluster.zab(2).lock("a").withMaxHoldTime(Duration.ofSeconds(1)).acquire());

        cluster.node(2).sleep(Duration.ofMillis(1500));

        assertThat(hold.isValid()).isFalse();
    }

    @Test
    void deliveryIsInvalidAtTheFirstCallAfterItsSessionHasEnded() {
        var queue = cluster.zab(2).queue("q", Codec.strings(), QueueOptions.defaults());
        cluster.await(queue.offer("message"));
        Delivery<String> delivery =
                cluster.await(queue.take(Duration.ofHours(1), Duration.ZERO)).orElseThrow();

        cluster.node(2).sleep(PAST_EXPIRY);

        assertThat(delivery.isValid()).isFalse();
    }
}
