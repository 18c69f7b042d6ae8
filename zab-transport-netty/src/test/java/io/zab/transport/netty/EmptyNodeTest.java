package io.zab.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Backups;
import io.zab.Codec;
import io.zab.Mount;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Snapshot;
import io.zab.Storage;
import io.zab.Timeouts;
import io.zab.Transaction;
import io.zab.TypedStateMachine;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.Zxid;
import java.io.DataInputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests whom a node without data accepts over TCP. All clusters here have the default name. */
@Timeout(180)
@Tag("integration")
class EmptyNodeTest {
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    @RegisterExtension
    final TlsPeers peers = new TlsPeers();

    private final NettyTransport transport = DynamicPeers.plaintext().build();
    private final List<ZabNode> nodes = new ArrayList<>();

    private static final class Stateless implements TypedStateMachine<Long, Long> {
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

    @AfterEach
    void closeAll() {
        nodes.forEach(ZabNode::close);
        transport.close();
    }

    private PeerAddress at(int id, int place) {
        return DynamicPeers.at(id, peers.address(place));
    }

    private ZabNodeBuilder node(int id, Storage storage, PeerAddress... listed) {
        return ZabNode.builder()
                .id(id)
                .peers(List.of(listed))
                .dynamicMembership()
                .bootstrapWait(Duration.ZERO)
                .storage(storage)
                .timeouts(new Timeouts(Duration.ofMillis(100), Duration.ofSeconds(10), Duration.ofSeconds(10)))
                .transport(transport)
                .mount(Mount.of(1, "stateless", 1, Codec.longs(), new Stateless()));
    }

    private ZabNode start(ZabNodeBuilder builder) {
        ZabNode node = builder.start();
        nodes.add(node);
        return node;
    }

    /** Starts a cluster of one voter, which then lists further peers. */
    private ZabNode found(PeerAddress own, PeerAddress other) throws Exception {
        Storage storage = Storage.inMemory();
        try (ZabNode first = node(own.peer().value(), storage, own).start()) {
            first.awaitReady(DEADLINE);
        }
        ZabNode node = start(node(own.peer().value(), storage, own, other));
        node.awaitReady(DEADLINE);
        return node;
    }

    private static void awaitReason(ZabNode node, String text) {
        long until = System.nanoTime() + DEADLINE.toNanos();
        while (!String.valueOf(node.status().notReadyReason()).contains(text)) {
            assertThat(System.nanoTime() - until)
                    .as("%s in %s", text, node.status())
                    .isNegative();
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Test
    void emptyNodeRefusesANeighbourWithTheSameIdsAndJoinsItsListedPeer() throws Exception {
        ZabNode neighbour = found(at(1, 3), at(2, 2));
        ZabNode empty = start(node(2, Storage.inMemory(), at(1, 1), at(2, 2)));

        awaitReason(
                empty,
                "existing cluster with the same name and the id "
                        + neighbour.admin().clusterId());
        peers.awaitLogged("has not found this process at");
        neighbour.close();
        ZabNode own = found(at(1, 1), at(2, 2));

        empty.awaitReady(DEADLINE);
        assertThat(empty.admin().clusterId()).isEqualTo(own.admin().clusterId());
    }

    @Test
    void emptyNodeDoesNotBootstrapWithAnEmptyNeighbour() throws Exception {
        ZabNode empty = start(node(2, Storage.inMemory(), at(1, 1), at(2, 2)));
        ZabNode neighbour = start(node(1, Storage.inMemory(), at(1, 3), at(2, 2)));
        awaitReason(neighbour, "has not found this process at");

        ZabNode own = start(node(1, Storage.inMemory(), at(1, 1), at(2, 2)));

        empty.awaitReady(DEADLINE);
        own.awaitReady(DEADLINE);
        assertThat(neighbour.admin().clusterId()).isNull();
    }

    @Test
    void foundersWhoseListsSpellTheAddressesDifferentlyBootstrap() throws Exception {
        PeerAddress byName1 = new PeerAddress(PeerId.of(1), "localhost", at(1, 1).port());
        PeerAddress byName2 = new PeerAddress(PeerId.of(2), "localhost", at(2, 2).port());

        ZabNode first = start(node(1, Storage.inMemory(), at(1, 1), byName2));
        ZabNode second = start(node(2, Storage.inMemory(), byName1, at(2, 2)));

        first.awaitReady(DEADLINE);
        second.awaitReady(DEADLINE);
        assertThat(first.admin().clusterId())
                .isNotNull()
                .isEqualTo(second.admin().clusterId());
    }

    @Test
    void emptiedFounderWaitsWhileAnUnlistedMemberConnectsAndJoinsOnceItIsPinned() throws Exception {
        ZabNode member = found(at(2, 2), at(1, 1));
        ZabNode founder = start(node(1, Storage.inMemory(), at(1, 1)).bootstrapWait(Duration.ofHours(1)));
        awaitReason(founder, "creates no new cluster");
        founder.close();

        ZabNode pinned = start(
                node(1, Storage.inMemory(), at(1, 1)).clusterId(member.admin().clusterId()));

        pinned.awaitReady(DEADLINE);
        assertThat(pinned.status().leader()).isEqualTo(PeerId.of(2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void nodeRestoredUnderANewNameServesOnlyOnceItsListedPeerHasStopped(boolean certificates, @TempDir Path root)
            throws Exception {
        TestAuthority authority = new TestAuthority("ca");
        BiFunction<String, Integer, NettyTransport> network = (cluster, id) -> {
            TestKey key = authority
                    .request("CN=node")
                    .uris("zab://" + cluster + "/" + id)
                    .issue();
            SSLContext context = key.context(authority);
            return (certificates ? TlsPeers.builder(Tls.context(() -> context)) : DynamicPeers.plaintext()).build();
        };
        try (NettyTransport ofOld = network.apply("default", 1);
                NettyTransport ofNew = network.apply("renamed", 2)) {
            ZabNode old = start(node(1, Storage.inMemory(), at(1, 1)).transport(ofOld));
            old.awaitReady(DEADLINE);
            Zxid zxid = old.admin().backup(root.resolve("backup"), DEADLINE).get();
            Backups.restore(root.resolve("backup"), root.resolve("2"), "renamed", 2, zxid, 0);

            try (ZabNode restored = node(2, Storage.directory(root.resolve("2")), at(1, 1), at(2, 2))
                    .cluster("renamed")
                    .transport(ofNew)
                    .start()) {
                awaitReason(restored, "the listed nodes [1] belong to another cluster");
                assertThat(peers.logged("cluster(\"")).isEmpty();

                old.close();
                restored.awaitReady(DEADLINE);
            }
        }
    }

    @Test
    @Tag("long")
    void restoredNodeLearnsFromARefusalThatAnotherClusterServes(@TempDir Path root) throws Exception {
        ZabNode serving = found(at(1, 1), at(3, 3));
        Zxid zxid = serving.admin().backup(root.resolve("backup"), DEADLINE).get();
        Backups.restore(root.resolve("backup"), root.resolve("2"), "default", 2, zxid, 0);

        ZabNode restored = start(node(2, Storage.directory(root.resolve("2")), at(1, 1), at(2, 2))
                .bootstrapWait(Duration.ofHours(1)));

        awaitReason(restored, "peer 1 runs another cluster");
        assertThat(serving.status().ready()).isTrue();
    }
}
