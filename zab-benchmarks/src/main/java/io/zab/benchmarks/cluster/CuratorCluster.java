package io.zab.benchmarks.cluster;

import io.zab.benchmarks.load.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;
import org.jspecify.annotations.Nullable;

/** Three ZooKeeper servers, and one Curator client connected to each. */
public final class CuratorCluster implements Cluster {
    /** ZooKeeper rounds a session's expiry up to a tick. The usual 2 s would add up to half to a 4 s session. */
    private static final int TICK_MILLIS = 500;

    private final List<EnsembleServer> servers = new ArrayList<>();
    private final List<CuratorFramework> clients = new ArrayList<>();
    private @Nullable CuratorQueue queue;

    private CuratorCluster() {}

    /** Starts the servers and waits until each client has a session. */
    public static CuratorCluster start(Path directory) throws Exception {
        CuratorCluster cluster = new CuratorCluster();
        try {
            List<Integer> ports = Loopback.freePorts(3 * NODES);
            for (int index = 0; index < NODES; index++) {
                cluster.servers.add(new EnsembleServer(index, ports, directory, TICK_MILLIS));
            }
            for (EnsembleServer server : cluster.servers) {
                Waits.until("ZooKeeper serves at " + server.address(), server::isServing);
            }
            Waits.until("a ZooKeeper server leads", () -> {
                Collections.rotate(cluster.servers, 1);
                return cluster.servers.getFirst().isLeader();
            });
            for (EnsembleServer server : cluster.servers) {
                cluster.clients.add(connect(server.address(), Waits.LIMIT));
            }
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** Connects a client that stays with one server, and checks that it got the session timeout it asked for. */
    public static CuratorFramework connect(String address, Duration session) throws Exception {
        int sessionMillis = (int) session.toMillis();
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(address)
                .ensembleTracker(false)
                .sessionTimeoutMs(sessionMillis)
                .connectionTimeoutMs(sessionMillis)
                .retryPolicy(new ExponentialBackoffRetry(100, 3))
                .build();
        try {
            client.start();
            if (!client.blockUntilConnected((int) Waits.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new TimeoutException("Curator could not connect to " + address);
            }
            int granted = client.getZookeeperClient().getZooKeeper().getSessionTimeout();
            if (granted != sessionMillis) {
                throw new IllegalStateException(
                        "ZooKeeper granted a session of " + granted + " ms instead of " + sessionMillis + " ms");
            }
            return client;
        } catch (Exception e) {
            client.close();
            throw e;
        }
    }

    /** Returns the host and port at which a node accepts clients. */
    public String address(int node) {
        return servers.get(node).address();
    }

    @Override
    public Mutex mutex(int node, String name) {
        return mutex(clients.get(node), name);
    }

    /** Returns a new handle of a lock. */
    public static Mutex mutex(CuratorFramework client, String name) {
        return adapt(new InterProcessMutex(client, "/locks/" + name));
    }

    /** Returns Curator's lock as the workloads use it. */
    public static Mutex adapt(InterProcessMutex mutex) {
        return new Mutex() {
            @Override
            public void lock() throws Exception {
                mutex.acquire();
            }

            @Override
            public void unlock() throws Exception {
                mutex.release();
            }
        };
    }

    @Override
    public Producer openQueue(int consumers, int consumerNodes, QueueListener listener) throws Exception {
        CuratorQueue opened = new CuratorQueue(listener);
        queue = opened;
        for (int node = 0; node < NODES; node++) {
            int index = node;
            long threads = IntStream.range(0, consumers)
                    .filter(consumer -> consumer % consumerNodes == index)
                    .count();
            opened.attach(clients.get(node), (int) threads);
        }
        return opened;
    }

    @Override
    public int queueLength() throws Exception {
        return clients.getFirst().getChildren().forPath(CuratorQueue.PATH).size();
    }

    @Override
    public void create(String key) throws Exception {
        clients.getFirst().create().forPath("/" + key, new byte[0]);
    }

    @Override
    public CompletableFuture<?> put(int node, String key, byte[] value) throws Exception {
        return put(clients.get(node), "/" + key, value);
    }

    /** Replaces the value of a node that exists. */
    public static CompletableFuture<?> put(CuratorFramework client, String path, byte[] value) throws Exception {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        client.setData()
                .inBackground((_, event) -> {
                    KeeperException.Code code = KeeperException.Code.get(event.getResultCode());
                    if (code == KeeperException.Code.OK) {
                        done.complete(true);
                    } else {
                        done.completeExceptionally(KeeperException.create(code, event.getPath()));
                    }
                })
                .forPath(path, value);
        return done;
    }

    @Override
    public byte[] get(int node, String key) throws Exception {
        return clients.get(node).getData().forPath("/" + key);
    }

    @Override
    public void close() {
        try {
            if (queue != null) {
                queue.close();
            }
        } finally {
            clients.forEach(CuratorFramework::close);
            servers.forEach(EnsembleServer::stop);
        }
    }
}
