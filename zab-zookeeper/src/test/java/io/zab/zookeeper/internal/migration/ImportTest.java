package io.zab.zookeeper.internal.migration;

import static io.zab.zookeeper.internal.migration.TreeFiles.OPEN;
import static io.zab.zookeeper.internal.migration.TreeFiles.SOURCE_ZXID;
import static io.zab.zookeeper.internal.migration.TreeFiles.node;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.zab.Backups;
import io.zab.MountHost;
import io.zab.NodeHealth;
import io.zab.StartException;
import io.zab.ZabException;
import io.zab.ZabNode;
import io.zab.ZabNodeBuilder;
import io.zab.transport.InMemoryNetwork;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkServerBuilder;
import io.zab.zookeeper.ZkTreeWriter;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports files into running nodes, and checks the result through ZooKeeper's client. */
@Tag("integration")
class ImportTest {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final int DEADLINE_MILLIS = (int) DEADLINE.toMillis();
    private static final String ONE = "1=localhost:1";
    private static final String THREE = "1=localhost:1,2=localhost:2,3=localhost:3";
    /** Each of these nodes fills one block. */
    private static final int BULK_NODES = 10;

    private static final int BULK_BYTES = 70_000;

    @TempDir
    Path directory;

    private final List<ZabNode> nodes = new ArrayList<>();
    private InMemoryNetwork network = new InMemoryNetwork();
    private Path file;

    @BeforeEach
    void writeFile() throws IOException {
        List<ZkTreeWriter.Node> tree = new ArrayList<>(List.of(node("/", null)));
        for (int i = 0; i < BULK_NODES; i++) {
            tree.add(node("/bulk" + i, new byte[BULK_BYTES]));
        }
        file = TreeFiles.write(directory.resolve("tree.bin"), tree);
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(ZabNode::close);
        nodes.clear();
        network = new InMemoryNetwork();
    }

    @Test
    void clientsSeeEveryFieldOfTheImportedNodes() throws Exception {
        String digest = DigestAuthenticationProvider.generateDigest("ann:secret");
        List<ZkTreeWriter.Permission> guarded = List.of(
                new ZkTreeWriter.Permission(31, "digest", digest), new ZkTreeWriter.Permission(1, "ldap", "bob"));
        long now = System.currentTimeMillis();
        long day = TimeUnit.DAYS.toMillis(1);
        Path tree = TreeFiles.write(
                directory.resolve("fields.bin"),
                List.of(
                        node("/", "root".getBytes(UTF_8)),
                        new ZkTreeWriter.Node("/box", null, OPEN, true, 0, 1, 1, 1, 1, 1, 0, 0, 1),
                        node("/box/item", null),
                        node("/empty", new byte[0]),
                        new ZkTreeWriter.Node("/expired", null, OPEN, false, day, 1, 1, 1, now - 2 * day, 1, 0, 0, 0),
                        new ZkTreeWriter.Node("/fresh", null, OPEN, false, day, 1, 1, 1, now, 1, 0, 0, 0),
                        new ZkTreeWriter.Node("/queue", new byte[3], guarded, false, 0, 11, 12, 13, 14, 15, 16, 17, 40),
                        node("/queue/item-0000000039", null),
                        new ZkTreeWriter.Node("/unused-box", null, OPEN, true, 0, 1, 1, 1, 1, 1, 0, 0, 0)));

        try (ZooKeeper client = connect(startReady(tree))) {
            assertThat(client.getData("/", false, null)).asString(UTF_8).isEqualTo("root");
            assertThat(client.getData("/empty", false, null)).isEmpty();
            assertThat(client.getData("/box/item", false, null)).isNull();
            assertThat(client.getChildren("/zookeeper", false)).containsExactlyInAnyOrder("config", "quota");
            assertThatThrownBy(() -> client.getData("/queue", false, null))
                    .isInstanceOf(KeeperException.NoAuthException.class);

            client.addAuthInfo("digest", "ann:secret".getBytes(UTF_8));
            Stat stat = new Stat();
            assertThat(client.getACL("/queue", stat))
                    .containsExactly(new ACL(31, new Id("digest", digest)), new ACL(1, new Id("ldap", "bob")));
            assertThat(stat).isEqualTo(new Stat(11, 13, 12, 14, 16, 79, 17, 0, 3, 1, 15));
            assertThat(client.create("/queue/item-", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL))
                    .isEqualTo("/queue/item-0000000040");

            awaitDeleted(client, "/expired");
            client.delete("/box/item", 6);
            awaitDeleted(client, "/box");
            assertThat(client.getChildren("/", false))
                    .containsExactlyInAnyOrder("empty", "fresh", "queue", "unused-box", "zookeeper");
        }
    }

