package io.zab.micrometer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.zab.Codec;
import io.zab.CommandRejectedException;
import io.zab.Mount;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ZabMetricsTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private static final class Blockable implements StateMachine {
        final Semaphore open = new Semaphore(1);

        @Override
        public byte[] apply(Transaction transaction) {
            open.acquireUninterruptibly();
            open.release();
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    private final MeterRegistry registry = new SimpleMeterRegistry();

    private static TestCluster<Blockable> start(int size) {
        return TestCluster.start(size, builder -> {
            Blockable machine = new Blockable();
            builder.stateMachine(machine).outstandingMax(3, 1 << 20).snapshotEvery(2, 1 << 20);
            return machine;
        });
    }

    private RequiredSearch meter(int node, String name, String... tags) {
        return registry.get(name).tag("zab.node", Integer.toString(node)).tags(tags);
    }

    private double gauge(int node, String name, String... tags) {
        return meter(node, name, tags).gauge().value();
    }

    private double proposals(String outcome) {
        return meter(1, "zab.proposals", "outcome", outcome).functionCounter().count();
    }

    @Test
    @Tag("integration")
    void countsTheTimeForWhichTheLeaderWaitsForASlowNode() {
        try (TestCluster<ZabNodeBuilder> cluster =
                TestCluster.start(3, builder -> builder.waitForSlowNodes(true).stateMachine(new Blockable()))) {
            cluster.ids().forEach(id -> new ZabMetrics(cluster.node(id)).bindTo(registry));
            // After a stall of this JVM, the paused node counts as failed before the leader has waited for it.
            cluster.await(() -> {
                cluster.awaitConverged();
                int leader = cluster.awaitLeader();
                int slow = cluster.others(leader).get(0);
                cluster.pause(slow);
                for (int i = 0; i < 8; i++) {
                    cluster.node(leader).propose(new byte[512 << 10], WAIT).join();
                }
                cluster.resume(slow);
                return meter(leader, "zab.leader.wait.seconds").counter().count() > 0.1;
            });
        }
    }

    @Test
    void countsProposalsByOutcomeAndShowsWhatIsInFlight() throws Exception {
        try (TestCluster<Blockable> cluster = start(1)) {
            ZabNode node = cluster.node(1);
            ZabMetrics metrics = new ZabMetrics(node);
            metrics.bindTo(registry);
            metrics.bindTo(registry);
            long began = System.nanoTime();
            cluster.get(1).open.acquire();
            var first = node.propose(new byte[10], WAIT);
            var second = node.propose(new byte[20], WAIT);
            var third = node.propose(new byte[30], WAIT);
            try {
                assertThat(node.propose(new byte[1], WAIT)).isCompletedExceptionally();
                assertThat(node.propose(new byte[1], Duration.ZERO)).isCompletedExceptionally();
                assertThat(gauge(1, "zab.requests.inflight")).isEqualTo(3);
                assertThat(gauge(1, "zab.requests.payload")).isEqualTo(60);
                cluster.await(() -> gauge(1, "zab.apply.lag") >= 3);
            } finally {
                cluster.get(1).open.release();
            }
            List.of(first, second, third).forEach(future -> future.join());

            assertThat(List.of(proposals("applied"), proposals("overloaded"), proposals("not_applied")))
                    .containsExactly(3.0, 1.0, 1.0);
            assertThat(meter(1, "zab.commit.latency").timer().count()).isEqualTo(3);
            assertThat(meter(1, "zab.commit.latency").timer().max(TimeUnit.NANOSECONDS))
                    .isBetween(1.0, (double) (System.nanoTime() - began));
            cluster.await(() -> meter(1, "zab.fsync.latency").timer().count() > 0);
            cluster.await(() -> {
                node.propose(new byte[1], WAIT).get();
                return meter(1, "zab.snapshots", "outcome", "written").timer().count() > 0;
            });
        }
    }

    @Test
    @Tag("integration")
    void showsAPoorLinkAtBothOfItsEnds() throws Exception {
        try (TestCluster<Blockable> cluster = start(3)) {
            cluster.ids().forEach(id -> new ZabMetrics(cluster.node(id)).bindTo(registry));
            assertThat(gauge(1, "zab.peer.link.poor", "peer", "2")).isZero();

            cluster.cutOneWay(1, 2);

            cluster.await(
                    "only that link is poor",
                    WAIT,
                    () -> gauge(1, "zab.peer.link.poor", "peer", "2") == 1
                            && gauge(2, "zab.peer.link.poor", "peer", "1") == 1
                            && gauge(1, "zab.peer.link.poor", "peer", "3") == 0);
        }
    }

    @Test
    void showsAFailoverAndTheMissingPeer() throws Exception {
        try (TestCluster<Blockable> cluster = start(3)) {
            cluster.ids().forEach(id -> new ZabMetrics(cluster.node(id)).bindTo(registry));
            System.gc(); // The meters must outlive the binders.
            int old = cluster.awaitLeader();
            double epoch = gauge(old, "zab.epoch");
            cluster.kill(old);

            cluster.await(() -> cluster.others(old).stream()
                    .anyMatch(id -> gauge(id, "zab.role", "role", "leading") == 1
                            && gauge(id, "zab.epoch") > epoch
                            && gauge(id, "zab.health", "check", "ready") == 1
                            && gauge(id, "zab.health", "check", "safe_to_restart") == 0
                            && gauge(id, "zab.peer.connected", "peer", Integer.toString(old)) == 0
                            && gauge(id, "zab.follower.lag", "peer", Integer.toString(6 - old - id)) == 0
                            && Double.isNaN(gauge(id, "zab.follower.lag", "peer", Integer.toString(old)))
                            && meter(id, "zab.elections", "cause", "failure")
                                            .counter()
                                            .count()
                                    > 0
                            && meter(id, "zab.failover.duration").timer().count() > 0));
        }
    }

    @Test
    void closeRemovesTheMetersSoThatARestartedNodeCanBeBound() {
        try (TestCluster<Blockable> cluster = start(1)) {
            try (ZabMetrics metrics = new ZabMetrics(cluster.node(1))) {
                metrics.bindTo(registry);
                cluster.stop(1);
                assertThat(gauge(1, "zab.role", "role", "stopped")).isEqualTo(1);
            }
            assertThat(registry.getMeters()).isEmpty();

            cluster.start(1);
            new ZabMetrics(cluster.node(1)).bindTo(registry);
            assertThat(gauge(1, "zab.health", "check", "live")).isEqualTo(1);
        }
    }

    @Test
    void lagIsNeverNegativeAndCountsOnlyTheLatestEpoch() {
        assertThat(ZabMetrics.recordsBetween(Zxid.of(3, 5), Zxid.of(3, 9))).isEqualTo(4);
        assertThat(ZabMetrics.recordsBetween(Zxid.of(3, 9), Zxid.of(3, 5))).isZero();
        assertThat(ZabMetrics.recordsBetween(Zxid.of(2, 900), Zxid.of(3, 5))).isEqualTo(6);
    }

    @Test
    void nodeBinderRefersToNoOptionalDependency() throws IOException {
        for (Class<?> type : List.of(
                ZabMetrics.class,
                Meters.class,
                EventMeters.class,
                Sampler.class,
                PeerMeters.class,
                MemberMeters.class)) {
            try (InputStream in = type.getResourceAsStream(type.getSimpleName() + ".class")) {
                assertThat(new String(in.readAllBytes(), ISO_8859_1)).doesNotContain("io/zab/recipes", "netty");
            }
        }
    }

    @Test
    void rejectedCommandCountsAsApplied() {
        try (var cluster = TestCluster.start(1, builder -> {
            var mount = Mount.of(1, "stock", 1, Codec.longs(), new SoldOut());
            builder.mount(mount);
            return mount;
        })) {
            new ZabMetrics(cluster.node(1)).bindTo(registry);

            assertThatThrownBy(cluster.get(1).propose(1L)::join).hasCauseInstanceOf(CommandRejectedException.class);

            assertThat(List.of(proposals("applied"), proposals("unknown"))).containsExactly(1.0, 0.0);
        }
    }

    private static final class SoldOut implements TypedStateMachine<Long, Long> {
        @Override
        public Long apply(Long amount, Transaction transaction) {
            throw new CommandRejectedException("sold out");
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }
}
