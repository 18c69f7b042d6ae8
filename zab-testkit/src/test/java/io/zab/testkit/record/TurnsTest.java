package io.zab.testkit.record;

import static io.zab.testkit.record.Shop.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Replicated;
import io.zab.Timeouts;
import io.zab.ZabNodeBuilder;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.record.Shop.Blocker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The turn of a follower whose slow function has lost. */
@Tag("integration")
@Timeout(120)
class TurnsTest {
    private static final Duration LONG = Duration.ofMinutes(20);

    private static void passTime(Replicated<Shop> shop, Duration time) {
        failureOf(shop.await(_ -> Optional.empty(), time));
    }

    /** Ends a node in the second run of a function of six seconds, which needs a turn of twelve. */
    private static void assertOthersGoOn(TestCluster<Replicated<Shop>> cluster, IntConsumer end) {
        try (var first = new Blocker();
                var second = new Blocker()) {
            int leader = cluster.awaitLeader();
            int slow = cluster.others(leader).getFirst();
            AtomicInteger runs = new AtomicInteger();
            var _ = cluster.get(slow)
                    .execute(
                            all -> {
                                all.add("a");
                                (runs.incrementAndGet() == 1 ? first : second).block();
                            },
                            LONG);
            first.awaitBlocked();
            cluster.get(leader).update(all -> all.add("a")).join();
            passTime(cluster.get(leader), Duration.ofSeconds(6));
            first.close();
            second.awaitBlocked();

            end.accept(slow);

            assertThat(cluster.get(leader)
                            .update(all -> all.add("a"), Duration.ofSeconds(6))
                            .join())
                    .isEqualTo(2);
        }
    }

    @Test
    void killedNodeLosesItsTurnEarly() {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            assertOthersGoOn(cluster, cluster::kill);
        }
    }

    /** With so rare a heartbeat, a turn without renewals lasts ten seconds. */
    @Test
    void closedNodeGivesUpItsTurn() {
        Timeouts rare = new Timeouts(Duration.ofMillis(2500), Duration.ofSeconds(20), Duration.ofSeconds(20));
        try (var cluster = TestCluster.start(3, (ZabNodeBuilder builder) -> Shop.addTo(builder.timeouts(rare)))) {
            assertOthersGoOn(cluster, cluster::stop);
        }
    }

    @Test
    void functionThatOutlastsATurnWinsAgainstABusyWriter() {
        try (var cluster = TestCluster.start(3, Shop::addTo)) {
            Replicated<Shop> busy = cluster.get(2);
            CompletableFuture<Long> slow = cluster.get(1)
                    .update(
                            all -> {
                                long count = all.add("a");
                                passTime(busy, Duration.ofSeconds(2));
                                return count;
                            },
                            Duration.ofSeconds(60));
            long writes = 0;
            for (; !slow.isDone(); writes++) {
                busy.update(all -> all.add("a"), LONG).join();
            }

            assertThat(slow.join()).isBetween(1L, writes + 1);
            assertThat(busy.read().join().counts()).containsEntry("a", writes + 1);
        }
    }
}
