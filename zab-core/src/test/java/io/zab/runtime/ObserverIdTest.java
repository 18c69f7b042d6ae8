package io.zab.runtime;

import static io.zab.runtime.Journal.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.DataDirectoryException;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.StartException;
import io.zab.Storage;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Observers that choose their own ids, next to one voter. */
@Timeout(120)
@Tag("integration")
class ObserverIdTest {
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final int TAKEN = 40_000;

    private final RuntimeCluster cluster = new RuntimeCluster("observed", 1);
    private final List<ZabNode> others = new ArrayList<>();

    @BeforeEach
    void startVoter() {
        cluster.start(1, ZabNodeBuilder::dynamicMembership);
        cluster.leader();
    }

    @AfterEach
    void closeAll() {
        others.forEach(ZabNode::close);
        cluster.close();
    }

    private ZabNodeBuilder node(Storage storage) {
        return ZabNode.builder()
                .cluster("observed")
                .peers("1=memory-1:1")
                .storage(storage)
                .transport(cluster.network.transport())
                .stateMachine(new Journal());
    }

    private ZabNode start(ZabNodeBuilder builder) {
        ZabNode node = builder.start();
        others.add(node);
        return node;
    }

    private static void write(ZabNode node, String line) {
        node.propose(bytes(line), WAIT).join();
    }

    /** Returns the directory of a stopped observer with the id {@link #TAKEN}. */
    private Storage usedDirectory(Storage storage) {
        try (ZabNode earlier = node(storage).observer().id(TAKEN).start()) {
            write(earlier, "earlier");
        }
        return storage;
    }

    @Test
    void observersWithEqualSettingsGetDifferentIds() {
        for (int i = 0; i < 3; i++) {
            write(start(node(Storage.inMemory()).observer()), "line");
        }

        List<PeerId> ids = others.stream().map(node -> node.status().id()).toList();
        assertThat(ids).doesNotHaveDuplicates().allMatch(id -> id.value() >= 32_768);
        cluster.await(
                "three observers",
                () -> cluster.node(1).admin().members().observers().containsAll(ids));
    }

    @Test
    void observerKeepsItsIdAcrossRestarts(@TempDir Path parent) {
        Storage storage = Storage.directory(parent.resolve("new"));
        ZabNode first = start(node(storage).observer());
        write(first, "first");
        first.close();

        assertThat(start(node(storage).observer()).status().id())
                .isEqualTo(first.status().id());
    }

    @Test
    void startChoosesAnotherIdIfItsOwnIsAliveAndKeepsTheData(@TempDir Path directory) {
        Storage storage = usedDirectory(Storage.directory(directory));
        ZabNode holder = start(node(Storage.inMemory()).observer().id(TAKEN));
        write(holder, "holder");

        ZabNode returning = start(node(storage).observer());
        write(returning, "returning");
        write(holder, "holder again");

        assertThat(returning.status().id().value()).isNotEqualTo(TAKEN);
        assertThat(returning.status().quarantine()).isNull();
        cluster.awaitLines(4, 1);
        assertThat(cluster.journal(1).texts()).containsExactly("earlier", "holder", "returning", "holder again");
        returning.close();
        assertThat(start(node(storage).observer()).status().id())
                .isEqualTo(returning.status().id());
    }

    @Test
    void observerThatIsRefusedAfterItsStartStopsAndChoosesAgainNextTime() {
        Storage storage = usedDirectory(Storage.inMemory());
        cluster.close(1);
        ZabNode holder = start(node(Storage.inMemory()).observer().id(TAKEN));
        ZabNode late = start(node(storage).observer());

        cluster.start(1, ZabNodeBuilder::dynamicMembership);

        cluster.await("the stop", () -> late.status().role() == Role.STOPPED);
        assertThat(late.status().roleChanges()).anyMatch(change -> change.reason() == Reason.SUPERSEDED);
        assertThat(late.status().failure()).hasMessageContaining("Start it again, and it chooses another");
        late.close();
        // The next start cannot ask the voter either.
        cluster.close(1);
        ZabNode next = start(node(storage).observer());
        assertThat(next.status().id().value()).isNotEqualTo(TAKEN);
        cluster.start(1, ZabNodeBuilder::dynamicMembership);
        write(next, "next start");
        write(holder, "holder");
    }

    @Test
    void observerWithAConfiguredIdWaitsUntilTheIdIsFree() {
        ZabNode holder = start(node(Storage.inMemory()).observer().id(TAKEN));
        write(holder, "holder");
        ZabNode second = start(node(Storage.inMemory()).observer().id(TAKEN));
        cluster.await(
                "the refusal",
                () -> String.valueOf(second.status().notReadyReason()).contains("a second process"));

        holder.close();

        write(second, "second");
        assertThat(second.status().id().value()).isEqualTo(TAKEN);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, TAKEN})
    void directoryOfAVoterIsRefusedAndKept(int id) {
        Storage storage = Storage.inMemory();
        Supplier<ZabNodeBuilder> voter =
                () -> node(storage).dynamicMembership().id(id).peers("1=memory-1:1," + id + "=memory-2:1");
        ZabNode added = start(voter.get());
        cluster.node(1)
                .admin()
                .change(VoterChange.create().add(id).settingsUpdated(), WAIT)
                .join();
        added.readBarrier(WAIT).join();
        added.close();

        assertThatThrownBy(node(storage).observer()::start)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("belongs to peer " + id + ", but this node is an observer");
        write(start(voter.get()), "needs both voters");
    }

    @Test
    void transportWithoutLevelTwoIsRefusedAndTheDirectoryIsReleased() {
        Storage storage = Storage.inMemory();
        Transport old = new Transport() {
            @Override
            public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> peers, LinkListener listener) {
                throw new AssertionError("opened at level 1");
            }

            @Override
            public void close() {}
        };

        assertThatThrownBy(node(storage).observer().transport(old)::start)
                .isInstanceOf(StartException.class)
                .hasMessageContaining("supports only fixed voters");
        write(start(node(storage).observer()), "line");
    }
}
