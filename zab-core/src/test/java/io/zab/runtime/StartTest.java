package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DataDirectoryException;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.StartException;
import io.zab.StateMachine;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.InMemoryNetwork;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class StartTest {
    private final InMemoryNetwork network = new InMemoryNetwork();

    private ZabNodeBuilder alone(String cluster) {
        return ZabNode.builder()
                .cluster(cluster)
                .id(1)
                .peers("1=a:1")
                .transport(network.transport(1))
                .stateMachine(new Journal());
    }

    @Test
    void directoryIsLockedUntilClose(@TempDir Path directory) throws Exception {
        try (ZabNode first = alone("c").dataDir(directory).start()) {
            first.propose(bytes("x")).get(20, TimeUnit.SECONDS);

            assertThatThrownBy(() -> alone("c").dataDir(directory).start())
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContaining(directory.toString());
        }
        Journal journal = new Journal();
        try (ZabNode again = alone("c").dataDir(directory).stateMachine(journal).start()) {
            again.propose(bytes("y")).get(20, TimeUnit.SECONDS);
            assertThat(journal.texts()).containsExactly("x", "y");
        }
    }

    /** The log would be applied to it a second time. */
    @Test
    void rejectsReusedStateMachine() {
        ZabNodeBuilder builder = alone("c").storage(Storage.inMemory());
        builder.start().close();

        assertThatThrownBy(builder::start)
                .isInstanceOf(StartException.class)
                .hasMessageContaining("give each node a new one");
        builder.stateMachine(new Journal()).start().close();
    }

    @Test
    void rejectsUsedStateMachineInAnotherBuilder() throws Exception {
        Journal journal = new Journal();
        Storage storage = Storage.inMemory();
        try (ZabNode first = alone("c").storage(storage).stateMachine(journal).start()) {
            first.propose(bytes("x")).get(20, TimeUnit.SECONDS);
        }

        assertThatThrownBy(alone("c").storage(storage).stateMachine(journal)::start)
                .isInstanceOf(StartException.class)
                .hasMessageContaining("has applied commands");
    }

    private record Stateless() implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.writeByte(1);
        }

        @Override
        public void restore(DataInputStream in) throws IOException {
            in.readByte();
        }
    }

    private record Forwarding(Runnable listener) implements StateMachine {
        @Override
        public byte[] apply(Transaction transaction) {
            listener.run();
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
    void instanceWithoutFieldsMayBeSharedAndReused() throws Exception {
        assertSharedAndReused(new Stateless());
    }

    @Test
    void instanceWithAnEmptySnapshotMayBeReused() throws Exception {
        StateMachine machine = new Forwarding(() -> {});
        for (int round = 0; round < 2; round++) {
            try (ZabNode node = startInMemory("a", machine)) {
                assertThat(node.propose(bytes("x")).get().result()).isEmpty();
            }
        }
    }

    /** A state that is still empty may write an empty snapshot too. */
    @Test
    void instanceWithAnEmptySnapshotMayNotBeShared() {
        StateMachine machine = new Forwarding(() -> {});
        try (var _ = startInMemory("a", machine)) {
            assertThatThrownBy(() -> startInMemory("b", machine).close()).hasMessageContaining("is in use");
        }
    }

    private ZabNode startInMemory(String cluster, StateMachine machine) {
        return alone(cluster)
                .transport(new InMemoryNetwork().transport(1))
                .storage(Storage.inMemory())
                .stateMachine(machine)
                .start();
    }

    private void assertSharedAndReused(StateMachine machine) throws Exception {
        for (int round = 0; round < 2; round++) {
            try (ZabNode first = startInMemory("a", machine);
                    ZabNode second = startInMemory("b", machine)) {
                assertThat(first.propose(bytes("x")).get().result()).isEmpty();
                assertThat(second.propose(bytes("x")).get().result()).isEmpty();
            }
        }
    }

    @Test
    void interruptDuringStartIsNotReportedAsDiskError(@TempDir Path directory) {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> alone("c").dataDir(directory).start())
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("was interrupted");
        assertThat(Thread.interrupted()).isTrue();
        alone("c").dataDir(directory).start().close();
    }

    @Test
    void rejectsDirectoryOfAnotherClusterOrPeer(@TempDir Path directory) {
        alone("first").dataDir(directory).start().close();

        assertThatThrownBy(() -> alone("second").dataDir(directory).start())
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("first")
                .hasMessageContaining("second");
        assertThatThrownBy(() ->
                        alone("first").id(2).peers("2=a:1").dataDir(directory).start())
                .isInstanceOf(DataDirectoryException.class);
    }

    @Test
    void reportsDirectoryThatCannotBeCreated(@TempDir Path directory) throws Exception {
        Path file = Files.createFile(directory.resolve("file"));

        assertThatThrownBy(() -> alone("c").dataDir(file.resolve("below")).start())
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    void transportFailureUndoesStart() throws Exception {
        Storage storage = Storage.inMemory();
        Transport busy = new Transport() {
            @Override
            public Endpoint open(
                    Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener) {
                throw new StartException("port 1 is in use");
            }

            @Override
            public void close() {}
        };

        assertThatThrownBy(() -> alone("busy").storage(storage).transport(busy).start())
                .isInstanceOf(StartException.class)
                .hasMessage("port 1 is in use");

        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("zab-busy-"));
        try (ZabNode node = alone("busy").storage(storage).start()) {
            node.propose(bytes("x")).get(20, TimeUnit.SECONDS);
        }
    }

    @Test
    void twoClustersWithDifferentSettingsRunInOneProcess() throws Exception {
        try (RuntimeCluster first = RuntimeCluster.ready("first");
                RuntimeCluster second = new RuntimeCluster("second", 3)) {
            second.ids()
                    .forEach(id ->
                            second.start(id, b -> b.timeouts(Timeouts.fast()).payloadBytesMax(10)));
            second.awaitAllReady();

            first.node(1).propose(new byte[11]).get(20, TimeUnit.SECONDS);
            second.node(1).propose(new byte[10]).get(20, TimeUnit.SECONDS);
            assertThat(second.node(1).propose(new byte[11])).isCompletedExceptionally();

            first.awaitLines(1, 1, 2, 3);
            second.awaitLines(1, 1, 2, 3);
        }
    }

    @Test
    void lowerPayloadLimitThanTheClustersLimitsOnlyThatProcess() throws Exception {
        Storage storage = Storage.inMemory();
        try (ZabNode node =
                alone("limit").storage(storage).payloadBytesMax(2000).start()) {
            node.awaitReady(Duration.ofSeconds(20));
        }

        try (ZabNode node =
                alone("limit").storage(storage).payloadBytesMax(1000).start()) {
            node.awaitReady(Duration.ofSeconds(20));
            assertThat(node.propose(new byte[1001])).isCompletedExceptionally();
        }
        try (ZabNode node = alone("limit").storage(storage).start()) {
            node.propose(new byte[2000]).get(20, TimeUnit.SECONDS);
            assertThat(node.payloadBytesMax()).isEqualTo(2000);
        }
    }

    @Test
    void singleNodeClusterServes() throws Exception {
        try (ZabNode node = alone("one").storage(Storage.inMemory()).start()) {
            node.awaitReady(Duration.ofSeconds(20));
            node.propose(bytes("x")).get(20, TimeUnit.SECONDS);
        }
    }
}
