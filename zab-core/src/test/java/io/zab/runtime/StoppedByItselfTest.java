package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Applied;
import io.zab.NodeClosedException;
import io.zab.OutcomeUnknownException;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When a node stops after a failure, every pending future fails with a documented exception. */
@Timeout(60)
@Tag("integration")
class StoppedByItselfTest {
    /** Long enough that no deadline expires during a test. */
    private static final Duration LONG = Duration.ofMinutes(5);

    @TempDir
    Path root;

    private final List<CompletableFuture<Applied>> requests = new ArrayList<>();
    private final List<CompletableFuture<?>> reads = new ArrayList<>();

    private Path directory(int id) {
        return root.resolve("node-" + id);
    }

    private void ask(ZabNode node) {
        requests.add(node.propose(bytes("x"), LONG));
        reads.add(node.readBarrier(LONG));
        reads.add(node.read(() -> "never run", LONG));
        reads.add(node.readAtLeast(Zxid.of(1000, 0), () -> "never run", LONG));
    }

    private void assertNothingIsAnswered() {
        assertThat(requests).isNotEmpty().noneMatch(CompletableFuture::isDone);
        assertThat(reads).isNotEmpty().noneMatch(CompletableFuture::isDone);
    }

    private void assertAllFail() throws Exception {
        for (CompletableFuture<?> request : requests) {
            assertThat(OutcomesTest.failure(request))
                    .isInstanceOfAny(NodeClosedException.class, OutcomeUnknownException.class);
        }
        for (CompletableFuture<?> read : reads) {
            assertThat(OutcomesTest.failure(read)).isInstanceOf(NodeClosedException.class);
        }
    }

    private static void awaitStopped(RuntimeCluster cluster, ZabNode node, Reason reason) {
        cluster.await("it has stopped", () -> node.status().failure() != null);
        cluster.await("it reports the reason", () -> {
            var changes = node.status().roleChanges();
            return changes.get(changes.size() - 1).reason() == reason;
        });
    }

    @Test
    void storageFailureOnLeaderFailsAllFutures() throws Exception {
        Timeouts longTimeouts = new Timeouts(Duration.ofSeconds(10), Duration.ofSeconds(60), Duration.ofSeconds(60));
        try (RuntimeCluster cluster = new RuntimeCluster("storage", 3)) {
            for (int id : cluster.ids()) {
                cluster.start(
                        id,
                        builder -> builder.storage(Storage.directory(directory(id)))
                                .segmentBytes(64 << 10)
                                .timeouts(longTimeouts));
            }
            cluster.awaitAllReady();
            int id = cluster.leader();
            ZabNode leader = cluster.node(id);
            leader.propose(bytes("before")).get(20, TimeUnit.SECONDS);
            // The followers will not answer before the test ends.
            cluster.network.delay(Duration.ofMinutes(5));
            Zxid before = leader.status().lastZxid();
            ask(leader);
            cluster.await("it is proposed", () -> leader.status().lastZxid().isAfter(before));
            CompletableFuture<Void> transfer = leader.transferLeadership();
            assertNothingIsAnswered();
            assertThat(transfer).isNotDone();

            // A folder has the next segment's name, wherever that segment begins.
            for (int records = 0; records < 20; records++) {
                Files.createDirectory(directory(id)
                        .resolve(
                                "log/%016x-1.log".formatted(before.plus(records).value())));
            }
            while (leader.status().failure() == null) {
                Zxid end = leader.status().lastZxid();
                requests.add(leader.propose(new byte[20_000], LONG));
                cluster.await(
                        "it is proposed or the node has failed",
                        () -> leader.status().lastZxid().isAfter(end)
                                || leader.status().failure() != null);
            }

            awaitStopped(cluster, leader, Reason.STORAGE_FAILED);
            assertAllFail();
            assertThat(OutcomesTest.failure(requests.get(0)))
                    .as("it may have been sent")
                    .isInstanceOf(OutcomeUnknownException.class);
            assertThat(OutcomesTest.failure(transfer)).isInstanceOf(ZabException.class);
        }
    }

    @Test
    void rollbackDetectionFailsAllFutures() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("rolled-back", 3)) {
            cluster.ids().forEach(id -> start(cluster, id, directory(id)));
            cluster.awaitAllReady();
            int id = cluster.follower();
            cluster.close(id);
            Path copy = root.resolve("copy");
            RolledBackClusterTest.copy(directory(id), copy);
            Applied since = start(cluster, id, directory(id))
                    .propose(bytes("since then"))
                    .get(20, TimeUnit.SECONDS);
            cluster.awaitAcknowledged(id, since.zxid());
            cluster.close(id);
            cluster.ids().stream().filter(other -> other != id).forEach(other -> cluster.network.cut(id, other));
            ZabNode node = start(cluster, id, copy);
            ask(node);
            assertNothingIsAnswered();

            cluster.network.heal();

            assertThatThrownBy(() -> node.awaitReady(Duration.ofSeconds(20)))
                    .as("awaitReady reports the reason")
                    .hasMessageContaining("its data directory was rolled back");
            awaitStopped(cluster, node, Reason.ROLLED_BACK);
            assertAllFail();
        }
    }

    private static ZabNode start(RuntimeCluster cluster, int id, Path directory) {
        return cluster.start(id, builder -> builder.storage(Storage.directory(directory)));
    }

    @Test
    void beingSupersededFailsAllFutures() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("superseded", 3)) {
            TreeMap<Integer, Cable> cables = new TreeMap<>();
            for (int id : cluster.ids()) {
                cables.put(id, new Cable(cluster.network.transport(id)));
                cluster.start(id, builder -> builder.transport(cables.get(id)));
            }
            cluster.awaitAllReady();
            int id = cluster.follower();
            ZabNode node = cluster.node(id);
            try (node) {
                cables.get(id).pull();
                requests.add(node.propose(bytes("x"), LONG));
                // The node follows briefly before it learns that it is superseded, so a barrier could validly succeed.
                reads.add(node.readAtLeast(Zxid.of(1000, 0), () -> "never run", LONG));
                cluster.start(id, builder -> builder.storage(Storage.inMemory()));
                cluster.awaitReady(id);
                cluster.close(id);
                assertNothingIsAnswered();

                cables.get(id).plugIn();

                awaitStopped(cluster, node, Reason.SUPERSEDED);
                assertAllFail();
            }
        }
    }

    /** A transport that can be unplugged, which lets another process with the same id join the network. */
    private static final class Cable implements Transport {
        private final Transport network;
        private Supplier<Endpoint> opening;
        private volatile Endpoint endpoint;

        Cable(Transport network) {
            this.network = network;
        }

        void pull() {
            endpoint.close();
        }

        void plugIn() {
            endpoint = opening.get();
        }

        @Override
        public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener) {
            opening = () -> network.open(hello, addresses, listener);
            plugIn();
            return new ForwardingEndpoint(() -> endpoint);
        }

        @Override
        public void close() {
            network.close();
        }
    }
}
