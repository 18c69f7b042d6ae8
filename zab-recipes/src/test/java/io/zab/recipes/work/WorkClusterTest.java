package io.zab.recipes.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Work groups on real nodes. The lease is an hour, so no item moves because a session expired. */
@Timeout(120)
class WorkClusterTest {
    private final Ledger ledger = new Ledger();
    private final Map<Integer, Ledger.Handler> handlers =
            Map.of(1, ledger.handler(), 2, ledger.handler(), 3, ledger.handler());
    private final List<Worker> workers = new ArrayList<>();
    private TestCluster<Coordination> cluster;

    @BeforeEach
    void startThreeWorkersWithFourItemsEach() throws Exception {
        CoordinationOptions options =
                CoordinationOptions.defaults().lease(Duration.ofHours(1)).releaseOnDisconnect(true);
        cluster = TestCluster.start(3, builder -> {
            Coordination zab = Coordination.create(options);
            builder.mount(zab.mount());
            return zab;
        });
        for (int id : cluster.ids()) {
            Worker worker = group(id).join(1, handlers.get(id));
            workers.add(worker);
            worker.joined().get();
        }
        for (int number = 0; number < 12; number++) {
            group(1).put("i" + number, 1).get();
        }
        awaitItemsEach(cluster.ids(), 4);
    }

    @AfterEach
    void noGuaranteeWasBroken() {
        cluster.close();
        assertThat(ledger.violations()).isEmpty();
    }

    private WorkGroup group(int id) {
        return cluster.get(id).workGroup("shards", WorkOptions.defaults().restTime(Duration.ZERO));
    }

    private void awaitItemsEach(List<Integer> ids, int count) {
        cluster.await(
                count + " items on each of " + ids,
                () -> ids.stream().allMatch(id -> handlers.get(id).items().size() == count));
    }

    @Test
    void fastReleaseSpreadsAKilledLeadersItemsOverTheSurvivors() {
        int leader = cluster.awaitLeader();
        Set<String> items = handlers.get(leader).items();
        // Fast release does not wait for the old holds, and the killed node is closed only after its links are reset.
        items.forEach(ledger::allowOverlap);
        cluster.kill(leader);
        awaitItemsEach(cluster.others(leader), 6);
        assertThat(items).allMatch(item -> ledger.hold(item).isValid());
    }

    @Test
    void drainAndCloseHandItemsOver() throws Exception {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        Set<String> items = handlers.get(2).items();
        handlers.get(2).onStop = _ -> stopped;
        CompletableFuture<Void> drained = workers.get(1).drain();
        awaitItemsEach(List.of(2), 0);
        assertThat(items).allMatch(item -> ledger.hold(item).isValid());
        stopped.complete(null);
        drained.get();
        awaitItemsEach(List.of(1, 3), 6);

        cluster.stop(3);
        awaitItemsEach(List.of(3), 0);
        awaitItemsEach(List.of(1), 12);
    }
}
