package io.zab.examples.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.ZabNodeBuilder;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.recipes.barrier.Barrier;
import io.zab.recipes.counter.Counter;
import io.zab.recipes.latch.Latch;
import io.zab.testkit.cluster.TestCluster;
import io.zab.testkit.cluster.ZabCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the examples in the page on counters, latches and barriers. */
@Timeout(120)
@ZabCluster(nodes = 1, factory = "withRecipes")
class CounterLatchBarrierPageTest {
    private final List<Long> rounds = new ArrayList<>();
    private boolean acceptsTraffic;

    static Coordination withRecipes(ZabNodeBuilder builder) {
        Coordination zab = Coordination.create(CoordinationOptions.defaults().lease(Duration.ofHours(1)));
        builder.mount(zab.mount());
        return zab;
    }

    @Test
    void counterHandsOutNumbersAndRanges(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        Counter orders = zab.counter("order-ids");
        long id = orders.addAndGet(1).get();
        long last = orders.addAndGet(1000).get(); // reserves last - 999 to last
        assertThat(List.of(id, last)).containsExactly(1L, 1001L);
    }

    @Test
    void lastParticipantOpensTheLatch(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        zab.latch("caches-warm", 3).countDown("node-2").get();
        zab.latch("caches-warm", 3).countDown("node-3").get();
        int nodeId = 1;

        Latch warm = zab.latch("caches-warm", 3);
        warm.countDown("node-" + nodeId).get();
        if (warm.awaitBlocking(Duration.ofMinutes(5))) {
            acceptTraffic();
        }
        assertThat(acceptsTraffic).isTrue();
    }

    private void acceptTraffic() {
        acceptsTraffic = true;
    }

    @Test
    void allPartiesStartTheSameRound(TestCluster<Coordination> cluster) throws Exception {
        Coordination zab = cluster.get(1);
        CompletableFuture<OptionalLong> second = zab.barrier("rounds", 3).arrive(Duration.ofMinutes(1));
        CompletableFuture<OptionalLong> third = zab.barrier("rounds", 3).arrive(Duration.ofMinutes(1));

        Barrier barrier = zab.barrier("rounds", 3);
        OptionalLong generation = barrier.arriveBlocking(Duration.ofMinutes(1));
        if (generation.isPresent()) {
            startRound(generation.getAsLong());
        }
        assertThat(rounds)
                .containsExactly(second.get().orElseThrow())
                .containsExactly(third.get().orElseThrow());
    }

    private void startRound(long generation) {
        rounds.add(generation);
    }
}
