package io.zab.server.zookeeper.export;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.recipes.Coordination;
import io.zab.server.ChildJvm;
import io.zab.server.cli.CommandRun;
import io.zab.server.kv.KvStore;
import io.zab.server.program.ExitStatus;
import io.zab.testkit.transport.FreePorts;
import io.zab.transport.InMemoryNetwork;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkTestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.EphemeralType;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts real ZooKeeper on the export of a node that also has other state machines. */
@Tag("long")
class ExportBackTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final long TTL_MILLIS = Duration.ofDays(9).toMillis();

    @TempDir
    static Path source;

    private static Path backup;
    private static Map<String, String> expected;
    /** A zxid that a client saw after the backup and a later election. */
    private static long seen;

    @TempDir
    Path directory;

    private interface Use {
        void accept(ZabNode node, ZooKeeper client) throws Exception;
    }

    private static void withNode(Use use) throws Exception {
        ZkServer server = ZkServer.builder()
                .bind("127.0.0.1", 0)
                .reapInterval(Duration.ofDays(1))
                .build();
        try (ZabNode node = ZabNode.builder()
                .cluster("source")
                .id(1)
                .peers("1=localhost:1")
                .storage(Storage.directory(source.resolve("zab")))
                .transport(new InMemoryNetwork().transport())
                .snapshotEvery(100, 1L << 28)
                .stateMachine(new KvStore())
                .mount(Coordination.create().mount())
                .mount(server.mount())
                .start()) {
            server.awaitReady(WAIT);
            ZooKeeper client = SourceServer.connect(
                    "127.0.0.1:" + server.address().orElseThrow().getPort());
            try {
                use.accept(node, client);
            } finally {
                client.getTestable().injectSessionExpiration();
            }
        }
    }

    @BeforeAll
    static void writeSource() throws Exception {
        backup = source.resolve("backup");
        withNode((node, client) -> {
            for (String path : List.of("/queue", "/a-b", "/a", "/a/b", "/größe", "/zookeeper/own")) {
                client.create(path, new byte[0], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            client.setData("/", new byte[1_048_000], -1);
            client.create("/queue/", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            client.create("/queue/", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            client.create("/container", null, OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
            client.create("/ttl", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, TTL_MILLIS);
            MigrationTest.writeAtRandom(client, new Random(13));
            expected = MigrationTest.describe(client, "/");
            node.admin().backup(backup, WAIT).join();
        });
        withNode((_, client) -> seen = client.getSessionId());
    }

    private static CommandRun export(int status, Path from, Path out) throws Exception {
        return CommandRun.expect(status, "zookeeper", "export-back", "--from", from, "--out", out, "--extended-types");
    }

    private static void assertContinues(ZooKeeper client) throws Exception {
        Stat created = new Stat();
        assertThat(client.create("/queue/", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL, created))
                .isEqualTo("/queue/0000000002");
        assertThat(created.getCzxid()).isGreaterThan(seen);
    }

    @Test
    void zooKeeperServesTheTreeOfADirectoryAndItCanBeImportedAgain() throws Exception {
        Path data = directory.resolve("data");
        export(ExitStatus.DONE, source, data);

        Map<String, String> changed;
        try (SourceServer real = new SourceServer(data, data)) {
            assertThat(MigrationTest.describe(real.client, "/")).isEqualTo(expected);
            DataTree tree = real.server.getZKDatabase().getDataTree();
            assertThat(tree.getContainers()).contains("/container");
            assertThat(tree.getTtls()).contains("/ttl");
            assertThat(EphemeralType.TTL.getValue(tree.getNode("/ttl").stat.getEphemeralOwner()))
                    .isEqualTo(TTL_MILLIS);
            assertThat(tree.getEphemeralsCount()).isZero();
            assertContinues(real.client);
            changed = MigrationTest.describe(real.client, "/");
        }

        Path file = directory.resolve("tree.bin");
        CommandRun.expect(ExitStatus.DONE, "zookeeper", "export", "--from", data, "--out", file);
        try (ZkTestServer zab =
                        new ZkTestServer(builder -> builder.importTree(file).reapInterval(Duration.ofDays(1)));
                ZooKeeper client = SourceServer.connect(zab.getConnectString())) {
            assertThat(MigrationTest.describe(client, "/")).isEqualTo(changed);
        }
    }

    @Test
    void printsTheStepsForZabsFolderAndZooCfgAndExplainsTheHigherZxid() throws Exception {
        assertThat(export(ExitStatus.DONE, backup, directory.resolve("data")).out())
                .contains(
                        "Move the folder zab",
                        "quotes",
                        "initLimit and syncLimit",
                        "If it is lower",
                        "refuses clients");
    }

    @Test
    void printsTheFlagForALargeNodeAndTheStepsThatHideTheOldTree() throws Exception {
        assertThat(export(ExitStatus.DONE, backup, directory.resolve("data")).out())
                .contains("-Djute.maxbuffer=2097152", "SERVER_JVMFLAGS", "Move version-2 out of");
    }

    /** The third server starts empty, and gets the tree from the leader. */
    @Test
    void ensembleServesTheTreeOfABackupAboveZxidsThatTheBackupLacks() throws Exception {
        List<Integer> ports = FreePorts.ports(9);
        List<ChildJvm> servers = new ArrayList<>();
        try {
            for (int id = 0; id < 3; id++) {
                Path data = Files.createDirectory(directory.resolve("server-" + id));
                if (id < 2) {
                    export(ExitStatus.DONE, backup, data);
                }
                servers.add(startZooKeeper(id, data, ports));
            }
            for (int id = 0; id < 3; id++) {
                try (ZooKeeper client = SourceServer.connect("127.0.0.1:" + ports.get(id))) {
                    assertThat(MigrationTest.describe(client, "/")).isEqualTo(expected);
                    if (id == 2) {
                        assertContinues(client);
                    }
                }
            }
        } finally {
            servers.forEach(
                    server -> server.process().destroyForcibly().onExit().join());
        }
    }

    private static ChildJvm startZooKeeper(int id, Path data, List<Integer> ports) throws Exception {
        Files.writeString(data.resolve("myid"), "" + id);
        List<String> lines = new ArrayList<>(List.of(
                "dataDir=" + data.toString().replace('\\', '/'),
                "initLimit=10",
                "syncLimit=5",
                "admin.enableServer=false",
                "extendedTypesEnabled=true",
                "preAllocSize=64"));
        for (int each = 0; each < 3; each++) {
            lines.add("server." + each + "=127.0.0.1:" + ports.get(3 + each) + ":" + ports.get(6 + each) + ";127.0.0.1:"
                    + ports.get(each));
        }
        Path zooCfg = Files.write(data.resolve("zoo.cfg"), lines);
        return new ChildJvm(
                System.getProperty("java.class.path"),
                QuorumPeerMain.class.getName(),
                List.of(zooCfg.toString()),
                data.resolve("output"),
                false);
    }

    @Test
    void refusesAnUnsafeSourceOrTargetAndWritesNothing() throws Exception {
        Path out = directory.resolve("out");
        byte[] bytes = Files.readAllBytes(backup);
        bytes[bytes.length / 2]++;
        Path corrupt = Files.write(directory.resolve("corrupt"), bytes);

        assertThat(export(ExitStatus.FAILED, backup, directory).err()).contains("is not an empty directory");
        assertThat(export(ExitStatus.FAILED, source, source.resolve("zab/a/b")).err())
                .contains("is inside");
        assertThat(export(ExitStatus.FAILED, corrupt, out).err()).contains("not a complete backup");
        assertThat(CommandRun.expect(ExitStatus.FAILED, "zookeeper", "export-back", "--from", backup, "--out", out)
                        .err())
                .contains("extendedTypesEnabled");
        withNode((_, _) ->
                assertThat(export(ExitStatus.DATA_UNUSABLE, source, out).err()).contains("in use"));
        assertThat(directory.toFile().list()).containsExactly("corrupt");
    }
}
