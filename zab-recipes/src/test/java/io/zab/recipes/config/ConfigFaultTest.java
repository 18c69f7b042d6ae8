package io.zab.recipes.config;

import static io.zab.recipes.config.Values.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NodeClosedException;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.recipes.Coordination;
import io.zab.recipes.CoordinationOptions;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The configuration store on real nodes that are cut off, killed or closed. */
@Timeout(120)
@Tag("integration")
class ConfigFaultTest {
    private final CoordinationOptions options =
            CoordinationOptions.defaults().lease(Duration.ofSeconds(20)).releaseOnDisconnect(true);
    private final Map<Integer, AtomicInteger> restores = new ConcurrentHashMap<>();

    /** Accepts padding that makes the log roll over, and counts the snapshots that its node restores. */
    private record Padding(AtomicInteger restores) implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {
            restores.incrementAndGet();
        }
    }

    private TestCluster<ConfigStore> start(int size) {
        return TestCluster.start(size, (id, builder) -> {
            Coordination zab = Coordination.create(options);
            builder.mount(zab.mount())
                    .stateMachine(new Padding(restores.computeIfAbsent(id, _ -> new AtomicInteger())))
                    .snapshotEvery(10, 1 << 20)
                    .segmentBytes(64 << 10);
            return zab.config();
        });
    }

    @Test
    void watchOnAnIsolatedNodeGetsEveryRevisionAfterSnapshotCatchUp() {
        try (TestCluster<ConfigStore> cluster = start(3)) {
            int writer = cluster.awaitLeader();
            int behind = cluster.others(writer).get(0);
            cluster.get(writer).put("k", bytes("0")).join();
            RecordingWatcher watcher = new RecordingWatcher();
            cluster.get(behind).watch("", watcher);
            cluster.await("the reset", () -> !watcher.calls.isEmpty());
            List<String> expected = new ArrayList<>(List.of("reset k=0"));
            int restoresBefore = restores.get(behind).get();

            cluster.isolate(behind);
            cluster.await(
                    "the isolated node to notice",
                    () -> !cluster.node(behind).status().ready());
            cluster.awaitLeader();
            for (int i = 1; i <= 100; i++) {
                cluster.get(writer).put("k", bytes("" + i)).join();
                cluster.node(writer).propose(new byte[30_000]).join();
                expected.add("k:" + (i - 1) + ">" + i);
            }
            assertThat(cluster.get(behind).getLocal("k").join().map(Values::text))
                    .contains("0");
            cluster.heal();

            cluster.await("all revisions", () -> watcher.calls.size() >= expected.size());
            assertThat(watcher.calls).isEqualTo(expected);
            assertThat(restores.get(behind)).hasValueGreaterThan(restoresBefore);
        }
    }

    @Test
    void registrationOfAKilledNodeIsDeletedWithAnEvent() {
        try (TestCluster<ConfigStore> cluster = start(3)) {
            long revision =
                    cluster.get(3).register("api/3", bytes("up")).registered().join();
            RecordingWatcher watcher = new RecordingWatcher();
            cluster.get(1).watch("api/", revision - 1, watcher);

            cluster.kill(3);

            cluster.await("the deletion", Duration.ofSeconds(90), () -> watcher.calls.size() >= 2);
            assertThat(watcher.calls).containsExactly("api/3:->up", "api/3:up>-");
        }
    }

    @Test
    void closedNodeRefusesCallsAndKeepsOnlyPermanentKeys() {
        try (TestCluster<ConfigStore> cluster = start(1)) {
            ConfigStore store = cluster.get(1);
            store.put("permanent", bytes("1")).join();
            Registration registration = store.register("ephemeral", bytes("2"));
            registration.registered().join();
            Watch watch = store.watch("", new RecordingWatcher());

            cluster.stop(1);

            for (CompletableFuture<?> call : List.of(
                    store.get("k"),
                    store.getLocal("k"),
                    store.list("", "", 1),
                    store.put("k", bytes("1")),
                    store.rollback("k", 1, 1),
                    store.txn().putEphemeral("k", bytes("1")).commit())) {
                assertThatThrownBy(call::join).hasCauseInstanceOf(NodeClosedException.class);
            }
            assertThatThrownBy(() -> store.watch("", new RecordingWatcher())).isInstanceOf(NodeClosedException.class);
            assertThatThrownBy(() -> store.register("k", bytes("1"))).isInstanceOf(NodeClosedException.class);
            registration.close();
            watch.close();
            cluster.start(1);
            cluster.awaitReady(1);
            cluster.await(
                    "the ephemeral key to be deleted",
                    Duration.ofSeconds(90),
                    () -> cluster.get(1).get("ephemeral").join().isEmpty());
            assertThat(cluster.get(1).list("", "", 9).join())
                    .extracting(Entry::key)
                    .containsExactly("permanent");
        }
    }
}
