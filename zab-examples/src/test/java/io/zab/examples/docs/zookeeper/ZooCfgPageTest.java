package io.zab.examples.docs.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.server.ChildJvm;
import io.zab.server.Main;
import io.zab.server.cli.CommandRun;
import io.zab.server.zookeeper.ZooConfig;
import io.zab.server.zookeeper.ZookeeperNode;
import io.zab.testkit.transport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the zoo.cfg files and commands of docs/develop/zookeeper.md, with local paths and addresses. */
@Tag("long")
class ZooCfgPageTest {
    private static final String FILE = "```properties\n(.*?)```";
    private static final String COMMAND = "(?m)^ *zab (.*?)\n";
    private static final String DATA_DIR = "/var/lib/zookeeper";

    @TempDir
    Path directory;

    @Test
    void standaloneServerServesAnEmptyTree() throws Exception {
        assertThat(serve(command(0))).containsExactly("zookeeper");
    }

    @Test
    void migrationKeepsTheTree() throws Exception {
        File data = directory.resolve("data").toFile();
        ZooKeeperServer source = new ZooKeeperServer(data, data, 10_000);
        ServerCnxnFactory sockets = ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", 0), 0);
        try {
            sockets.startup(source);
            try (ZooKeeper client = connect(sockets.getLocalPort())) {
                client.create("/orders", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
        } finally {
            sockets.shutdown();
            source.getTxnLogFactory().close();
        }

        CommandRun.expect(0, command(1).toArray());

        assertThat(serve(command(2))).containsExactly("orders", "zookeeper");
    }

    @Test
    void threeServersFormACluster() throws Exception {
        String config = example(FILE, 1).replace("2181", "0") + "clientPortAddress=127.0.0.1\n";
        for (int port : FreePorts.ports(3)) {
            config = config.replaceFirst("zk\\d\\.example\\.com:2888", "127.0.0.1:" + port);
        }
        List<ZookeeperNode> nodes = new ArrayList<>();
        try {
            for (String id : List.of("1", "2", "3")) {
                Path data = Files.createDirectory(directory.resolve(id));
                Files.writeString(data.resolve("myid"), id);
                Path file = Files.writeString(data.resolve("zoo.cfg"), config.replace(DATA_DIR, data.toString()));
                nodes.add(ZookeeperNode.start(ZooConfig.read(file, new Properties())));
            }
            ZookeeperNode last = nodes.get(2);
            last.server().awaitReady(ChildJvm.DEADLINE);

            assertThat(last.node().admin().members().voters()).hasSize(3);
            assertThat(children(last.server().address().orElseThrow().getPort()))
                    .containsExactly("zookeeper");
        } finally {
            nodes.forEach(ZookeeperNode::close);
        }
    }

    /** Runs a server with the page's first zoo.cfg, and returns the children of its root. */
    private List<String> serve(List<String> arguments) throws Exception {
        int port = FreePorts.ports(1).get(0);
        Files.writeString(
                directory.resolve("zoo.cfg"),
                example(FILE, 0)
                        .replace("2181", String.valueOf(port))
                        .replace(DATA_DIR, directory.resolve("data").toString()));
        ChildJvm server = new ChildJvm(
                System.getProperty("java.class.path"),
                Main.class.getName(),
                arguments,
                directory.resolve("log"),
                false);
        try {
            return children(port);
        } catch (AssertionError e) {
            throw new AssertionError(server.logTail(), e);
        } finally {
            server.kill();
        }
    }

    private static List<String> children(int port) throws Exception {
        try (ZooKeeper client = connect(port)) {
            return client.getChildren("/", false);
        }
    }

    private static ZooKeeper connect(int port) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        long millis = ChildJvm.DEADLINE.toMillis();
        ZooKeeper client = new ZooKeeper("127.0.0.1:" + port, (int) millis, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        if (!connected.await(millis, TimeUnit.MILLISECONDS)) {
            client.close();
            throw new AssertionError("No server on port " + port);
        }
        return client;
    }

    private List<String> command(int index) throws IOException {
        return Arrays.stream(example(COMMAND, index).replace(DATA_DIR, "data").split(" "))
                .map(word -> word.matches("data|zoo\\.cfg|tree\\.bin")
                        ? directory.resolve(word).toString()
                        : word)
                .toList();
    }

    private static String example(String regex, int index) throws IOException {
        return Pattern.compile(regex, Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../docs/develop/zookeeper.md")))
                .results()
                .toList()
                .get(index)
                .group(1);
    }
}
