package io.zab.zookeeper.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.Storage;
import io.zab.testkit.cluster.TestCluster;
import io.zab.zookeeper.ZkServer;
import io.zab.zookeeper.ZkServerBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * The node that writes or reads a ZooKeeper fixture.
 *
 * <p>This class is also compiled against the baseline release. The names and the lines of {@link #describe} are stored
 * in the fixtures and must not change.
 */
final class ZkFixture implements AutoCloseable {
    /** The file with the writer's {@link #describe description} of its tree. */
    static final String STATE = "state.txt";

    /** The file with the id and the password of an open session. A tree file has no sessions. */
    static final String SESSION = "session.txt";

    // A fixture has one of these three.
    static final String DATA = "node-1";
    static final String BACKUP = "cluster.backup";
    static final String TREE = "exported.tree";

    static final String LOGIN = "alice:secret";
    static final int LONG_MILLIS = 3_600_000;
    static final int SNAPSHOT_EVERY = 200;

    final TestCluster<ZkServer> cluster;
    private final List<ZooKeeper> clients = new ArrayList<>();

    /** Starts the node, which imports {@code tree} if that file exists. */
    ZkFixture(Path data, Path tree, Duration reapInterval) throws Exception {
        cluster = TestCluster.start(1, (_, builder) -> {
            ZkServerBuilder settings = ZkServer.builder()
                    .bind("127.0.0.1", 0)
                    .reapInterval(reapInterval)
                    .sessionTimeouts(Duration.ofSeconds(1), Duration.ofMillis(LONG_MILLIS));
            ZkServer server = (Files.exists(tree) ? settings.importTree(tree) : settings).build();
            builder.cluster("fixture")
                    .storage(Storage.directory(data))
                    .snapshotEvery(SNAPSHOT_EVERY, 1L << 28)
                    .segmentBytes(64 * 1024)
                    .mount(server.mount());
            return server;
        });
        cluster.get(1).awaitReady(Duration.ofSeconds(60));
    }

    ZooKeeper connect(int timeoutMillis) throws IOException {
        return connect(timeoutMillis, 0, new byte[16]);
    }

    ZooKeeper connect(int timeoutMillis, long session, byte[] password) throws IOException {
        String address = "127.0.0.1:" + cluster.get(1).address().orElseThrow().getPort();
        ZooKeeper client = new ZooKeeper(address, timeoutMillis, _ -> {}, session, password);
        clients.add(client);
        return client;
    }

    static void logIn(ZooKeeper client) {
        client.addAuthInfo("digest", LOGIN.getBytes(UTF_8));
    }

    /** Returns one line for each node of a subtree, with its data, ACL and every field of its {@code Stat}. */
    static List<String> describe(ZooKeeper client, String path) throws Exception {
        Stat stat = new Stat();
        String data = Arrays.toString(client.getData(path, false, stat));
        List<String> lines = new ArrayList<>();
        lines.add((path + " " + data + " " + client.getACL(path, null) + " " + stat).replace("\n", ""));
        for (String child : new TreeSet<>(client.getChildren(path, false))) {
            lines.addAll(describe(client, path + "/" + child));
        }
        return lines;
    }

    @Override
    public void close() throws InterruptedException {
        try (cluster) {
            for (ZooKeeper client : clients) {
                client.close();
            }
        }
    }
}
