package io.zab.server.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.Mount;
import io.zab.NotAppliedException;
import io.zab.Snapshot;
import io.zab.StateMachine;
import io.zab.Transaction;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import io.zab.recipes.Coordination;
import io.zab.transport.InMemoryNetwork;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Servers, nodes with only the recipes, and applications with their own state machine in one cluster. Node 9 observes. */
@Tag("long")
@Timeout(90)
class MixedClusterTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final byte[] PUT = new KvCommand.Put("key", new byte[] {7}, new Condition.Always()).encode();

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final Map<Integer, ZabNode> nodes = new HashMap<>();
    private final Map<Integer, Coordination> recipes = new HashMap<>();
    private String peers = "1=a:1";
    private long snapshotEvery = 5;
    private int payloadBytes = KvCommand.PAYLOAD_BYTES_MAX;

    @TempDir
    Path root;

    private static final class Count implements StateMachine {
        volatile long applied;

        @Override
        public synchronized byte[] apply(Transaction transaction) {
            applied++;
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            long view = applied;
            return out -> out.writeLong(view);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            applied = in.readLong();
        }
    }

    @AfterEach
    void close() {
        nodes.values().forEach(ZabNode::close);
    }

    private ZabNode start(int id, StateMachine machine) {
        recipes.put(id, Coordination.create());
        return start(id, machine, List.of(recipes.get(id).mount()));
    }

    private ZabNode start(int id, StateMachine machine, List<Mount<?, ?, ?>> mounts) {
        Optional.ofNullable(nodes.get(id)).ifPresent(ZabNode::close);
        ZabNodeBuilder builder = ZabNode.builder()
                .id(id)
                .peers(peers)
                .dynamicMembership()
                .dataDir(root.resolve("node" + id))
                .transport(network.transport(id))
                .payloadBytesAtLeast(payloadBytes)
                .proposeTimeout(WAIT)
                .snapshotEvery(snapshotEvery, 1 << 30)
                .segmentBytes(64 << 10);
        mounts.forEach(builder::mount);
        Optional.ofNullable(machine).ifPresent(builder::stateMachine);
        nodes.put(id, (id == 9 ? builder.observer() : builder).start());
        return nodes.get(id);
    }

    /** Writes through a node until another has published a snapshot of what was committed before. */
    private void awaitSnapshot(int writer, int id) throws IOException {
        nodes.get(id).readBarrier().join();
        Set<Path> seen = new TreeSet<>();
        while (seen.size() < 7) {
            recipes.get(writer).config().put("filler", new byte[20_000]).join();
            try (Stream<Path> files = Files.list(root.resolve("node" + id + "/snapshots"))) {
                files.filter(file -> file.toString().endsWith(".snap")).forEach(seen::add);
            }
        }
    }

    private void assertRefused(int id, byte[] payload, String advice) {
        assertThatThrownBy(nodes.get(id).propose(payload)::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void putIsRefusedAlsoWhileTheVoterWithoutTheStoreIsDown() throws Exception {
        peers = "1=a:1,2=b:1,3=c:1";
        start(1, new KvStore());
        start(2, new KvStore());
        start(3, null).awaitMountsActive(WAIT);
        assertRefused(1, PUT, "config put");

        nodes.get(3).close();
        awaitSnapshot(1, 1);
        start(1, new KvStore());
        assertRefused(1, PUT, "voters [3]");

        start(3, null).readBarrier().join();
        assertThat(nodes.get(3).admin().incompleteReason()).isNull();
        start(3, new KvStore()).propose(PUT).join();
    }

    @Test
    void firstPutNeedsOnlyAQuorumOfServers() throws Exception {
        peers = "1=a:1,2=b:1,3=c:1";
        KvStore store = new KvStore();
        start(1, store);
        start(2, new KvStore());
        start(3, new KvStore()).awaitMountsActive(WAIT);
        nodes.get(3).close();

        nodes.get(1).propose(PUT).join();

        assertThat(store.state().entries()).isOne();
    }

    @Test
    void serverNeitherAppliesNorWritesAnApplicationsRecords() {
        start(1, new Count(), List.of());
        ZabNode server = start(9, new KvStore());
        assertRefused(9, PUT, "config put");

        nodes.get(1).propose(new byte[3]).join();
        server.readBarrier().join();

        assertThat(server.health().ready().toString()).startsWith("yes").contains("incomplete");
        assertRefused(9, PUT, "config put");
    }

    @Test
    void applicationNeitherAppliesNorWritesTheServersRecords() throws Exception {
        start(1, new KvStore());
        Count count = new Count();
        start(9, count);
        assertRefused(9, new byte[3], "stateMachine(...)");
        nodes.get(1).propose(PUT).join();
        nodes.get(9).readBarrier().join();
        assertThat(count.applied).isZero();

        nodes.get(9).close();
        awaitSnapshot(1, 1);
        Count restarted = new Count();
        start(9, restarted).readBarrier().join();

        assertThat(restarted.applied).isZero();
        assertRefused(9, new byte[3], "stateMachine(...)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"9 | 1=a:1", "2 | 1=a:1,2=b:1"})
    void observersSnapshotOfItsUnusedStateDoesNotMakeItApplyTheServersRecords(int id, String listed) {
        start(1, new KvStore(), List.of()).readBarrier().join();
        peers = listed;
        Count count = new Count();
        start(id, count, List.of()).admin().takeSnapshot(WAIT).join();
        ZabNode restarted = start(id, count, List.of());

        nodes.get(1).propose(PUT).join();
        restarted.readBarrier().join();

        assertThat(count.applied).isZero();
    }

    @Test
    void incompleteObserverPassesForWholeOnlyAfterItHasCopiedTheState() throws Exception {
        start(1, new KvStore()).propose(PUT).join();
        start(9, null);
        awaitSnapshot(9, 9);
        Path backup = root.resolve("backup");
        ZabNode restarted = start(9, null);
        assertThatThrownBy(restarted.admin().backup(backup, WAIT)::join).hasMessageContaining("incomplete");
        restarted.close();
        assertThatThrownBy(() -> Backups.salvage(
                        root.resolve("node9"),
                        new KvStore(),
                        List.of(Coordination.create().mount()),
                        backup))
                .hasMessageContaining("incomplete");
        try (Stream<Path> files = Files.list(root.resolve("node9/snapshots"))) {
            Path snapshot = files.filter(file -> file.toString().endsWith(".snap"))
                    .max(Path::compareTo)
                    .orElseThrow();
            assertThatThrownBy(() -> Backups.verify(snapshot)).hasMessageContaining("incomplete");
        }

        KvStore store = new KvStore();
        start(9, store).admin().backup(backup, WAIT).join();

        assertThat(store.state().entries()).isOne();
    }

    @Test
    void observerWithoutAMountDelaysNoVersionAndVotesOnceItHasTheMount() throws Exception {
        start(1, new KvStore(), List.of()).awaitReady(WAIT);
        peers = "1=a:1,2=b:1";
        start(2, new KvStore(), List.of()).awaitReady(WAIT);
        start(1, new KvStore());
        Mount<?, ?, ?> mount = recipes.get(1).mount();
        do {
            awaitSnapshot(1, 2);
        } while (mount.activeVersion() < mount.version());
        VoterChange addition = VoterChange.create().add(2);
        assertThatThrownBy(nodes.get(1).admin().change(addition, Duration.ofSeconds(3))::join)
                .hasMessageContaining("peer 2 is incomplete");

        start(2, null);

        assertThat(nodes.get(1).admin().change(addition, WAIT).join().voters()).hasSize(2);
        assertThat(recipes.get(2).config().get("filler").join()).isPresent();
    }

    @Test
    void voterWithoutTheStoreKeepsTheKeysOfItsLog() throws Exception {
        snapshotEvery = 100_000;
        KvStore original = new KvStore();
        ZabNode server = start(1, original);
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            String key = "kä" + random.nextInt(20);
            KvEntry present = original.state().get(key);
            Condition stale = new Condition.ChangedAt(Zxid.of(1, 1));
            Condition condition = List.of(
                            new Condition.Always(),
                            new Condition.Absent(),
                            stale,
                            present == null ? stale : new Condition.ChangedAt(present.zxid()))
                    .get(random.nextInt(4));
            KvCommand command =
                    i % 3 == 0 ? new KvCommand.Delete(key, condition) : new KvCommand.Put(key, new byte[i], condition);
            server.propose(command.encode()).join();
        }
        snapshotEvery = 5;
        for (int restarts = 0; restarts < 2; restarts++) {
            start(1, null);
            awaitSnapshot(1, 1);
        }

        KvStore restored = new KvStore();
        start(1, restored).readBarrier().join();

        assertThat(restored.state().entries()).isPositive();
        assertThat(restored.state().sha256()).isEqualTo(original.state().sha256());
    }

    @Test
    void restoreKeepsTheLargestValueAndARaisedLimit() throws Exception {
        byte[] largest = new KvCommand.Put("k".repeat(512), new byte[1 << 20], new Condition.Always()).encode();
        start(1, new KvStore()).propose(largest).join();
        payloadBytes = 2 << 20;
        ZabNode raised = start(1, new KvStore());
        do {
            raised.propose(PUT).join();
        } while (raised.payloadBytesMax() < payloadBytes);
        Path backup = root.resolve("backup");
        raised.admin().backup(backup, WAIT).join();
        raised.close();

        Backups.restore(backup, root.resolve("node2"), raised.status().cluster(), 2, Backups.verify(backup), 0);
        peers = "2=b:1";
        payloadBytes = KvCommand.PAYLOAD_BYTES_MAX;
        KvStore store = new KvStore();
        start(2, store).readBarrier().join();

        assertThat(nodes.get(2).payloadBytesMax()).isEqualTo(2 << 20);
        assertThat(store.state().entries()).isEqualTo(2);
    }

    @Test
    void voterThatForgotItsStateMachineStops() {
        start(1, new Count()).propose(new byte[3]).join();

        assertThatThrownBy(() -> start(1, null).awaitReady(WAIT)).hasMessageContaining("started without one");
    }
}
