package io.zab.server.zookeeper.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.ChildJvm;
import io.zab.server.Main;
import io.zab.server.cli.CommandRun;
import io.zab.server.program.ExitStatus;
import io.zab.zookeeper.ZkTestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.txn.CreateTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Exports what a real ZooKeeper wrote, imports it, and reads it through ZooKeeper's client. */
@Tag("long")
class MigrationTest {
    private static final long YEAR_MILLIS = TimeUnit.DAYS.toMillis(365);

    @TempDir
    Path directory;

    @Test
    void everyNodeArrivesWithItsDataAclAndStat() throws Exception {
        Path data = directory.resolve("data");
        Path logs = directory.resolve("logs");
        Map<String, String> expected;
        long lastZxid;
        long ephemerals;
        try (SourceServer source = new SourceServer(data, logs)) {
            ZooKeeper client = source.client;
            source.create("/queue", "/a-b", "/a", "/a/b", "/größe", "/zookeeper/own", "/zookeeper/quota/a");
            client.create(
                    "/zookeeper/quota/a/zookeeper_limits",
                    bytes("count=9,bytes=-1"),
                    OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT);
            client.create(
                    "/zookeeper/quota/a/zookeeper_stats",
                    bytes("count=0,bytes=0"),
                    OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT);
            client.setData("/", bytes("root"), -1);
            client.create("/large", new byte[1_048_000], OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/queue/lock-", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            Random random = new Random(45);
            writeAtRandom(client, random);
            source.snapshot();
            source.beginEpoch(9);
            try (ZooKeeper other = SourceServer.connect(source.address())) {
                writeAtRandom(other, random);
            }
            client.create("/queue/item-", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            expected = describe(client, "/");
            lastZxid = source.server.getZxid();
            ephemerals = source.server
                    .getZKDatabase()
                    .getDataTree()
                    .getEphemerals(client.getSessionId())
                    .size();
        }
        Path file = directory.resolve("tree.bin");

        CommandRun export = CommandRun.expect(
                ExitStatus.DONE, "zookeeper", "export", "--from", data, "--log-dir", logs, "--out", file);

        assertThat(export.err()).isEmpty();
        assertThat(export.out())
                .contains(
                        "exported " + expected.size() + " nodes",
                        "the last zxid is 0x" + Long.toHexString(lastZxid),
                        "skipped ephemeral nodes: " + ephemerals + "\n",
                        "skipped quotas: 1\n",
                        "the highest last zxid");
        assertThat(expected).hasSizeGreaterThan(50);
        try (ZkTestServer zab =
                        new ZkTestServer(builder -> builder.importTree(file).reapInterval(Duration.ofDays(1)));
                ZooKeeper client = SourceServer.connect(zab.getConnectString())) {
            assertThat(describe(client, "/")).isEqualTo(expected);
            Stat created = new Stat();
            assertThat(client.create("/queue/item-", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL, created))
                    .isEqualTo("/queue/item-0000000002");
            assertThat(created.getCzxid()).isGreaterThan(lastZxid);
        }
    }

    @Test
    void containersAndTtlsStillExpireAndZxidsExceedAnEpochWithoutWrites() throws Exception {
        Path data = directory.resolve("data");
        try (SourceServer source = new SourceServer(data, data)) {
            for (String place : List.of("/snapshot", "/log")) {
                source.create(place);
                source.client.create(place + "/container", null, OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
                source.client.create(place + "/container/lock", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                source.client.create(place + "/brief", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 1);
                source.client.create(
                        place + "/lasting", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, YEAR_MILLIS);
                if (place.equals("/snapshot")) {
                    source.snapshot();
                }
            }
        }
        Files.writeString(data.resolve("version-2/currentEpoch"), "700");
        Path file = directory.resolve("tree.bin");
        CommandRun.expect(ExitStatus.DONE, "zookeeper", "export", "--from", data, "--out", file);

        try (ZkTestServer zab = new ZkTestServer(builder -> builder.importTree(file));
                ZooKeeper client = SourceServer.connect(zab.getConnectString())) {
            assertThat(client.getSessionId()).isGreaterThan(Zxids.startOfEpoch(700));
            for (String place : List.of("/snapshot", "/log")) {
                awaitDeleted(client, place + "/container");
                awaitDeleted(client, place + "/brief");
                assertThat(client.getChildren(place, false)).containsExactly("lasting");
            }
        }
    }

    /** It needs its own process, because ZooKeeper's decoder reads its limit once. */
    @Test
    void exportsALoggedNodeAboveZooKeepersDefaultLimit() throws Exception {
        Path data = directory.resolve("data");
        FileTxnSnapLog files = new FileTxnSnapLog(data.toFile(), data.toFile());
        files.save(new DataTree(), new ConcurrentHashMap<>(), false);
        int size = 5 << 20;
        files.append(new Request(
                1,
                1,
                ZooDefs.OpCode.create,
                new TxnHeader(1, 1, 1, 0, ZooDefs.OpCode.create),
                new CreateTxn("/huge", new byte[size], OPEN_ACL_UNSAFE, false, 1),
                1));
        files.commit();
        files.close();
        Path file = directory.resolve("tree.bin");

        ChildJvm export = new ChildJvm(
                System.getProperty("java.class.path"),
                Main.class.getName(),
                List.of("zookeeper", "export", "--from", data.toString(), "--out", file.toString()),
                directory.resolve("output"),
                false);

        assertThat(export.awaitExit()).as(export::logTail).isZero();
        assertThat(export.logTail()).contains("exported 3 nodes", "jute.maxbuffer. This affects /huge.");
        assertThat(Files.size(file)).isGreaterThan(size);
    }

    static void awaitDeleted(ZooKeeper client, String path) throws Exception {
        CountDownLatch deleted = new CountDownLatch(1);
        Watcher watcher = _ -> deleted.countDown();
        if (client.exists(path, watcher) != null) {
            assertThat(deleted.await(60, TimeUnit.SECONDS)).as(path).isTrue();
        }
    }

    static void writeAtRandom(ZooKeeper client, Random random) throws Exception {
        List<String> paths = new ArrayList<>(List.of("/a/b", "/a-b"));
        List<ACL> mixed = new ArrayList<>(CREATOR_ALL_ACL);
        mixed.add(new ACL(ZooDefs.Perms.READ, new Id("ip", "10.0.0.0/8")));
        List<List<ACL>> acls = List.of(OPEN_ACL_UNSAFE, CREATOR_ALL_ACL, mixed);
        int succeeded = 0;
        for (int i = 0; i < 200; i++) {
            String path = paths.get(random.nextInt(paths.size()));
            String child = path + "/n" + random.nextInt(4);
            byte[] value = random.nextInt(3) == 0 ? null : bytes("x".repeat(random.nextInt(3)));
            List<ACL> acl = acls.get(random.nextInt(acls.size()));
            CreateMode mode = CreateMode.values()[random.nextInt(CreateMode.values().length)];
            try {
                switch (random.nextInt(8)) {
                    case 0 -> client.setData(path, value, -1);
                    case 1 -> client.setACL(path, acl, -1);
                    case 2 -> client.delete(child, -1);
                    case 3 ->
                        client.multi(List.of(
                                Op.create(child, value, acl, CreateMode.PERSISTENT),
                                Op.setData(path, value, -1),
                                Op.check(child, random.nextInt(2))));
                    default -> paths.add(client.create(child, value, acl, mode, null, mode.isTTL() ? YEAR_MILLIS : -1));
                }
                succeeded++;
            } catch (KeeperException e) {
                // A failed write is logged too.
                assertThat(e.code()).isNotEqualTo(KeeperException.Code.CONNECTIONLOSS);
            }
        }
        assertThat(succeeded).isBetween(50, 199);
    }

    /** Describes a subtree as it would be after its ephemeral nodes were deleted, which changes their parent's counts. */
    static Map<String, String> describe(ZooKeeper client, String path) throws Exception {
        Map<String, String> nodes = new TreeMap<>();
        Stat stat = new Stat();
        byte[] data = client.getData(path, false, stat);
        if (stat.getEphemeralOwner() != 0) {
            return nodes;
        }
        for (String name : client.getChildren(path, false)) {
            String child = (path.equals("/") ? "" : path) + "/" + name;
            if (!child.equals("/zookeeper/quota") && !child.equals("/zookeeper/config")) {
                Map<String, String> subtree = describe(client, child);
                nodes.putAll(subtree);
                if (subtree.isEmpty()) {
                    stat.setNumChildren(stat.getNumChildren() - 1);
                    stat.setCversion(stat.getCversion() + 1);
                }
            }
        }
        nodes.put(path, Arrays.hashCode(data) + " " + client.getACL(path, null) + " " + stat);
        return nodes;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
