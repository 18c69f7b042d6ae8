package io.zab.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Applied;
import io.zab.Codec;
import io.zab.MetricsListener;
import io.zab.Mount;
import io.zab.MountListener;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.recipes.counter.Counter;
import io.zab.testkit.cluster.TestCluster;
import java.io.DataInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node delays a batch only while that protects a session, because a delayed write can expire unapplied. */
@Timeout(120)
class SlowBatchTest {
    private static final int WRITES = 1_000;

    private static TestCluster<Coordination> start(int voters) {
        return TestCluster.start(voters, builder -> {
            Coordination recipes = Coordination.create();
            builder.mount(recipes.mount());
            return recipes;
        });
    }

    /** Asserts whether node 1 delays writes while its state machine is busy. All of them must succeed afterwards. */
    private static void assertDelaysABatch(TestCluster<Coordination> cluster, boolean delays) throws Exception {
        ZabNode node = cluster.node(1);
        Counter counter = cluster.get(1).counter("writes");
        long before = counter.addAndGet(1).get();
        cluster.awaitConverged();
        AtomicInteger delayed = new AtomicInteger();
        node.addMetricsListener(new MetricsListener() {
            @Override
            public void onProposalDelayed() {
                delayed.incrementAndGet();
            }
        });
        CompletableFuture<Void> busy = new CompletableFuture<>();
        CompletableFuture<Void> submitted = new CompletableFuture<>();
        var _ = node.readLocal(() -> busy.complete(null) ? submitted.join() : null);
        busy.get();
        List<CompletableFuture<Long>> writes;
        try {
            writes = Stream.generate(() -> counter.addAndGet(1)).limit(WRITES).toList();
            if (delays) {
                // The protocol thread may lag, and writes that complete meanwhile widen the window for the rest.
                cluster.await("a delayed write", () -> delayed.get() > 0);
            }
        } finally {
            submitted.complete(null);
        }
        assertThat(writes.get(WRITES - 1).get()).isEqualTo(before + WRITES);
        assertThat(delayed.get() > 0).as("%s delayed writes", delayed).isEqualTo(delays);
    }

    @Test
    void batchIsDelayedOnlyWhileSomeNodeHasASession() throws Exception {
        try (TestCluster<Coordination> cluster = start(3)) {
            assertDelaysABatch(cluster, false);

            cluster.get(2).lock("a").acquireBlocking();
            assertDelaysABatch(cluster, true);

            cluster.stop(2);
            cluster.await(() -> cluster.get(1).overview().locks().isEmpty());
            assertDelaysABatch(cluster, false);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mountThatDoesNotReportItsSessionsDelaysABatchOnlyIfItHasAListener(boolean listens) throws Exception {
        try (TestCluster<Coordination> cluster = TestCluster.start(1, builder -> {
            Coordination recipes = Coordination.create();
            builder.mount(recipes.mount())
                    .mount(
                            listens
                                    ? Mount.withListener(
                                            1, "echo", 1, Codec.longs(), new Echo(), new MountListener() {})
                                    : Mount.of(1, "echo", 1, Codec.longs(), new Echo()));
            return recipes;
        })) {
            assertDelaysABatch(cluster, listens);
        }
    }

    private static final class Echo implements TypedStateMachine<Long, Long> {
        @Override
        public Long apply(Long command, Transaction transaction) {
            return command;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    /** Both sides of the trade. The batch is 12 s of work, and the lease of 8 s outlasts a stall of the machine. */
    @Test
    @Tag("long")
    void slowBatchFinishesAndEveryNodeKeepsItsLock() throws Exception {
        try (TestCluster<Coordination> cluster = TestCluster.start(3, builder -> {
            Coordination recipes =
                    Coordination.create(CoordinationOptions.defaults().lease(Duration.ofSeconds(8)));
            builder.timeouts(Timeouts.defaults())
                    .stateMachine(new SlowMachine())
                    .mount(recipes.mount());
            return recipes;
        })) {
            List<Hold> holds = new ArrayList<>();
            for (int id : cluster.ids()) {
                holds.add(cluster.get(id).lock("of-" + id).acquireBlocking());
            }
            List<CompletableFuture<Applied>> batch = Stream.generate(
                            () -> cluster.node(1).propose(new byte[1], Duration.ofMinutes(1)))
                    .limit(240)
                    .toList();

            assertThat(batch.stream().map(write -> write.join().zxid())).isSorted();
            assertThat(holds).allMatch(Hold::isValid);
        }
    }

    /** Waits 50 ms for each command, as if for a database. */
    private static final class SlowMachine implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            LockSupport.parkNanos(50_000_000);
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(DataInputStream in) {}
    }

    @Test
    void standaloneNodeDelaysNoBatchForItsOwnLockWhichNeedsNoRenewal() throws Exception {
        try (TestCluster<Coordination> cluster = TestCluster.start(1, builder -> {
            Coordination recipes = Coordination.create();
            builder.fixedVoters().mount(recipes.mount());
            return recipes;
        })) {
            Hold hold = cluster.get(1).lock("a").acquireBlocking();
            assertDelaysABatch(cluster, false);
            assertThat(hold.isValid()).isTrue();
        }
    }
}
