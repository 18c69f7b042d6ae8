package io.zab.runtime.log;

import static io.zab.runtime.Journal.bytes;
import static io.zab.runtime.OutcomesTest.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.PeerId;
import io.zab.Role;
import io.zab.StorageLowException;
import io.zab.Waits;
import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.protocol.PeerMembers;
import io.zab.protocol.PeerStatus;
import io.zab.runtime.FakeStore;
import io.zab.runtime.NodeConfigs;
import io.zab.runtime.NodeStarter;
import io.zab.runtime.PeerStatuses;
import io.zab.runtime.Takes;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.request.PendingTransfer;
import io.zab.runtime.status.Scopes;
import io.zab.runtime.status.StatusBoard;
import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.RuntimeMark;
import io.zab.storage.Disk;
import io.zab.storage.disk.InMemoryDisk;
import io.zab.transport.InMemoryNetwork;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node detects low disk space before a write fails. */
@Timeout(60)
@Tag("integration")
class DiskSpaceTest {
    private static final long RESERVE = 1_000;

    private final InMemoryNetwork network = new InMemoryNetwork();
    private final List<AtomicLong> usable = new ArrayList<>();
    private final List<ZabNode> nodes = new ArrayList<>();

    private void start(int size) throws Exception {
        for (int id = 1; id <= size; id++) {
            AtomicLong left = new AtomicLong(Long.MAX_VALUE);
            usable.add(left);
            nodes.add(NodeStarter.start(
                    NodeConfigs.of(id, size, network, disk(left), 1 << 20, RESERVE), UnaryOperator.identity()));
        }
        for (ZabNode node : nodes) {
            node.awaitReady(Duration.ofSeconds(20));
        }
    }

