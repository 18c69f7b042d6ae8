package io.zab.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.NodeStatus;
import io.zab.Reason;
import io.zab.Role;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

@Tag("integration")
class TestClusterTest {
    /** Silent faults are detected sooner. No test depends on a leader staying in place with these timeouts. */
    private static Sum fast(ZabNodeBuilder builder) {
        return Sum.addTo(builder.timeouts(Timeouts.fast()));
    }

    /** No node times out during a test, so every reaction is to a reset or a message. */
    private static Sum withoutTimeouts(ZabNodeBuilder builder) {
        Duration never = Duration.ofMinutes(10);
        return Sum.addTo(builder.timeouts(new Timeouts(Duration.ofMillis(20), never, never)));
    }

    private static void assertTotals(TestCluster<Sum> cluster, long total) {
        cluster.awaitConverged();
        assertThat(cluster.ids())
                .allSatisfy(id -> assertThat(cluster.get(id).total).isEqualTo(total));
    }

    @Test
    void startsWithAllNodesReadyAndAllMountsActive() {
        try (TestCluster<Sum> cluster = TestCluster.start(3, Sum::addTo)) {
            assertThat(cluster.ids()).containsExactly(1, 2, 3);
            for (int id : cluster.ids()) {
                assertThat(cluster.node(id).status().ready()).isTrue();
                assertThat(cluster.get(id).mount().activeVersion()).isPositive();
            }
        }
    }