    @Test
    void importsTheStoredFileOfFormatOne() throws Exception {
        try (ZooKeeper client = connect(startReady(TreeFiles.stored()))) {
            assertThat(client.getChildren("/", false)).containsExactlyInAnyOrder("box", "ttl", "zookeeper");
            assertThat(client.exists("/box/größe-名", false))
                    .isEqualTo(new Stat(11, 13, 12, 14, 16, 36, 17, 0, 0, 0, 15));
        }
    }

    @Test
    void zxidsKeepRisingAboveTheSourceAfterARestartAndARestore() throws Exception {
        long first = assertZxidsAbove(SOURCE_ZXID, startReady(file));
        Path backup = directory.resolve("backup");
        nodes.get(0).admin().backup(backup, DEADLINE).get();
        stopNodes();

        assertThat(directory.resolve("node1/snapshots")).isNotEmptyDirectory();
        long second = assertZxidsAbove(first, startReady(null));
        stopNodes();

        Files.move(directory.resolve("node1"), directory.resolve("lost"));
        Backups.restore(backup, directory.resolve("node1"), "import", 1, Backups.verify(backup), 1000);
        assertZxidsAbove(second, startReady(file));
    }

    @Test
    void threeNodesImportTheSameFileAtOnce() throws Exception {
        List<ZkServer> servers = Stream.of(1, 2, 3)
                .map(id -> start(id, THREE, server(file).build()))
                .toList();

        long zxid = SOURCE_ZXID;
        for (ZkServer server : servers) {
            server.awaitReady(DEADLINE);
            zxid = assertZxidsAbove(zxid, server);
        }
    }

    @Test
    void nodeWithoutAQuorumAdmitsNoClientBeforeItsImport() throws Exception {
        ZkServer first = start(1, THREE, server(file).build());
        assertAdmitsNoClient(first);

        start(2, THREE, server(null).build());
        start(3, THREE, server(null).build());
        first.awaitReady(DEADLINE);
        assertZxidsAbove(SOURCE_ZXID, first);
    }

    @Test
    void interruptedImportAdmitsNoClientAndContinuesOnlyWithItsFile() throws Exception {
        ZkServer interrupted = server(file).build();
        byte[] intact = Files.readAllBytes(file);
        byte[] changed = intact.clone();
        changed[5 * BULK_BYTES + BULK_BYTES / 2] = 1;
        Files.write(file, changed);
        start(1, ONE, interrupted);
        assertThatThrownBy(() -> interrupted.awaitReady(DEADLINE)).hasMessageContaining("changed during the import");
        assertAdmitsNoClient(interrupted);
        stopNodes();

        ZkServer withoutFile = startReady(null);
        assertAdmitsNoClient(withoutFile);
        stopNodes();

        assertThatThrownBy(() -> startReady(TreeFiles.stored())).hasMessageContaining("a different file");
        stopNodes();

        Files.write(file, intact);
        assertZxidsAbove(SOURCE_ZXID, startReady(file));
    }

    @Test
    void restartWithTheSameFileImportsNothingEvenIfClientsEmptiedTheTree() throws Exception {
        try (ZooKeeper client = connect(startReady(file))) {
            for (int i = 0; i < BULK_NODES; i++) {
                client.delete("/bulk" + i, -1);
            }
        }
        stopNodes();

        try (ZooKeeper client = connect(startReady(file))) {
            assertThat(client.getChildren("/", false)).containsExactly("zookeeper");
        }
    }

