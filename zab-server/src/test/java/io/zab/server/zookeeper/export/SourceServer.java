package io.zab.server.zookeeper.export;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** A real ZooKeeper server in this JVM with one client. The client's session is still open when the server stops. */
final class SourceServer implements AutoCloseable {
    private static final String TTL_PROPERTY = "zookeeper.extendedTypesEnabled";
    private static final String FSYNC_PROPERTY = "zookeeper.forceSync";
    private static final int TIMEOUT_MILLIS = 60_000;

    final ZooKeeperServer server;
    final ZooKeeper client;
    private final NIOServerCnxnFactory port = new NIOServerCnxnFactory();
    private final String ttlBefore = System.setProperty(TTL_PROPERTY, "true");

    SourceServer(Path dataDir, Path logDir) throws Exception {
        FileTxnLog.setPreallocSize(64 << 10);
        System.setProperty(FSYNC_PROPERTY, "no");
        try {
            server = new ZooKeeperServer(new FileTxnSnapLog(logDir.toFile(), dataDir.toFile()), TIMEOUT_MILLIS / 2, "");
        } finally {
            System.clearProperty(FSYNC_PROPERTY);
        }
        port.configure(new InetSocketAddress("127.0.0.1", 0), 0);
        port.startup(server);
        client = connect(address());
    }

    String address() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    /** Returns a connected client with the digest login {@code ann}. */
    static ZooKeeper connect(String address) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        Watcher watcher = event -> {
            if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                connected.countDown();
            }
        };
        ZooKeeper client = new ZooKeeper(address, TIMEOUT_MILLIS, watcher, config);
        assertThat(connected.await(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        client.addAuthInfo("digest", "ann:secret".getBytes(StandardCharsets.UTF_8));
        return client;
    }

    void create(String... paths) throws Exception {
        for (String path : paths) {
            client.create(
                    path, path.getBytes(StandardCharsets.UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
    }

    /** Starts a new log and takes a snapshot, as the server does periodically. */
    void snapshot() throws IOException {
        server.getZKDatabase().rollLog();
        server.takeSnapshot();
    }

    /** Starts a new log, and continues with the first zxid of an epoch as a new leader does. */
    void beginEpoch(long epoch) throws IOException {
        server.getZKDatabase().rollLog();
        server.setZxid(Zxids.startOfEpoch(epoch));
    }

    @Override
    public void close() throws IOException {
        port.shutdown();
        server.getTxnLogFactory().close();
        // Expiring the client ends it at once, while close() would wait for its next attempt to connect.
        client.getTestable().injectSessionExpiration();
        if (ttlBefore == null) {
            System.clearProperty(TTL_PROPERTY);
        }
    }
}
