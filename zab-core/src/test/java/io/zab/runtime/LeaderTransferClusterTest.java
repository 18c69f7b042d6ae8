package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.zab.Applied;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.OutcomeUnknownException;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.RoleChange;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.message.Message;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leadership transfer does not fail any client's write. */
@Timeout(120)
@Tag("integration")
class LeaderTransferClusterTest {
    /** Writes continuously, one request at a time per writer, and moves to the next node when one rejects it. */
    private static final class Load {
        final RuntimeCluster cluster;
        final Queue<Throwable> failed = new ConcurrentLinkedQueue<>();
        final AtomicInteger refused = new AtomicInteger();
        final AtomicInteger acknowledged = new AtomicInteger();
        private final List<CompletableFuture<Void>> writers = new ArrayList<>();
        private volatile boolean stopped;

        Load(RuntimeCluster cluster, int perNode) {
            this.cluster = cluster;
            for (int id : cluster.ids()) {
                for (int i = 0; i < perNode; i++) {
                    String name = "w" + id + "-" + i + "-";
                    CompletableFuture<Void> ended = new CompletableFuture<>();
                    writers.add(ended);
                    write(name, 1, id, ended);
                }
            }
        }

        private void write(String name, int number, int at, CompletableFuture<Void> ended) {
            if (stopped) {
                ended.complete(null);
                return;
            }
            CompletableFuture<Void> _ = cluster.node(at)
                    .propose(bytes(name + number))
                    .handleAsync((_, cause) -> {
                        int next = number + 1;
                        int to = at;
                        if (cause == null) {
                            acknowledged.incrementAndGet();
                        } else if (cause instanceof NotAppliedException) {
                            refused.incrementAndGet();
                            next = number;
                            to = at % 3 + 1;
                        } else {
                            failed.add(cause);
                        }
                        write(name, next, to, ended);
                        return null;
                    });
        }

        void awaitMore(int count) {
            int before = acknowledged.get();
            cluster.await(count + " more writes", () -> acknowledged.get() >= before + count);
        }

        void stop() throws Exception {
            stopped = true;
            for (CompletableFuture<Void> writer : writers) {
                writer.get(20, TimeUnit.SECONDS);
            }
        }
    }