    private static Disk disk(AtomicLong usable) {
        InMemoryDisk real = new InMemoryDisk();
        return (Disk) Proxy.newProxyInstance(
                DiskSpaceTest.class.getClassLoader(), new Class<?>[] {Disk.class}, (_, method, args) -> {
                    try {
                        return method.getName().equals("usableBytes") ? usable.get() : method.invoke(real, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @AfterEach
    void close() {
        nodes.forEach(ZabNode::close);
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Waits.until(Duration.ofSeconds(20), () -> what, condition::call);
    }

    private static boolean acceptsProposal(ZabNode node) throws Exception {
        try {
            node.propose(bytes("x")).get(20, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(StorageLowException.class);
            return false;
        }
    }

    @Test
    void sparesAreGivenUpBeforeTheReserveIsReachedOrWhenASnapshotDoesNotFit() {
        long reserve = 100 << 20;
        FakeStore store = new FakeStore();
        StatusBoard board = new StatusBoard("test", PeerId.of(1), new Permits(1, 1), null, PeerStatuses.looking());
        DiskSpace space =
                new DiskSpace(store, reserve, Scopes.of(new Mailbox<>(), board, new NodeLog("test", PeerId.of(1))));

        space.update(2 * reserve - 1);
        assertThat(space.allowsSpares()).isFalse();
        assertThat(space.latest().low()).isFalse();
        space.update(2 * reserve);
        assertThat(space.allowsSpares()).isTrue();

        store.usableBytes = 1;
        assertThatThrownBy(() -> space.require(2)).hasMessageContaining("reserved for the log");
        assertThat(space.allowsSpares()).isFalse();
        assertThat(space.allowsSpares()).isTrue();
    }

    @Test
    void lowDiskRejectsProposalsButServesReadsUntilSpaceIsFreed() throws Exception {
        start(1);
        ZabNode node = nodes.get(0);
        assertThat(acceptsProposal(node)).isTrue();

        usable.get(0).set(RESERVE - 1);
        await("refused", () -> !acceptsProposal(node));

        assertThat(failure(node.propose(bytes("x"))))
                .hasMessageContaining("only 999 bytes free, below the reserve of 1000 bytes")
                .hasMessageEndingWith("once it has 1125 bytes free");
        assertThat(node.read(() -> "read").get(20, TimeUnit.SECONDS)).isEqualTo("read");
        assertThat(node.status().ready()).isTrue();
        assertThat(node.status().diskUsableBytes()).isEqualTo(RESERVE - 1);
        assertThat(node.status().diskLow()).isTrue();

        usable.get(0).set(2 * RESERVE);
        await("taken", () -> acceptsProposal(node));
        assertThat(node.status().diskUsableBytes()).isEqualTo(2 * RESERVE);
        assertThat(node.status().diskLow()).isFalse();
    }

    @Test
    void lowDiskLeaderTransfersLeadershipAndKeepsReplicating() throws Exception {
        start(3);
        int low = 0;
        while (nodes.get(low).status().role() != Role.LEADING) {
            low = (low + 1) % 3;
        }
        ZabNode full = nodes.get(low);
        ZabNode other = nodes.get((low + 1) % 3);

        usable.get(low).set(0);

        await(
                "another leads",
                () -> full.status().role() == Role.FOLLOWING && full.status().ready());
        assertThat(acceptsProposal(full)).isFalse();
        CompletableFuture<?> written = other.propose(bytes("written"));
        Zxid zxid = other.propose(bytes("last")).get(20, TimeUnit.SECONDS).zxid();
        written.get(20, TimeUnit.SECONDS);
        await(
                "the low-disk node stored it too",
                () -> !full.status().durableZxid().isBefore(zxid));
    }

    // ---- DiskSpace in isolation

    private final Mailbox<Input> protocol = new Mailbox<>();

    private DiskSpace alone(Role role) {
        return alone(role, PeerMembers.UNKNOWN);
    }

    private DiskSpace alone(Role role, PeerMembers members) {
        PeerId self = PeerId.of(1);
        Zxid none = Zxid.NONE;
        PeerStatus status = new PeerStatus(
                role, self, 1, true, 1, none, none, none, none, true, true, true, null, 0, 0, List.of(), "", members);
        StatusBoard board = new StatusBoard("low", self, new Permits(1, 1), null, status);
        return new DiskSpace(new FakeStore(), RESERVE, Scopes.of(protocol, board, new NodeLog("low", self)));
    }

    /** The other nodes may be just as full, and leadership must not circulate endlessly. */
    @Test
    @Takes({RuntimeMark.DISK_LOW, RuntimeMark.DISK_NO_LONGER_LOW, RuntimeMark.TRANSFER_FOR_LOW_DISK})
    void leaderRequestsTransferOncePerLowDiskPeriod() {
        DiskSpace space = alone(Role.LEADING);
        for (int look = 0; look < 5; look++) {
            space.update(RESERVE - 1);
        }
        assertThat(protocol.poll()).singleElement().isInstanceOf(PendingTransfer.class);
        space.update(2 * RESERVE);
        assertThat(protocol.poll()).isEmpty();
        space.update(0);
        assertThat(protocol.poll()).hasSize(1);
    }

    @Test
    void observerWithLostFilesRejectsNothing() {
        var voters = new TreeSet<>(List.of(PeerId.of(2)));
        var observers = new TreeSet<>(List.of(PeerId.of(1)));
        DiskSpace space = alone(Role.FOLLOWING, new PeerMembers(voters, new TreeSet<>(), observers, 0));
        space.onFilesChecked("the data directory was deleted");
        assertThat(space.latest().loss()).isNull();
    }

    @Test
    void lowDiskFollowerRequestsNoTransfer() {
        DiskSpace space = alone(Role.FOLLOWING);
        space.update(0);
        assertThat(space.latest().low()).isTrue();
        assertThat(protocol.poll()).isEmpty();
    }

    @Test
    void lowDiskStateHasHysteresis() {
        DiskSpace space = alone(Role.FOLLOWING);
        space.update(RESERVE);
        assertThat(space.latest().low()).isFalse();
        space.update(RESERVE - 1);
        space.update(RESERVE);
        assertThat(space.latest().low()).isTrue();
        space.update(RESERVE + RESERVE / 8);
        assertThat(space.latest().low()).isFalse();
    }
}