    @Test
    void treeWithANodeOrAnotherImportIsRefusedAndUnchanged() throws Exception {
        ZkServer used = startReady(null);
        try (ZooKeeper client = connect(used)) {
            client.create("/mine", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        assertRefusedAsNotEmpty(used, file);

        try (ZooKeeper client = connect(startReady(null))) {
            client.delete("/mine", -1);
        }
        stopNodes();
        assertRefusedAsNotEmpty(
                startReady(file), TreeFiles.write(directory.resolve("other.bin"), List.of(node("/", null))));
    }

    @Test
    void importEndsTheSessionsThatSawTheEmptyTree() throws Exception {
        ZkServer early = start(1, THREE, server(null).build());
        start(2, THREE, server(null).build());
        start(3, THREE, server(null).build());
        early.awaitReady(DEADLINE);
        BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();
        try (ZooKeeper client = new ZooKeeper(address(early), DEADLINE_MILLIS, event -> states.add(event.getState()))) {
            assertThat(states.poll(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(KeeperState.SyncConnected);
            nodes.remove(2).close();

            start(3, THREE, server(file).build()).awaitReady(DEADLINE);

            KeeperState state;
            do {
                state = states.poll(DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
            } while (state != null && state != KeeperState.Expired);
            assertThat(client.getState().isAlive()).isFalse();
        }
        assertZxidsAbove(SOURCE_ZXID, early);
    }

    @Test
    void blockAboveThePayloadLimitFailsTheStart() {
        ZabNodeBuilder builder = builder(1, ONE, server(file).build()).payloadBytesMax(BULK_BYTES);

        assertThatThrownBy(builder::start)
                .isInstanceOf(StartException.class)
                .hasMessageContaining("a payloadBytesMax of at least");
    }

    @Test
    void importThatDiesOfAnErrorFailsAndStopsTheNode() throws Exception {
        Error error = new OutOfMemoryError("expected by the test");
        CompletableFuture<Object> reported = new CompletableFuture<>();
        MountHost host = (MountHost) Proxy.newProxyInstance(
                MountHost.class.getClassLoader(),
                new Class<?>[] {MountHost.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "payloadBytesMax" -> Integer.MAX_VALUE;
                    case "fail" -> reported.complete(arguments[0]);
                    default -> throw error;
                });
        Importer importer = new Importer(TreeFile.verify(file), host, () -> null, "import");

        importer.start(() -> {});

        assertThatThrownBy(() -> importer.await(DEADLINE)).isInstanceOf(ZabException.class);
        assertThat(reported).isCompletedWithValue(error);
    }

    private void assertRefusedAsNotEmpty(ZkServer running, Path tree) throws Exception {
        long zxid = running.status().zxid();
        stopNodes();
        ZkServer refusing = start(1, ONE, server(tree).build());

        assertThatThrownBy(() -> refusing.awaitReady(DEADLINE))
                .isInstanceOf(ZabException.class)
                .hasMessageContaining("the tree is not empty");
        assertAdmitsNoClient(refusing);
        NodeHealth health = nodes.get(0).health();
        assertThat(health.live().ok()).isTrue();
        assertThat(health.ready().ok()).isFalse();
        assertThat(health.ready().reason()).contains("the tree is not empty");
        assertThat(refusing.status().zxid()).isEqualTo(zxid);
        stopNodes();
    }

    /** Checks the bulk nodes, and that a new session and a write have higher zxids. Returns that of the write. */
    private static long assertZxidsAbove(long zxid, ZkServer server) throws Exception {
        try (ZooKeeper client = connect(server)) {
            for (int i = 0; i < BULK_NODES; i++) {
                assertThat(client.getData("/bulk" + i, false, null)).isEqualTo(new byte[BULK_BYTES]);
            }
            assertThat(client.getSessionId()).isGreaterThan(zxid);
            long written = client.setData("/", null, -1).getMzxid();
            assertThat(written).isGreaterThan(client.getSessionId());
            return written;
        }
    }

    private static void assertAdmitsNoClient(ZkServer server) throws IOException {
        try (Socket socket =
                new Socket("127.0.0.1", server.address().orElseThrow().getPort())) {
            socket.setSoTimeout(DEADLINE_MILLIS);
            ByteBuffer handshake = ByteBuffer.allocate(48).putInt(44).putInt(0).putLong(0);
            handshake.putInt(DEADLINE_MILLIS).putLong(0).putInt(16);
            socket.getOutputStream().write(handshake.array());

            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    private static void awaitDeleted(ZooKeeper client, String path) throws Exception {
        CountDownLatch deleted = new CountDownLatch(1);
        Watcher watcher = _ -> deleted.countDown();
        if (client.exists(path, watcher) != null) {
            assertThat(deleted.await(DEADLINE_MILLIS, TimeUnit.MILLISECONDS))
                    .as(path)
                    .isTrue();
        }
    }

    private static ZkServerBuilder server(@Nullable Path tree) {
        ZkServerBuilder builder = ZkServer.builder().bind("127.0.0.1", 0).reapInterval(Duration.ofMillis(100));
        return tree == null ? builder : builder.importTree(tree);
    }

    private ZabNodeBuilder builder(int id, String peers, ZkServer server) {
        return ZabNode.builder()
                .cluster("import")
                .id(id)
                .peers(peers)
                .dataDir(directory.resolve("node" + id))
                .transport(network.transport())
                .snapshotEvery(3, 1 << 20)
                .mount(server.mount());
    }

    private ZkServer start(int id, String peers, ZkServer server) {
        nodes.add(builder(id, peers, server).start());
        return server;
    }

    /** Starts a single node, and waits until it has applied its whole log. */
    private ZkServer startReady(@Nullable Path tree) throws Exception {
        ZkServer server = start(1, ONE, server(tree).build());
        server.awaitReady(DEADLINE);
        return server;
    }

    private static String address(ZkServer server) {
        return "127.0.0.1:" + server.address().orElseThrow().getPort();
    }

    private static ZooKeeper connect(ZkServer server) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper(address(server), DEADLINE_MILLIS, _ -> connected.countDown());
        assertThat(connected.await(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        return client;
    }
}
