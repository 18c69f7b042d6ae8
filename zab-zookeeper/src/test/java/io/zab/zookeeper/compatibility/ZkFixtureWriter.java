package io.zab.zookeeper.compatibility;

import static io.zab.zookeeper.compatibility.ZkFixture.LONG_MILLIS;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.READ_ACL_UNSAFE;

import io.zab.ZabNode;
import io.zab.Zxid;
import io.zab.storage.Inspection;
import io.zab.zookeeper.ZkTreeWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;

/**
 * Writes one ZooKeeper fixture. {@code compatibility/update-baseline.sh} runs it on a released version.
 *
 * <p>The nodes under {@code /app} stay. Those under {@code /expiring} are deleted soon after the fixture is opened.
 */
public final class ZkFixtureWriter {
    private static final Duration LONG = Duration.ofMillis(LONG_MILLIS);
    private static final long LONG_TTL_MILLIS = Duration.ofDays(12_000).toMillis();
    private static final List<ZkTreeWriter.Permission> OPEN =
            List.of(new ZkTreeWriter.Permission(ZooDefs.Perms.ALL, "world", "anyone"));

    private ZkFixtureWriter() {}

    /** Takes the name of the fixture, the directory to write it to, and a scratch directory. */
    public static void main(String[] args) throws Exception {
        String name = args[0];
        Path out = Files.createDirectories(Path.of(args[1]));
        Path scratch = Files.createDirectories(Path.of(args[2]));
        boolean treeOnly = name.equals("tree-file");
        Path tree = (treeOnly ? out : scratch).resolve(ZkFixture.TREE);
        Path data = (treeOnly || name.equals("backup") ? scratch : out).resolve(ZkFixture.DATA);
        writeTree(tree);
        try (ZkFixture fixture = new ZkFixture(data, tree, LONG)) {
            fixture.cluster.await(
                    "version 2 of the mount",
                    () -> fixture.cluster.get(1).mount().activeVersion() >= 2);
            ZooKeeper client = fixture.connect(LONG_MILLIS);
            ZkFixture.logIn(client);
            if (!treeOnly) {
                change(client);
                fixture.connect(2000).create("/expiring/member", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                Files.write(
                        out.resolve(ZkFixture.SESSION),
                        List.of("" + client.getSessionId(), HexFormat.of().formatHex(client.getSessionPasswd())));
            }
            Files.write(out.resolve(ZkFixture.STATE), ZkFixture.describe(client, "/app"));
            ZabNode node = fixture.cluster.node(1);
            Zxid filled = node.readBarrier().join();
            switch (name) {
                case "snapshot" -> {
                    for (int i = 0; i < 3 * ZkFixture.SNAPSHOT_EVERY; i++) {
                        client.setData("/expiring", null, -1);
                    }
                }
                case "backup" ->
                    node.admin().backup(out.resolve(ZkFixture.BACKUP), LONG).join();
                case "log", "tree-file" -> {}
                default -> throw new IllegalArgumentException("Unknown fixture: " + name);
            }
            // The node ends before its clients, so that their sessions stay open.
            fixture.cluster.kill(1);
            if (name.equals("snapshot") && Inspection.of(data).snapshot().isBefore(filled)) {
                throw new IllegalStateException("The snapshot lacks some of the tree. Run the script again");
            }
        }
    }

    /** Every fixture starts with the import of this file. */
    private static void writeTree(Path file) throws Exception {
        String digest = DigestAuthenticationProvider.generateDigest(ZkFixture.LOGIN);
        try (ZkTreeWriter tree = ZkTreeWriter.create(file, 0x5_0000_0100L)) {
            tree.add(node("/", OPEN, false, 0));
            tree.add(node("/app", OPEN, false, 0));
            tree.add(node("/app/container", OPEN, true, 0));
            tree.add(node("/app/container/child", OPEN, false, 0));
            tree.add(node("/app/queue", OPEN, false, 0));
            tree.add(node(
                    "/app/secret",
                    List.of(
                            new ZkTreeWriter.Permission(ZooDefs.Perms.ALL, "digest", digest),
                            new ZkTreeWriter.Permission(ZooDefs.Perms.READ, "sasl", "bob"),
                            new ZkTreeWriter.Permission(ZooDefs.Perms.WRITE, "ip", "192.0.2.0/24")),
                    false,
                    0));
            tree.add(node("/app/ttl", OPEN, false, LONG_TTL_MILLIS));
            tree.add(node("/expiring", OPEN, false, 0));
            tree.add(node("/expiring/imported", OPEN, false, 1));
            tree.commit();
        }
    }

    private static ZkTreeWriter.Node node(String path, List<ZkTreeWriter.Permission> acl, boolean container, long ttl) {
        long created = 1_700_000_000_000L;
        return new ZkTreeWriter.Node(
                path, new byte[] {1, 2}, acl, container, ttl, 11, created, 12, created + 1, 13, 2, 3, 7);
    }

    private static void change(ZooKeeper client) throws Exception {
        client.create("/app/member", new byte[] {3}, CREATOR_ALL_ACL, CreateMode.EPHEMERAL);
        for (CreateMode mode : CreateMode.values()) {
            client.create("/app/" + mode, null, OPEN_ACL_UNSAFE, mode, new Stat(), mode.isTTL() ? LONG_TTL_MILLIS : -1);
        }
        client.create("/expiring/ttl", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 1);
        client.multi(List.of(
                Op.check("/app", 2),
                Op.create("/app/deleted", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
                Op.setData("/app/secret", new byte[] {4}, 2)));
        client.delete("/app/deleted", 0);
        client.setACL("/app/PERSISTENT", READ_ACL_UNSAFE, 0);
        // Version 2 counts the nodes that share an ACL.
        client.create("/app/shared-acl", null, CREATOR_ALL_ACL, CreateMode.PERSISTENT);
    }
}