    @Test
    void transferReachesTargetWithoutFailingRequests() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("transfer")) {
            cluster.awaitLeaderships(1);
            Load load = new Load(cluster, 4);
            for (int round = 0; round < 6; round++) {
                load.awaitMore(200);
                int leader = cluster.leader();
                int target = leader % 3 + 1;
                cluster.node(leader).transferLeadership(PeerId.of(target)).get(20, TimeUnit.SECONDS);
                load.awaitMore(50);
                assertThat(cluster.leader()).isEqualTo(target);
            }
            load.stop();
            assertThat(load.failed).isEmpty();
            assertThat(load.refused).hasValue(0);
            cluster.awaitLeaderships(1 + 6);
            assertOnlyFirstLeaderWasElected(cluster);
            cluster.await("all applied", () -> cluster.journal(1).lines().size() >= load.acknowledged.get());
            assertThat(cluster.journal(1).texts()).doesNotHaveDuplicates();
        }
    }

    @Test
    @Tag("long")
    void rollingRestartUnderLoadLosesNothingAndNeedsNoElection() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("rolling")) {
            cluster.awaitLeaderships(1);
            Load load = new Load(cluster, 4);
            int handedOver = 0;
            for (int round = 0; round < 9; round++) {
                load.awaitMore(200);
                // Restart the leader in every third round, and the other nodes in between.
                int leader = cluster.leader();
                int leaving = round % 3 == 0 ? leader : round % 3 + 1;
                handedOver += leaving == leader ? 1 : 0;
                cluster.node(leaving).close();
                load.awaitMore(50);
                cluster.start(leaving);
                cluster.awaitAllReady();
            }
            load.stop();
            assertThat(load.failed).isEmpty();
            cluster.awaitLeaderships(1 + handedOver);
            assertOnlyFirstLeaderWasElected(cluster);
            cluster.await("all applied", () -> cluster.journal(1).lines().size() >= load.acknowledged.get());
            assertThat(cluster.journal(1).texts()).doesNotHaveDuplicates();
        }
    }

    /** Closing waits at most a second for the transfer. Retry if the machine was that slow, up to three times. */
    @Test
    void closingLeaderTransfersLeadership() throws Exception {
        for (int late = 0; !handsOverAsItCloses(); late++) {
            assertThat(late).as("transfers that took a second").isLessThan(3);
        }
    }

    private static boolean handsOverAsItCloses() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("closing")) {
            int leader = cluster.leader();
            CompletableFuture<Applied> last = cluster.node(leader).propose(bytes("last"));
            long begins = System.nanoTime();

            cluster.close(leader);

            assertThat(last).as("the accepted proposal completed").isCompleted();
            if (System.nanoTime() - begins >= TimeUnit.SECONDS.toNanos(1)) {
                return false;
            }
            assertThat(cluster.recorder(leader).roles)
                    .extracting(RoleChange::reason)
                    .contains(Reason.HANDED_OVER)
                    .endsWith(Reason.CLOSED);
            int next = cluster.leader();
            cluster.await("the new leader reports the transfer", () -> {
                List<RoleChange> roles = cluster.recorder(next).roles;
                return roles.get(roles.size() - 1).reason() == Reason.HANDED_OVER;
            });
            return true;
        }
    }

    /**
     * Models a shutdown hook racing with try-with-resources. Skipped if closing takes a second, because the transfer
     * may then have timed out. A transfer that is cut short ends quickly.
     */
    @Test
    void secondCloseDoesNotCutLeadershipTransferShort() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("both")) {
            ZabNode node = cluster.node(cluster.leader());
            cluster.network.delay(Duration.ofMillis(20));
            long begins = System.nanoTime();
            CompletableFuture<Void> hook = CompletableFuture.runAsync(node::close);
            cluster.await(
                    "it is being closed", () -> node.propose(bytes("late")).isCompletedExceptionally());

            node.close();

            hook.get(20, TimeUnit.SECONDS);
            assumeThat(Duration.ofNanos(System.nanoTime() - begins)).isLessThan(Duration.ofSeconds(1));
            assertThat(cluster.recorder(node.status().id().value()).roles)
                    .extracting(RoleChange::reason)
                    .contains(Reason.HANDED_OVER);
        }
    }

    /** {@code LeaderTransferTest} shows in virtual time that it closes immediately. */
    @Test
    void nodeWithoutQuorumClosesAndFailsAcceptedRequests() throws Exception {
        // Long timeouts keep the node leading, so that it accepts the request.
        Timeouts longTimeouts = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(60), Duration.ofSeconds(60));
        try (RuntimeCluster cluster = new RuntimeCluster("alone", 3)) {
            cluster.ids().forEach(id -> cluster.start(id, builder -> builder.timeouts(longTimeouts)));
            cluster.awaitAllReady();
            int leader = cluster.leader();
            cluster.followers().forEach(id -> cluster.network.cut(leader, id));
            cluster.await(
                    "the links are gone",
                    () -> cluster.node(leader).status().peers().stream().noneMatch(peer -> peer.connected()));
            CompletableFuture<Applied> lost = cluster.node(leader).propose(bytes("lost"));

            cluster.close(leader);

            assertThat(lost).isCompletedExceptionally();
            assertThat(OutcomesTest.failure(lost)).isInstanceOf(OutcomeUnknownException.class);
        }
    }

    @Test
    void singleNodeClusterCloses() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("single", 1)) {
            ZabNode node = cluster.start(1);
            node.awaitReady(Duration.ofSeconds(20));

            node.close();

            assertThat(OutcomesTest.failure(node.propose(bytes("late")))).isInstanceOf(NodeClosedException.class);
        }
    }

    @Test
    void failedTransferGivesReason() throws Exception {
        try (RuntimeCluster cluster = RuntimeCluster.ready("refused")) {
            int leader = cluster.leader();
            int follower = cluster.follower();
            assertFails(
                    cluster.node(follower).transferLeadership(PeerId.of(follower)),
                    "leadership of cluster \"refused\" to peer " + follower + " failed: peer " + follower
                            + " is not the leader; send the request to peer " + leader);
            assertFails(
                    cluster.node(leader).transferLeadership(PeerId.of(9)), "peer 9 is not one of the voters [1, 2, 3]");
            cluster.node(leader).transferLeadership(PeerId.of(leader)).get(20, TimeUnit.SECONDS);
            cluster.close(follower);
            assertFails(cluster.node(leader).transferLeadership(PeerId.of(follower)), "does not follow this leader");
            assertFails(cluster.node(follower).transferLeadership(), "to another peer failed: the node was closed");
        }
    }

    @Test
    void transferOnFailedNodeReportsTheFailure() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("stopped", 1)) {
            ZabNode node = cluster.start(
                    1,
                    new Journal() {
                        @Override
                        public byte[] apply(Transaction transaction) {
                            throw new IllegalStateException("thrown by a test");
                        }
                    },
                    _ -> {});
            var _ = node.propose(bytes("x"));
            cluster.await("it has stopped", () -> node.status().failure() != null);

            assertFails(node.transferLeadership(), "thrown by a test");
        }
    }

    /** The protocol only knows that it is stopping, so the runtime must add the cause. */
    @Test
    void failureDuringTransferIsIncludedInTheException() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("failing", 3)) {
            cluster.ids()
                    .forEach(id -> cluster.start(
                            id, builder -> builder.transport(new FailingTransport(cluster.network.transport(id)))));
            cluster.awaitAllReady();

            int leader = cluster.leader();

            assertFails(
                    cluster.node(leader).transferLeadership(),
                    " was established; the node has stopped (the protocol thread failed:"
                            + " java.lang.IllegalStateException: thrown by a test)");
        }
    }

    /** Fails as soon as a successor is named. */
    private record FailingTransport(Transport delegate) implements Transport {
        @Override
        public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener) {
            Endpoint endpoint = delegate.open(hello, addresses, listener);
            return new ForwardingEndpoint(() -> endpoint) {
                @Override
                public void send(PeerId to, long link, Message message) {
                    if (message instanceof Message.HandOver) {
                        throw new IllegalStateException("thrown by a test");
                    }
                    endpoint.send(to, link, message);
                }
            };
        }

        @Override
        public void close() {
            delegate.close();
        }
    }

    /** Transfer requests take no permits, so they need their own limit. */
    @Test
    void pendingTransferRequestsAreLimited() throws Exception {
        Timeouts longTimeouts = new Timeouts(Duration.ofSeconds(10), Duration.ofSeconds(60), Duration.ofSeconds(60));
        List<CompletableFuture<Void>> transfers = new ArrayList<>();
        int leader;
        try (RuntimeCluster cluster = new RuntimeCluster("transfers", 3)) {
            cluster.ids().forEach(id -> cluster.start(id, builder -> builder.timeouts(longTimeouts)));
            cluster.awaitAllReady();
            leader = cluster.leader();
            cluster.node(leader).propose(bytes("before")).get(20, TimeUnit.SECONDS);
            // The successor will not receive the next proposal before the test ends.
            cluster.network.delay(Duration.ofMinutes(5));
            ZabNode node = cluster.node(leader);
            Zxid before = node.status().lastZxid();
            var _ = node.propose(bytes("not yet"));
            cluster.await("it is proposed", () -> node.status().lastZxid().isAfter(before));
            for (int i = 0; i < 64; i++) {
                transfers.add(cluster.node(leader).transferLeadership());
            }

            assertFails(cluster.node(leader).transferLeadership(), "64 transfer requests are already pending");
            assertThat(transfers).noneMatch(CompletableFuture::isDone);
        }
        assertThat(transfers).as("closing completes all requests").allMatch(CompletableFuture::isDone);
    }

    /**
     * An election would indicate a timeout or a broken link. {@code LeaderTransferPauseTest} measures how long a
     * transfer takes.
     */
    private static void assertOnlyFirstLeaderWasElected(RuntimeCluster cluster) {
        List<Reason> reasons =
                cluster.leaderships.stream().map(RoleChange::reason).toList();
        assertThat(reasons).first().isEqualTo(Reason.ELECTED);
        assertThat(reasons.subList(1, reasons.size())).isNotEmpty().containsOnly(Reason.HANDED_OVER);
    }

    private static void assertFails(CompletableFuture<Void> future, String expected) {
        assertThatThrownBy(() -> future.get(20, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(ZabException.class)
                .hasMessageContaining(expected);
    }
}