    @Test
    void snapshotThatThrowsFailsTheTest() {
        StateMachine broken = new StateMachine() {
            @Override
            public byte[] apply(Transaction transaction) {
                return new byte[0];
            }

            @Override
            public Snapshot snapshot() {
                throw new IllegalStateException("not serializable");
            }

            @Override
            public void restore(DataInputStream in) {}
        };
        try (var cluster =
                TestCluster.start(1, builder -> builder.stateMachine(broken).snapshotEvery(20, 1 << 20))) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1000; i++) {
                            cluster.node(1).propose(new byte[1]).join();
                        }
                    })
                    .hasStackTraceContaining("not serializable");
        }
    }

    @Test
    void replicatesAnUntypedStateMachine() {
        try (TestCluster<Tally> cluster = TestCluster.start(3, Tally::new)) {
            Zxid written = cluster.node(2).propose(new byte[1]).join().zxid();

            assertThat(cluster.awaitConverged()).isGreaterThanOrEqualTo(written);
            assertThat(cluster.ids())
                    .allSatisfy(id -> assertThat(cluster.get(id).count).hasValue(1));
        }
    }

    @Test
    void setupFunctionReceivesTheIdAndCannotChangeIt() {
        try (TestCluster<String> cluster = TestCluster.start(2, (id, builder) -> {
            builder.stateMachine(new Tally()).id(7);
            return "node " + id;
        })) {
            assertThat(cluster.get(2)).isEqualTo("node 2");
            assertThat(cluster.node(2).status().id().value()).isEqualTo(2);
        }
    }

    @Test
    void killedLeaderIsReportedGoneAndItsClosingProposalIsLost() {
        try (TestCluster<Sum> cluster = TestCluster.start(3, Sum::addTo)) {
            int leader = cluster.awaitLeader();
            Sum killed = cluster.get(leader);
            killed.add(5);

            cluster.kill(leader);

            assertThat(killed.closed).isTrue();
            assertThat(cluster.isRunning(leader)).isFalse();
            assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
            for (int other : cluster.others(leader)) {
                cluster.await(() -> cluster.get(other).peersGone.contains(leader));
            }
            assertThat(cluster.others(leader))
                    .flatMap(other -> cluster.node(other).status().roleChanges())
                    .noneMatch(change -> change.reason() == Reason.HANDED_OVER);
            cluster.restart(leader);
            assertThat(cluster.get(leader)).isNotSameAs(killed);
            assertTotals(cluster, 5);
        }
    }

    @Test
    void killStoresNoClosingProposalEvenWhenTheNodeAloneIsAQuorum() {
        try (TestCluster<Sum> cluster = TestCluster.start(1, Sum::addTo)) {
            cluster.get(1).add(5);
            cluster.restart(1);
            assertTotals(cluster, 5);
        }
    }

    @Test
    void gracefulStopCommitsTheClosingProposal() {
        try (TestCluster<Sum> cluster = TestCluster.start(3, Sum::addTo)) {
            int leader = cluster.awaitLeader();
            cluster.stop(leader);
            cluster.start(leader);
            assertTotals(cluster, Sum.ON_CLOSING);
        }
    }

    @Test
    void dataSurvivesKillingAllNodes() {
        try (TestCluster<Sum> cluster = TestCluster.start(3, Sum::addTo)) {
            cluster.get(1).add(5);
            cluster.ids().forEach(cluster::kill);
            cluster.ids().forEach(cluster::start);
            assertTotals(cluster, 5);
        }
    }

    @Test
    void majorityReplacesAPartitionedLeaderAndTheMinorityCatchesUpAfterHealing() {
        try (TestCluster<Sum> cluster = TestCluster.start(5, TestClusterTest::fast)) {
            int old = cluster.awaitLeader();
            int companion = cluster.others(old).get(0);

            cluster.partition(old, companion);

            int leader = cluster.awaitLeader();
            assertThat(leader).isNotIn(old, companion);
            cluster.get(leader).add(5);
            assertThat(cluster.get(old).total).isZero();
            assertThat(cluster.get(companion).total).isZero();
            assertThat(cluster.get(leader).peersGone).isEmpty();
            cluster.heal();
            assertTotals(cluster, 5);
        }
    }

    @Test
    void oneWayCutHoldsBackOnlyOneDirection() {
        try (TestCluster<Sum> cluster = TestCluster.start(3, TestClusterTest::withoutTimeouts)) {
            int leader = cluster.awaitLeader();
            int follower = cluster.others(leader).get(0);

            cluster.cutOneWay(leader, follower);

            CompletableFuture<Long> forwarded = cluster.get(follower).mount().propose(5L);
            cluster.await(() -> cluster.get(leader).total == 5);
            assertThat(forwarded).isNotDone();
            cluster.heal();
            assertThat(forwarded.join()).isEqualTo(5);
        }
    }

    @Test
    void followerThatIsCutFromTheLeaderServesAgain() {
        try (TestCluster<Sum> cluster = TestCluster.start(3, Sum::addTo)) {
            assertThat(readBehindACut(cluster).join()).isZero();
        }
    }

    private static CompletableFuture<Long> readBehindACut(TestCluster<Sum> cluster) {
        cluster.awaitConverged();
        int leader = cluster.awaitLeader();
        int follower = cluster.others(leader).get(0);
        cluster.cutOneWay(leader, follower);
        return cluster.get(follower).mount().read(sum -> sum.total, Duration.ofMinutes(1));
    }

    @Test
    void pausedLeaderKeepsItsRoleAndCompletesNothingUntilResumed() {
        try (TestCluster<Sum> cluster = TestCluster.start(3, TestClusterTest::fast)) {
            int old = cluster.awaitLeader();
            cluster.pause(old);
            NodeStatus frozen = cluster.node(old).status();
            CompletableFuture<Long> proposal = cluster.get(old).mount().propose(1L);
            CompletableFuture<Long> read = cluster.get(old).mount().readLocal(sum -> sum.total);

            int leader = cluster.awaitLeader();
            cluster.get(leader).add(5);

            assertThat(leader).isNotEqualTo(old);
            assertThat(cluster.node(old).status().roleChanges()).isEqualTo(frozen.roleChanges());
            assertThat(proposal).isNotDone();
            assertThat(read).isNotDone();
            assertThat(cluster.get(leader).peersGone).isEmpty();
            cluster.resume(old);
            assertThat(proposal.join()).isEqualTo(6);
            assertTotals(cluster, 6);
        }
    }

    @Test
    void pauseKeepsLinksUpAndOutlastsHealing() {
        try (TestCluster<Sum> cluster = TestCluster.start(3, TestClusterTest::withoutTimeouts)) {
            int leader = cluster.awaitLeader();
            int follower = cluster.others(leader).get(0);
            var roleChanges = cluster.node(follower).status().roleChanges();

            cluster.pause(follower);
            cluster.heal();
            cluster.get(leader).add(5);

            assertThat(cluster.get(follower).total).isZero();
            cluster.resume(follower);
            assertTotals(cluster, 5);
            assertThat(cluster.node(follower).status().roleChanges()).isEqualTo(roleChanges);
        }
    }

    @Test
    void isolationOutlastsResuming() {
        try (TestCluster<Sum> cluster = TestCluster.start(3, TestClusterTest::fast)) {
            cluster.isolate(1);
            cluster.pause(1);
            cluster.resume(1);

            cluster.get(2).add(5);

            cluster.await(() -> cluster.node(1).status().role() == Role.LOOKING);
            assertThat(cluster.get(1).total).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unreachableNodeThatIsKilledIsReportedGoneOnceReachable(boolean paused) {
        try (TestCluster<Sum> cluster = TestCluster.start(3, TestClusterTest::withoutTimeouts)) {
            int leader = cluster.awaitLeader();
            int follower = cluster.others(leader).get(0);
            if (paused) {
                cluster.pause(follower);
                cluster.kill(follower);
            } else {
                cluster.isolate(follower);
                cluster.kill(follower);
                cluster.get(leader).add(5);
                assertThat(cluster.get(leader).peersGone).isEmpty();
                cluster.heal();
            }

            cluster.await(() -> !cluster.get(leader).peersGone.isEmpty());
            assertThat(cluster.get(leader).peersGone).containsExactly(follower);
        }
    }

    @Test
    void timeoutMessageShowsEveryNodeAndTheCuts() {
        try (TestCluster<Sum> cluster = TestCluster.start(3, Sum::addTo)) {
            cluster.kill(1);
            cluster.pause(2);
            cluster.cutOneWay(3, 1);

            assertThatThrownBy(() -> cluster.await("a miracle", Duration.ofMillis(1), () -> false))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll(
                            "waiting for a miracle", "node 1: killed", "node 2: paused", "node 3: ", "cut [3->1]");
        }
    }

    @Test
    void awaitEndsOnAnExceptionOrAnInterrupt() {
        try (TestCluster<Sum> cluster = TestCluster.start(1, Sum::addTo)) {
            assertThatThrownBy(() -> cluster.await(() -> {
                        throw new IOException("broken");
                    }))
                    .hasCauseInstanceOf(IOException.class);

            Thread.currentThread().interrupt();
            assertThatIllegalStateException().isThrownBy(() -> cluster.await(() -> false));
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void awaitConvergedReportsAFailedStateMachine() {
        try (TestCluster<Sum> cluster = TestCluster.start(1, Sum::addTo)) {
            assertThatThrownBy(() -> cluster.get(1).add(Sum.POISON));

            assertThatThrownBy(cluster::awaitConverged)
                    .hasMessageContaining("Node 1 has failed")
                    .hasRootCauseMessage("poisoned");
            assertThat(cluster.isRunning(1)).isFalse();
        }
    }

    @Test
    void rejectsUnknownNodesAndActionsThatDoNotFitTheState() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestCluster.start(0, Tally::new))
                .withMessageContaining("0 nodes");
        TestCluster<Tally> cluster = TestCluster.start(2, Tally::new);
        try (cluster) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> cluster.get(3))
                    .withMessageContaining("no node 3");
            assertThatIllegalArgumentException().isThrownBy(() -> cluster.partition(1, 2));
            assertThatIllegalArgumentException().isThrownBy(cluster::partition);
            assertThatIllegalArgumentException().isThrownBy(() -> cluster.cutOneWay(1, 1));
            assertThatIllegalStateException().isThrownBy(() -> cluster.start(1)).withMessageContaining("restart(1)");
            assertThatIllegalStateException().isThrownBy(() -> cluster.resume(1));
            cluster.pause(1);
            assertThatIllegalStateException().isThrownBy(() -> cluster.pause(1));
            assertThatIllegalStateException().isThrownBy(() -> cluster.stop(1));
            cluster.kill(1);
            assertThatIllegalStateException().isThrownBy(() -> cluster.kill(1)).withMessageContaining("is down");
        }
        cluster.close();
        assertThatIllegalStateException().isThrownBy(() -> cluster.restart(1)).withMessageContaining("closed");
    }

    @Test
    @Tag("long")
    void largestClusterStarts() {
        try (TestCluster<Sum> cluster = TestCluster.start(15, Sum::addTo)) {
            assertThat(cluster.get(15).add(5)).isEqualTo(5);
        }
    }

    @Test
    void parallelClustersAreIndependentAndLeaveNoThreads() {
        ThreadGroup group = new ThreadGroup("clusters");
        List<CompletableFuture<Void>> tests = IntStream.rangeClosed(1, 3)
                .mapToObj(n -> CompletableFuture.runAsync(
                        () -> addAndLeaveFaultsInPlace(n), task -> new Thread(group, task, "test").start()))
                .toList();

        tests.forEach(CompletableFuture::join);

        assertThat(threadsIn(group)).isSubsetOf("test");
    }

    private static void addAndLeaveFaultsInPlace(int n) {
        try (TestCluster<Sum> cluster = TestCluster.start(3, Sum::addTo)) {
            cluster.get(1).add(n);
            assertTotals(cluster, n);
            cluster.restart(1);
            cluster.pause(2);
            cluster.isolate(3);
        }
    }

    @Test
    void failedStartLeavesNoThreads() {
        ThreadGroup group = new ThreadGroup("cluster");
        CompletableFuture<TestCluster<Sum>> start = CompletableFuture.supplyAsync(
                () -> TestCluster.start(3, (id, builder) -> id == 3 ? null : Sum.addTo(builder)),
                task -> new Thread(group, task, "test").start());

        assertThatThrownBy(start::join).hasMessageContaining("stateMachine(...) is missing");
        assertThat(threadsIn(group)).isSubsetOf("test");
    }

    @SuppressWarnings("ReferenceEquality") // Only the same object counts.
    private static List<String> threadsIn(ThreadGroup group) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getThreadGroup() == group)
                .map(Thread::getName)
                .toList();
    }

    /** Runs in a class loader that has no JUnit. */
    public static final class WithoutJUnit {
        public static int leader() {
            try (TestCluster<Tally> cluster = TestCluster.start(1, Tally::new)) {
                cluster.restart(1);
                return cluster.awaitLeader();
            }
        }
    }

    @Test
    void worksWithoutJUnitOnTheClassPath() throws Exception {
        URL[] path = Stream.of(Tally.class, TestCluster.class, Zxid.class, Logger.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
            assertThatThrownBy(() -> loader.loadClass(Test.class.getName())).isInstanceOf(ClassNotFoundException.class);
            assertThat(loader.loadClass(WithoutJUnit.class.getName())
                            .getMethod("leader")
                            .invoke(null))
                    .isEqualTo(1);
        }
    }
}
