package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static io.zab.runtime.Journal.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Applied;
import io.zab.NodeClosedException;
import io.zab.OutcomeUnknownException;
import io.zab.Reason;
import io.zab.ResultLostException;
import io.zab.Role;
import io.zab.RoleChange;
import io.zab.Snapshot;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.runtime.support.RuntimeMark;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a node handles a slow, large or faulty state machine. */
@Timeout(60)
@Tag("integration")
class StateMachineTest {
    private static class Poisoned extends Journal {
        @Override
        public byte[] apply(Transaction transaction) {
            if (transaction.payload().get(0) == '!') {
                throw new IllegalStateException("thrown by a test");
            }
            return super.apply(transaction);
        }
    }

    @Test
    @Takes(RuntimeMark.STATE_MACHINE_FAILED)
    void throwingStateMachineStopsOnlyItsNodeAndReportsOnce() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("poison", 3)) {
            cluster.start(1, new Poisoned(), _ -> {});
            cluster.start(2);
            cluster.start(3);
            cluster.awaitAllReady();
            cluster.node(1).propose(bytes("fine")).get(20, TimeUnit.SECONDS);

            CompletableFuture<Applied> poison = cluster.node(1).propose(bytes("!"));

            assertThat(OutcomesTest.failure(poison))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageStartingWith("Outcome unknown: the node has stopped (the state machine threw"
                            + " java.lang.IllegalStateException: thrown by a test");
            cluster.await("onFatalError", () -> !cluster.recorder(1).fatal.isEmpty());
            assertThat(cluster.recorder(1).fatal)
                    .hasSize(1)
                    .first()
                    .satisfies(cause -> assertThat(cause)
                            .isInstanceOf(ZabException.class)
                            .hasMessageContaining("Peer 1 of cluster \"poison\" has stopped")
                            .hasMessageContaining("of peer 1 (1 bytes)")
                            .hasRootCauseMessage("thrown by a test"));
            assertThat(cluster.recorder(1).roles).last().satisfies(last -> {
                assertThat(last.to()).isEqualTo(Role.STOPPED);
                assertThat(last.reason()).isEqualTo(Reason.STATE_MACHINE_FAILED);
            });
            assertThat(cluster.node(1).status().failure())
                    .isSameAs(cluster.recorder(1).fatal.get(0));
            assertThat(OutcomesTest.failure(cluster.node(1).propose(bytes("later"))))
                    .isInstanceOf(NodeClosedException.class)
                    .hasMessageStartingWith(
                            "Not applied: Peer 1 of cluster \"poison\" has stopped: the state machine threw");
            assertThatThrownBy(() -> cluster.node(1).awaitReady(Duration.ofSeconds(20)))
                    .isInstanceOf(ZabException.class)
                    .hasMessageStartingWith(
                            "Will not become ready: Peer 1 of cluster \"poison\" has stopped: the state machine threw");

            // The other nodes do not have the bug. The data is intact, so the node catches up once it is fixed.
            cluster.node(2).propose(bytes("go on")).get(20, TimeUnit.SECONDS);
            cluster.close(1);
            cluster.start(1);
            cluster.awaitLines(3, 1, 2, 3);
            assertThat(cluster.journal(1).texts()).containsExactly("fine", "!", "go on");
        }
    }

    @Test
    void errorOrNullResultStopsNode() {
        List<Journal> broken = List.of(
                new Journal() {
                    @Override
                    public byte[] apply(Transaction transaction) {
                        throw new StackOverflowError("thrown by a test");
                    }
                },
                new Journal() {
                    @Override
                    public byte[] apply(Transaction transaction) {
                        return null;
                    }
                });
        for (Journal journal : broken) {
            try (RuntimeCluster cluster = new RuntimeCluster("error", 1)) {
                ZabNode node = cluster.start(1, journal, _ -> {});
                CompletableFuture<Applied> future = node.propose(bytes("x"));

                cluster.await("onFatalError", () -> !cluster.recorder(1).fatal.isEmpty());
                assertThat(future).isCompletedExceptionally();
                assertThat(node.status().failure()).hasMessageContaining("the state machine");
            }
        }
    }

    /** The component that happened to allocate first is not to blame. */
    @Test
    void outOfMemoryStopsNodeWithThatReason() {
        Journal journal = new Journal() {
            @Override
            public byte[] apply(Transaction transaction) {
                throw new OutOfMemoryError("thrown by a test");
            }
        };
        try (RuntimeCluster cluster = new RuntimeCluster("memory", 1)) {
            ZabNode node = cluster.start(1, journal, _ -> {});
            CompletableFuture<Applied> future = node.propose(bytes("x"));

            cluster.await("onFatalError", () -> !cluster.recorder(1).fatal.isEmpty());

            assertThat(future).isCompletedExceptionally();
            assertThat(cluster.recorder(1).roles)
                    .last()
                    .satisfies(last -> assertThat(last.reason()).isEqualTo(Reason.OUT_OF_MEMORY));
            assertThat(node.status().failure()).hasMessageContainingAll("out of memory", "-Xmx", "The data is intact");
        }
    }

    /** Models an exhausted heap, where even building the message throws. */
    private static final class ExhaustedHeapError extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new OutOfMemoryError("thrown by a test");
        }
    }

    @Test
    void outOfMemoryIsReportedEvenIfBuildingTheMessageFails() {
        Journal journal = new Journal() {
            @Override
            public byte[] apply(Transaction transaction) {
                throw new ExhaustedHeapError();
            }
        };
        try (RuntimeCluster cluster = new RuntimeCluster("words", 1)) {
            ZabNode node = cluster.start(1, journal, _ -> {});
            CompletableFuture<Applied> future = node.propose(bytes("x"));

            cluster.await("onFatalError", () -> !cluster.recorder(1).fatal.isEmpty());

            assertThat(future).isCompletedExceptionally();
            assertThat(node.status().failure()).hasMessageContainingAll("out of memory", "The data is intact");
        }
    }

    @Test
    void slowStateMachineCausesNoElection() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("slow", 3)) {
            CountDownLatch go = new CountDownLatch(1);
            for (int id : cluster.ids()) {
                Journal slow = new Journal() {
                    @Override
                    public byte[] apply(Transaction transaction) {
                        try {
                            go.await();
                        } catch (InterruptedException e) {
                            throw new IllegalStateException(e);
                        }
                        return super.apply(transaction);
                    }
                };
                cluster.start(id, slow, _ -> {});
            }
            cluster.awaitAllReady();
            List<CompletableFuture<Applied>> futures = new ArrayList<>();
            for (int id : cluster.ids()) {
                futures.add(cluster.node(id).propose(bytes("x")));
            }
            long until = System.nanoTime()
                    + 2 * Timeouts.defaults().followerTimeout().toNanos();
            cluster.await("two timeouts have passed", () -> System.nanoTime() - until > 0);

            assertThat(futures).noneMatch(CompletableFuture::isDone);
            go.countDown();

            for (CompletableFuture<Applied> future : futures) {
                future.get(20, TimeUnit.SECONDS);
            }
            assertThat(cluster.ids())
                    .allSatisfy(id -> assertThat(cluster.node(id).status().roleChanges())
                            .extracting(RoleChange::reason)
                            .doesNotContain(Reason.LEADER_TIMEOUT, Reason.QUORUM_LOST));
        }
    }

    @Test
    void restartRestoresSnapshotAndReplaysLog() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("restart", 3)) {
            cluster.ids().forEach(id -> cluster.start(id, builder -> builder.snapshotEvery(50, 1 << 30)));
            cluster.awaitAllReady();
            for (int i = 0; i < 220; i++) {
                cluster.node(1).propose(bytes("line " + i)).get(20, TimeUnit.SECONDS);
            }
            List<String> texts = cluster.journal(1).texts();
            cluster.await(
                    "snapshots",
                    () -> cluster.ids().stream()
                            .allMatch(id -> cluster.journal(id).snapshots() >= 2));
            for (int id : cluster.ids()) {
                cluster.close(id);
            }

            cluster.startAll();
            cluster.awaitAllReady();

            cluster.awaitLines(220, 1, 2, 3);
            for (int id : cluster.ids()) {
                assertThat(cluster.journal(id).restored())
                        .as("restored from its own snapshot")
                        .isOne();
                assertThat(cluster.journal(id).texts()).isEqualTo(texts);
            }
            assertThat(text(cluster.node(1)
                            .propose(bytes("next"))
                            .get(20, TimeUnit.SECONDS)
                            .result()))
                    .isEqualTo("221");
        }
    }

    @Test
    void laggingFollowerCatchesUpFromSnapshot() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("snap", 3)) {
            for (int id : cluster.ids()) {
                cluster.start(id, builder -> builder.snapshotEvery(50, 1 << 30).segmentBytes(64 << 10));
            }
            cluster.awaitAllReady();
            int behind = cluster.follower();
            cluster.node(behind).propose(bytes("before")).get(20, TimeUnit.SECONDS);
            cluster.close(behind);
            int other = cluster.ids().stream()
                    .filter(id -> id != behind)
                    .findFirst()
                    .orElseThrow();
            int proposed = writeUntilLogIsRemoved(cluster, cluster.leader(), other);

            cluster.start(behind);
            cluster.awaitAllReady();

            cluster.awaitLines(proposed + 1, behind, other);
            assertThat(cluster.journal(behind).lines())
                    .isEqualTo(cluster.journal(other).lines());
            assertThat(cluster.journal(behind).restored())
                    .as("restored from the leader's snapshot\n" + cluster.dump())
                    .isPositive();
            cluster.node(behind).propose(bytes("after")).get(20, TimeUnit.SECONDS);
        }
    }

    /** Returns the number of proposals made. */
    private static int writeUntilLogIsRemoved(RuntimeCluster cluster, int leader, int writer) throws Exception {
        byte[] large = new byte[4_000];
        int proposed = 0;
        // The fourth snapshot starts after the third is written. By then the second is published and the log before the
        // first has been deleted.
        while (cluster.journal(leader).snapshots() < 4) {
            cluster.node(writer).propose(large).get(20, TimeUnit.SECONDS);
            proposed++;
        }
        return proposed;
    }

    @Test
    void requestCoveredByInstalledSnapshotFailsWithResultLost() throws Exception {
        // Long timeouts keep the cut-off follower with its leader, so that it forwards the request.
        Timeouts longTimeouts = new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(60), Duration.ofSeconds(60));
        try (RuntimeCluster cluster = new RuntimeCluster("lost", 3)) {
            for (int id : cluster.ids()) {
                cluster.start(
                        id,
                        builder -> builder.snapshotEvery(50, 1 << 30)
                                .segmentBytes(64 << 10)
                                .timeouts(longTimeouts)
                                .transferOnPoorLinks(false));
            }
            cluster.awaitAllReady();
            int leader = cluster.leader();
            int behind = cluster.followers().get(0);
            int other = cluster.followers().get(1);
            cluster.network.cutOneWay(leader, behind);
            CompletableFuture<Applied> request = cluster.node(behind).propose(bytes("once"), Duration.ofMinutes(5));
            cluster.awaitLines(1, leader);
            cluster.network.cut(leader, behind);
            int proposed = writeUntilLogIsRemoved(cluster, leader, other);
            assertThat(request).isNotDone();

            cluster.network.heal();

            assertThat(OutcomesTest.failure(request)).isInstanceOf(ResultLostException.class);
            cluster.awaitLines(1 + proposed, behind);
            assertThat(cluster.journal(behind).texts()).containsOnlyOnce("once");
        }
    }

    @Test
    void failedSnapshotWriteDoesNotStopNode() throws Exception {
        AtomicInteger tried = new AtomicInteger();
        Journal journal = new Journal() {
            @Override
            public Snapshot snapshot() {
                return _ -> {
                    tried.incrementAndGet();
                    throw new IOException("thrown by a test");
                };
            }
        };
        try (RuntimeCluster cluster = new RuntimeCluster("unwritten", 1)) {
            ZabNode node = cluster.start(1, journal, builder -> builder.snapshotEvery(10, 1 << 30));
            for (int i = 0; i < 100; i++) {
                node.propose(bytes("x")).get(20, TimeUnit.SECONDS);
            }
            cluster.await("tried", () -> tried.get() > 0);
            assertThat(tried).as("not again at every batch").hasValue(1);
            assertThat(node.status().failure()).isNull();
            cluster.close(1);

            cluster.start(1);
            cluster.awaitLines(100, 1);
        }
    }

    @Test
    void requestedSnapshotDoesNotReportTheFailureOfAnEarlierOne() throws Exception {
        List<CompletableFuture<Void>> writes = List.of(new CompletableFuture<>(), new CompletableFuture<>());
        AtomicInteger taken = new AtomicInteger();
        Journal journal = new Journal() {
            @Override
            public Snapshot snapshot() {
                CompletableFuture<Void> write = writes.get(taken.getAndIncrement());
                return _ -> write.join();
            }
        };
        try (RuntimeCluster cluster = new RuntimeCluster("requested", 1)) {
            ZabNode node = cluster.start(1, journal, _ -> {});
            cluster.awaitAllReady();
            var first = node.admin().takeSnapshot(Duration.ofMinutes(1));
            cluster.await("the first snapshot", () -> taken.get() == 1);
            var second = node.admin().takeSnapshot(Duration.ofMinutes(1));
            writes.get(0).completeExceptionally(new IllegalStateException("thrown by a test"));
            assertThatThrownBy(first::get).hasMessageContaining("thrown by a test");
            cluster.await("the second snapshot", () -> taken.get() == 2);
            writes.get(1).completeExceptionally(new IllegalStateException("its own failure"));
            assertThatThrownBy(second::get).hasMessageContaining("its own failure");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"exception", "error", "null"})
    void failedSnapshotMethodFailsOnlyThatSnapshot(String failure) throws Exception {
        AtomicInteger tried = new AtomicInteger();
        Journal journal = new Journal() {
            @Override
            public Snapshot snapshot() {
                tried.incrementAndGet();
                return switch (failure) {
                    case "exception" -> throw new IllegalStateException("thrown by a test");
                    case "error" -> throw new NoClassDefFoundError("thrown by a test");
                    default -> null;
                };
            }
        };
        try (RuntimeCluster cluster = new RuntimeCluster("untaken", 1)) {
            ZabNode node = cluster.start(1, journal, builder -> builder.snapshotEvery(1, 1 << 30));
            for (int i = 0; i < 20; i++) {
                node.propose(bytes("x")).get(20, TimeUnit.SECONDS);
            }
            assertThat(tried).hasPositiveValue();
            assertThat(node.status().failure()).isNull();

            cluster.close(1);
            cluster.start(1);
            cluster.awaitLines(20, 1);
        }
    }

    @Test
    void failedRestoreStopsNodeAndKeepsData() throws Exception {
        try (RuntimeCluster cluster = new RuntimeCluster("unrestored", 1)) {
            ZabNode node = cluster.start(1, builder -> builder.snapshotEvery(10, 1 << 30));
            int lines = 0;
            // The second snapshot starts only after the first is written. After one more request, the first is
            // published.
            boolean published = false;
            while (!published) {
                published = cluster.journal(1).snapshots() >= 2;
                node.propose(bytes("x")).get(20, TimeUnit.SECONDS);
                lines++;
            }
            cluster.close(1);
            Journal broken = new Journal() {
                @Override
                public synchronized void restore(DataInputStream in) throws IOException {
                    throw new IOException("thrown by a test");
                }
            };

            cluster.start(1, broken, _ -> {});

            cluster.await("onFatalError", () -> !cluster.recorder(1).fatal.isEmpty());
            assertThat(cluster.recorder(1).fatal.get(0)).hasMessageContaining("could not restore the snapshot at 1:");
            cluster.close(1);
            cluster.start(1);
            cluster.awaitLines(lines, 1);
        }
    }
}
