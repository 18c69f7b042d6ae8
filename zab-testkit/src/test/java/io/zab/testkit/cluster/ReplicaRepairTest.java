package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.StateMachine;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ReplicaRepairTest {
    private static final Duration WAIT = Duration.ofSeconds(40);

    /** Its snapshot spans several chunks of a transfer. */
    private final class Sum implements StateMachine {
        final AtomicInteger views = new AtomicInteger();
        final AtomicInteger written = new AtomicInteger();
        volatile long total;
        volatile int error = releaseError;
        volatile boolean overlapped;
        volatile boolean failsToRestore;
        volatile boolean failsToDigest;

        @Override
        public byte[] apply(Transaction transaction) {
            long before = total;
            total = before + 1 + error;
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            long view = total;
            Thread apply = Thread.currentThread();
            if (views.incrementAndGet() > 1) {
                overlapped = true;
            }
            return out -> {
                assertThat(Thread.currentThread()).isNotSameAs(apply);
                out.writeLong(view);
                out.write(new byte[200_000]);
                views.decrementAndGet();
                written.incrementAndGet();
            };
        }

        @Override
        public StateDigest replicaDigest() {
            if (failsToDigest) {
                throw new IllegalStateException("no digest");
            }
            long view = total;
            return ownDigest ? StateDigest.of(1, out -> out.writeLong(view)) : StateDigest.ofSnapshot();
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            total = in.readLong();
            in.skipNBytes(200_000);
            if (failsToRestore) {
                failsToRestore = false;
                throw new IOException("unknown format");
            }
        }
    }

    private volatile boolean ownDigest = true;
    private volatile int releaseError;
    private TestCluster<Sum> cluster;

    private void start(int snapshotEvery) throws Exception {
        cluster = TestCluster.start(3, (_, builder) -> {
            Sum sum = new Sum();
            builder.dynamicMembership()
                    .timeouts(Timeouts.defaults())
                    .snapshotEvery(snapshotEvery, 1 << 20)
                    .stateMachine(sum);
            return sum;
        });
        add(1);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void add(int id) throws Exception {
        cluster.node(id).propose(new byte[1], WAIT).get();
    }

    private void corrupt(int id) throws Exception {
        cluster.awaitConverged();
        cluster.get(id).error = 100;
        add(id);
        cluster.get(id).error = 0;
    }

    private ReplicaComparison compare(int id) throws Exception {
        return cluster.node(id).admin().compareReplicas(WAIT).get();
    }

    private ReplicaComparison repair(int node, int source) throws Exception {
        return cluster.node(1)
                .admin()
                .repair(PeerId.of(node), PeerId.of(source), WAIT)
                .get();
    }

    @Test
    void outvotedLeaderVotesButServesNothingUntilItIsRepaired(@TempDir Path folder) throws Exception {
        start(1);
        Zxid agreed = compare(1).position();
        int bad = cluster.awaitLeader();
        int good = cluster.others(bad).get(0);
        corrupt(bad);
        assertThat(compare(good).differences().get(0).lastAgreed()).isGreaterThanOrEqualTo(agreed);
        cluster.await(() -> cluster.node(bad).status().role() == Role.FOLLOWING);
        assertThat(cluster.node(bad).health().ready().toString())
                .startsWith("no")
                .contains("differs");
        compare(good);

        cluster.restart(bad);
        assertThatThrownBy(cluster.node(bad).readLocal(() -> 1)::join).hasMessageContaining("differs");
        assertThatThrownBy(cluster.node(bad).admin().backup(folder.resolve("backup"), WAIT)::join)
                .hasMessageContaining("differs");
        cluster.stop(cluster.others(bad).get(1));
        add(good);
        cluster.await(() -> cluster.get(bad).total == 103);
        compare(bad);

        assertThat(cluster.node(good)
                        .admin()
                        .repair(PeerId.of(bad), PeerId.of(good), WAIT)
                        .get()
                        .differences())
                .isEmpty();
        cluster.awaitReady(bad);
        add(bad);
        assertThat(cluster.get(bad).total).isEqualTo(4);
    }

    @Test
    void wrongReleaseAnswersNoRequestAndDoesNotCount(@TempDir Path folder) throws Exception {
        start(1000);
        cluster.awaitConverged();
        releaseError = 1;
        cluster.restart(3);
        ZabNode wrong = cluster.node(3);
        var requests = List.of(
                wrong.read(() -> 1, WAIT),
                wrong.propose(new byte[1], WAIT),
                wrong.admin().backup(folder.resolve("backup"), WAIT));
        wrong.awaitMountsActive(WAIT);
        assertThat(wrong.status().ready()).isFalse();
        requests.forEach(request -> assertThatThrownBy(request::join).hasMessageContaining("Use another node"));

        for (int id : cluster.others(3)) {
            cluster.await(() ->
                    cluster.node(id).health().safeToRestart().toString().matches("no.*peer 3 is out of service.*"));
        }
        cluster.await(() -> wrong.health().safeToRestart().ok());
        assertRefused(VoterChange.create().remove(2), "no majority of the new voters [1, 3] would serve");
        cluster.node(1).admin().change(VoterChange.create().remove(3), WAIT).get();
        assertRefused(VoterChange.create().add(3), "no such peer can become a voter");
    }

    private void assertRefused(VoterChange change, String reason) {
        assertThatThrownBy(cluster.node(1).admin().change(change, WAIT)::join).hasMessageContaining(reason);
    }

    @Test
    void repairedStateSurvivesACrash() throws Exception {
        ownDigest = false;
        start(1000);
        corrupt(2);
        assertThat(compare(1).toString()).contains("[1, 3] and [2]");
        assertThat(cluster.node(2).admin().suspendedReason()).isNull();
        assertThat(force(3, 2).toString()).contains("[1] and [2, 3]");
        assertThat(repair(1, 2).differences()).isEmpty();
        cluster.kill(3);
        cluster.start(3);
        cluster.awaitReady(3);
        assertThat(cluster.get(3).total).isEqualTo(102);
    }

    @Test
    void lastAgreementSurvivesARestartOfAllNodes() throws Exception {
        ownDigest = false;
        start(1);
        Zxid agreed = compare(1).position();
        corrupt(2);
        Zxid end = cluster.awaitConverged();
        for (int id : cluster.ids()) {
            int before = cluster.get(id).written.get();
            cluster.await("a published snapshot after the comparison", () -> {
                add(id);
                return cluster.get(id).written.get() > before + 4;
            });
        }
        cluster.ids().forEach(cluster::stop);
        cluster.ids().forEach(cluster::start);
        cluster.ids().forEach(cluster::awaitReady);

        assertThat(compare(1).differences().get(0).lastAgreed()).isBetween(agreed, end);
    }

    @Test
    void nodeWhosePayloadLimitRulesOutAComparisonWritesNothing() {
        cluster = TestCluster.start(3, (_, builder) -> {
            Sum sum = new Sum();
            builder.payloadBytesMax(8).timeouts(Timeouts.defaults()).stateMachine(sum);
            return sum;
        });
        Zxid before = cluster.awaitConverged();

        assertThatThrownBy(() -> compare(1)).hasMessageContaining("payload limit");
        assertThat(cluster.awaitConverged()).isEqualTo(before);
    }

    @Test
    void failedRepairLeavesTheStateUnchanged() throws Exception {
        ownDigest = false;
        start(1000);
        corrupt(2);
        cluster.get(3).failsToRestore = true;
        assertThatThrownBy(() -> force(3, 2))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("unknown format");
        assertThatThrownBy(() -> repair(3, 9)).hasMessageContaining("node 9 does not reply");
        add(3);
        assertThat(cluster.get(3).total).isEqualTo(3);
    }

    @Test
    void digestThatThrowsLeavesItsNodeUncheckedAndServing() throws Exception {
        start(1000);
        cluster.get(2).failsToDigest = true;
        assertThat(compare(1).unchecked()).containsExactly(PeerId.of(2));
        add(2);
    }

    @Test
    void observerIsOutvotedAndRepaired() throws Exception {
        start(1000);
        int observer = cluster.addObserver();
        cluster.awaitReady(observer);
        corrupt(observer);
        compare(observer);
        assertThat(cluster.node(observer).admin().suspendedReason()).isNotNull();
        assertThat(repair(observer, 2).differences()).isEmpty();
        add(observer);
    }

    @Test
    void comparisonsUnderConstantSnapshotsTakeOneViewAtATime() throws Exception {
        ownDigest = false;
        start(1);
        for (int i = 0; i < 5; i++) {
            var first = cluster.node(1).admin().compareReplicas(WAIT);
            var second = cluster.node(2).admin().compareReplicas(WAIT);
            while (!first.isDone()) {
                add(3);
            }
            assertThat(List.of(first.get(), second.get()))
                    .allMatch(result -> result.toString().endsWith("nodes [1, 2, 3] agree"));
        }
        assertThat(cluster.ids()).noneMatch(id -> cluster.get(id).overlapped);
    }

    @Test
    void outvotedSourceNeedsForceAndThenOneSideServes() throws Exception {
        start(1000);
        corrupt(3);
        assertThatThrownBy(() -> repair(1, 3))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageFindingMatch("node 3 is (out of service|in the minority): ");
        assertThat(cluster.get(1).total).isEqualTo(2);

        assertThat(force(1, 3).differingFrom(PeerId.of(3))).containsExactly(PeerId.of(2));
        compare(2);
        compare(3);
        assertThat(cluster.ids())
                .filteredOn(id -> cluster.node(id).admin().suspendedReason() != null)
                .containsExactly(2);
        assertThat(repair(2, 3).differences()).isEmpty();
        add(2);
        assertThat(cluster.get(2).total).isEqualTo(103);
    }

    private ReplicaComparison force(int node, int source) throws Exception {
        return cluster.node(1)
                .admin()
                .forceRepair(PeerId.of(node), PeerId.of(source), WAIT)
                .get();
    }
}
