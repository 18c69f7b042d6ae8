package io.zab.runtime;

import static io.zab.runtime.BackupNodes.LONG;
import static io.zab.runtime.BackupNodes.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Codec;
import io.zab.Mount;
import io.zab.PeerId;
import io.zab.SizedState;
import io.zab.Snapshot;
import io.zab.StateDigest;
import io.zab.Storage;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the comparison at a start hashes, and on which nodes (rules C6 and C11). Node 4 and higher are observers. */
@Tag("integration")
class StartComparisonTest {
    private record Hashed(int node, boolean ownDigest) {}

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, Storage> disks = new HashMap<>();
    private final Map<Integer, ZabNode> nodes = new HashMap<>();
    private final List<Hashed> hashed = new CopyOnWriteArrayList<>();
    private volatile boolean ownDigestsDiffer;
    private volatile boolean snapshotsDiffer;
    private volatile CompletableFuture<Boolean> slowViews = CompletableFuture.completedFuture(true);

    private final class Machine implements TypedStateMachine<Long, Long>, SizedState {
        private final int node;
        private final boolean ownDigest;
        private boolean used;

        Machine(int node, boolean ownDigest) {
            this.node = node;
            this.ownDigest = ownDigest;
        }

        @Override
        public Long apply(Long command, Transaction transaction) {
            used = true;
            return command;
        }

        @Override
        public Snapshot snapshot() {
            if (used && !ownDigest && !slowViews.isDone()) {
                return out -> out.writeBoolean(slowViews.join());
            }
            if (used) {
                hashed.add(new Hashed(node, ownDigest));
            }
            int view = used && (ownDigest ? ownDigestsDiffer : snapshotsDiffer) ? node : 0;
            return out -> out.writeInt(view);
        }

        /** A large state gets no trial snapshot, which would count as a hash. */
        @Override
        public long stateBytes() {
            return slowViews.isDone() ? 32 << 20 : 4;
        }

        @Override
        public void restore(DataInputStream in) {
            used = true;
        }

        @Override
        public StateDigest replicaDigest() {
            return ownDigest ? StateDigest.of(1, snapshot()) : StateDigest.ofSnapshot();
        }
    }

    private List<Mount<Long, Long, Machine>> start(int id) {
        var mounts = List.of(
                Mount.of(1, "own", 1, Codec.longs(), new Machine(id, true)),
                Mount.of(2, "default", 1, Codec.longs(), new Machine(id, false)));
        ZabNodeBuilder builder = ZabNode.builder()
                .id(id)
                .peers(BackupNodes.THREE)
                .dynamicMembership()
                .storage(disks.computeIfAbsent(id, _ -> Storage.inMemory()))
                .transport(network.transport(id));
        mounts.forEach(builder::mount);
        nodes.put(id, (id > 3 ? builder.observer() : builder).start());
        return mounts;
    }

    private void startVoters() {
        start(1);
        start(2);
        start(3).forEach(mount -> mount.propose(1L, LONG).join());
        nodes.get(1).admin().compareReplicas(LONG).join();
    }

    private void deploy(int id) {
        if (nodes.containsKey(id)) {
            nodes.get(id).close();
        }
        start(id).get(0).propose(1L, LONG).join();
    }

    @AfterEach
    void closeAll() {
        slowViews.complete(true);
        nodes.values().forEach(ZabNode::close);
    }

    @Test
    void startHashesOnlyOwnDigestsOnTheNewNodeAndTheVoters() {
        startVoters();
        deploy(4);
        hashed.clear();

        deploy(3);
        deploy(5);

        assertThat(hashed).allMatch(Hashed::ownDigest).noneMatch(each -> each.node == 4);
        assertThat(hashed).contains(new Hashed(3, true), new Hashed(5, true));
    }

    @Test
    void startHidesNoDifferenceFromAnOperator() {
        snapshotsDiffer = true;
        startVoters();
        deploy(4);
        assertThat(nodes.get(1).admin().lastComparison().differences()).isNotEmpty();

        start(5);
        assertThat(nodes.get(1).admin().compareReplicas(LONG).join().differingFrom(PeerId.of(1)))
                .contains(PeerId.of(4));
    }

    @Test
    void digestThatDiffersOnEveryNodeIsReportedAndBlocksNoStart() {
        ownDigestsDiffer = true;
        startVoters();

        for (int id = 4; id >= 1; id--) {
            deploy(id);
            ZabNode node = nodes.get(id);
            await("a result", () -> node.admin().lastComparison() != null);
            assertThat(node.admin().lastComparison().differences()).isNotEmpty();
        }
    }

    @Test
    void startDoesNotWaitForTheTrialSnapshotOfAnotherStateMachine() {
        slowViews = new CompletableFuture<>();
        start(1);
        start(2);
        start(3).forEach(mount -> mount.propose(1L, LONG).join());

        deploy(4);

        await("the comparison at the start", () -> nodes.get(4).admin().lastComparison() != null);
    }
}
