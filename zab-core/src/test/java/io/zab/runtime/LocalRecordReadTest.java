package io.zab.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.PeerId;
import io.zab.Replicated;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A record's local read skips the apply thread only where that changes nothing else. */
@Tag("integration")
@Timeout(120)
class LocalRecordReadTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    record Counts(Map<String, Long> counts) {}

    /** The mount after the record. It diverges on the node that proposes, and its restore can block. */
    private final class Later implements TypedStateMachine<String, String> {
        private final int self;
        private boolean proposed;

        Later(int self) {
            this.self = self;
        }

        @Override
        public String apply(String command, Transaction transaction) {
            proposed = transaction.proposer().value() == self;
            return command;
        }

        @Override
        public Snapshot snapshot() {
            boolean view = proposed;
            return out -> out.writeBoolean(view);
        }

        @Override
        public StateDigest replicaDigest() {
            return StateDigest.of(1, snapshot());
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            proposed = in.readBoolean();
            if (blocksRestore) {
                block();
            }
        }
    }

    private final RuntimeCluster cluster = new RuntimeCluster("local-record", 3);
    private final Map<Integer, Replicated<Counts>> records = new HashMap<>();
    private final Map<Integer, Mount<String, String, Later>> later = new HashMap<>();
    private final CompletableFuture<Void> blocked = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private volatile boolean blocksRestore;
    private int leader;
    private int follower;

    @BeforeEach
    void startAll() {
        cluster.ids().forEach(this::start);
        cluster.awaitAllReady();
        leader = cluster.leader();
        follower = cluster.follower();
        add(follower);
    }

    @AfterEach
    void close() {
        released.complete(null);
        cluster.close();
    }

    private void start(int id) {
        records.put(id, Replicated.of(1, "counts", Counts.class));
        later.put(id, Mount.of(2, "later", 1, Codec.strings(), new Later(id)));
        cluster.start(
                id,
                builder -> builder.mount(records.get(id).mount())
                        .mount(later.get(id))
                        .snapshotEvery(10, 1 << 20)
                        .segmentBytes(64 << 10));
    }

    private boolean block() {
        blocked.complete(null);
        released.join();
        return true;
    }

    private long add(int id) {
        return records.get(id)
                .update(all -> all.counts().merge("a", 1L, Long::sum), WAIT)
                .join();
    }

    private CompletableFuture<Long> readLocal(int id) {
        return records.get(id).readLocal().thenApply(all -> all.counts().get("a"));
    }

    @Test
    void isCompleteAtOnceWhileTheApplyThreadIsBusy() {
        CompletableFuture<Boolean> busy = cluster.node(follower).readLocal(this::block, WAIT);
        blocked.join();

        assertThat(readLocal(follower)).isCompletedWithValue(1L);
        assertThat(busy).isNotDone();
    }

    @Test
    void seesEachCompletedUpdateAndReadBarrierOfItsNode() {
        for (int left = 100; left > 0; left--) {
            long count = add(follower);
            assertThat(readLocal(follower).join()).isEqualTo(count);
            count = add(leader);
            cluster.node(follower).readBarrier(WAIT).join();
            assertThat(readLocal(follower).join()).isEqualTo(count);
        }
    }

    @Test
    void needsNoQuorumButWaitsUntilARestartedNodeHasCaughtUp() {
        cluster.followers().forEach(cluster::close);
        assertThat(readLocal(leader).join()).isOne();
        cluster.close(leader);

        start(follower);
        CompletableFuture<Long> early = readLocal(follower);
        assertThat(early).isNotDone();
        start(leader);
        assertThat(early.join()).isOne();
    }

    @Test
    void failsOnAClosedNode() {
        cluster.close(follower);

        assertThatThrownBy(readLocal(follower)::join).hasCauseInstanceOf(NodeClosedException.class);
    }

    @Test
    void failsOnASuspendedNode() {
        later.get(follower).propose("diverge", WAIT).join();
        cluster.await("the suspension", () -> {
            cluster.node(leader).admin().compareReplicas(WAIT).join();
            return cluster.node(follower).admin().suspendedReason() != null;
        });

        assertThatThrownBy(readLocal(follower)::join).hasCauseInstanceOf(NotAppliedException.class);
    }

    @Test
    void failsWhileTheNodeCopiesAnotherOnesState() {
        blocksRestore = true;
        var repair = cluster.node(leader).admin().repair(PeerId.of(follower), PeerId.of(leader), WAIT);
        blocked.join();

        assertThatThrownBy(readLocal(follower)::join).hasCauseInstanceOf(NotAppliedException.class);
        released.complete(null);
        repair.join();
    }

    @Test
    void waitsUntilASnapshotIsRestoredForAllMounts() {
        cluster.ids().stream().filter(id -> id != follower).forEach(id -> cluster.network.cut(id, follower));
        add(leader);
        for (int left = 200; left > 0; left--) {
            cluster.node(leader).propose(new byte[20_000], WAIT).join();
        }
        cluster.ids().stream()
                .filter(id -> id != follower)
                .forEach(id -> cluster.node(id).admin().takeSnapshot(WAIT).join());
        blocksRestore = true;
        cluster.network.heal();
        blocked.join();

        CompletableFuture<Long> read = readLocal(follower);
        assertThat(read).isNotDone();
        released.complete(null);
        assertThat(read.join()).isEqualTo(2);
        assertThat(readLocal(follower)).isCompletedWithValue(2L);
    }
}
