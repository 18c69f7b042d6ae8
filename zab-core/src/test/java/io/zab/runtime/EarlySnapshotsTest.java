package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.MetricsListener;
import io.zab.PeerId;
import io.zab.SizedState;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.ZabNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Snapshots outside the regular interval. Node 1 is the only voter, and node 9 observes. */
@Timeout(90)
class EarlySnapshotsTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final long MESSAGE_BYTES = 512 << 10;

    private final RuntimeCluster cluster = new RuntimeCluster("early", 1);

    /** A command adds its length, and an empty one drains all. */
    private static class Backlog implements StateMachine {
        final List<Long> written = new CopyOnWriteArrayList<>();
        volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);
        volatile long bytes;
        volatile long peak;

        @Override
        public synchronized byte[] apply(Transaction transaction) {
            bytes = transaction.payload().hasRemaining()
                    ? bytes + transaction.payload().remaining()
                    : 0;
            peak = Math.max(peak, bytes);
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            long view = bytes;
            CompletableFuture<Void> done = disk;
            return out -> {
                written.add(view);
                done.join();
                out.writeLong(view);
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            bytes = in.readLong();
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.none();
        }
    }

    private static final class SizedBacklog extends Backlog implements SizedState {
        @Override
        public long stateBytes() {
            return bytes;
        }
    }

    /** Its snapshots also hold 4 MiB that it does not report. */
    private static final class Database extends Backlog implements SizedState {
        final AtomicInteger views = new AtomicInteger();

        @Override
        public long stateBytes() {
            return bytes;
        }

        @Override
        public Snapshot snapshot() {
            views.incrementAndGet();
            Snapshot backlog = super.snapshot();
            return out -> {
                backlog.writeTo(out);
                out.write(new byte[4 << 20]);
            };
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            super.restore(in);
            in.skipNBytes(4 << 20);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private ZabNode start(int id, Backlog state) {
        ZabNode node = cluster.start(
                id,
                builder -> (id == 1 ? builder.dynamicMembership() : builder.observer())
                        .stateMachine(state)
                        .snapshotEvery(100_000, 16 << 20));
        node.readBarrier(WAIT).join();
        return node;
    }

    private void fill(int messages) {
        for (int i = 0; i < messages; i++) {
            cluster.node(1).propose(new byte[(int) MESSAGE_BYTES], WAIT).join();
        }
    }

    private void drain() {
        cluster.node(1).propose(new byte[0], WAIT).join();
    }

    @Test
    void newNodeDoesNotReplayADrainedBacklogOfUnknownSize() {
        start(1, new Backlog());
        fill(4);
        drain();

        Backlog joined = new Backlog();
        start(9, joined);

        assertThat(joined.peak).isZero();
    }

    @Test
    void returningNodeDoesNotReplayABacklogThatWasDrainedInItsAbsence() {
        ZabNode voter = start(1, new SizedBacklog());
        start(9, new SizedBacklog()).close();
        var stored = new CompletableFuture<Void>();
        voter.addMetricsListener(new MetricsListener() {
            @Override
            public void onSnapshot(long nanos, Throwable failure) {
                stored.complete(null);
            }
        });
        fill(4);
        drain();
        assertThat(stored).succeedsWithin(WAIT);

        Backlog returned = new SizedBacklog();
        start(9, returned);

        assertThat(returned.peak).isZero();
    }

    @Test
    void returningNodeGetsOnlyTheLogIfTheStateHasNotShrunk() {
        ZabNode voter = start(1, new SizedBacklog());
        start(9, new SizedBacklog()).close();
        fill(4);
        voter.admin().takeSnapshot(WAIT).join();

        Backlog returned = new SizedBacklog();
        start(9, returned);

        assertThat(returned.peak).isEqualTo(4 * MESSAGE_BYTES);
    }

    @Test
    void closeLetsTheSnapshotOfADrainedBacklogFinish() throws InterruptedException {
        Backlog state = new SizedBacklog();
        ZabNode node = start(1, state);
        fill(4);
        node.admin().takeSnapshot(WAIT).join();
        fill(1);
        state.disk = new CompletableFuture<>();
        drain();

        Thread closer = Thread.ofPlatform().start(node::close);
        cluster.await("the close", () -> closer.getState() == Thread.State.TIMED_WAITING || !closer.isAlive());
        state.disk.complete(null);
        closer.join();

        Backlog restarted = new SizedBacklog();
        start(1, restarted);
        assertThat(restarted.peak).isZero();
    }

    @Test
    void newNodeGetsTheExistingSnapshotOfADatabase() {
        Database state = new Database();
        ZabNode node = start(1, state);
        drain();
        node.admin().takeSnapshot(WAIT).join();
        drain();
        int before = state.views.get();

        start(9, new Database());

        assertThat(state.views).hasValue(before);
    }

    @Test
    void drainedBacklogDoesNotRewriteALargerDatabaseAfterARestart() {
        start(1, new Database()).admin().takeSnapshot(WAIT).join();
        drain();
        cluster.node(1).admin().takeSnapshot(WAIT).join();
        cluster.close(1);
        Database state = new Database();
        ZabNode node = start(1, state);

        fill(4);
        drain();

        node.readBarrier(WAIT).join();
        drain();
        assertThat(state.views).hasValue(0);
    }

    @Test
    void stateThatShrinksDuringASnapshotGetsAnotherWithoutFurtherWrites() {
        Backlog state = new SizedBacklog();
        ZabNode node = start(1, state);
        fill(1);
        drain();
        fill(4);
        state.disk = new CompletableFuture<>();
        var first = node.admin().takeSnapshot(WAIT);
        cluster.await("the first snapshot", () -> state.written.contains(4 * MESSAGE_BYTES));
        drain();

        state.disk.complete(null);
        first.join();

        cluster.await(
                "the second snapshot", () -> state.written.lastIndexOf(0L) > state.written.indexOf(4 * MESSAGE_BYTES));
        assertThat(state.written)
                .as("after the trial snapshot")
                .endsWith(4 * MESSAGE_BYTES, 0L)
                .hasSizeLessThan(4);
    }

    @Test
    void requestedSnapshotReachesAllNodesAndServesTheNextStart() {
        Backlog voter = new Backlog();
        start(1, voter);
        ZabNode observer = start(9, new Backlog());
        fill(1);
        drain();

        observer.admin().takeSnapshot(WAIT).join();

        cluster.await("the voter's snapshot", () -> voter.written.contains(0L));
        observer.close();
        Backlog restarted = new Backlog();
        start(9, restarted);
        assertThat(restarted.peak).isZero();
    }

    @Test
    void failedSnapshotIsReportedAndCanBeRepeated() {
        Backlog state = new Backlog();
        ZabNode node = start(1, state);
        state.disk = CompletableFuture.failedFuture(new IOException("thrown by a test"));
        assertThatThrownBy(node.admin().takeSnapshot(WAIT)::join).hasMessageContaining("thrown by a test");

        state.disk = CompletableFuture.completedFuture(null);
        assertThat(node.admin().takeSnapshot(WAIT)).succeedsWithin(WAIT);
    }

    @Test
    @Tag("integration")
    void comparisonDoesNotWaitForAnObserverWhoseSnapshotHangs() {
        ZabNode voter = start(1, new Backlog());
        Backlog hung = new Backlog();
        start(9, hung);
        fill(1);
        hung.disk = new CompletableFuture<>();
        try {
            voter.admin().takeSnapshot(WAIT).join();
            // A trial snapshot may have been written without hanging.
            cluster.await("the hung snapshot", () -> hung.disk.getNumberOfDependents() > 0);

            var comparison = voter.admin().compareReplicas(Duration.ofHours(1));

            assertThat(comparison).succeedsWithin(WAIT);
            assertThat(comparison.join().unchecked()).containsExactly(PeerId.of(9));
        } finally {
            hung.disk.complete(null);
        }
    }
}
