package io.zab.benchmarks.zookeeper;

import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** A connected session of ZooKeeper's Java client. */
final class Client implements AutoCloseable {
    static final int SESSION_MILLIS = 30_000;

    private final CompletableFuture<Boolean> connected = new CompletableFuture<>();
    private final AtomicBoolean disconnected = new AtomicBoolean();
    private final ZooKeeper zk;

    /** Connects to one of the servers with these client ports. */
    Client(List<Integer> ports) throws Exception {
        zk = new ZooKeeper(connectString(ports), SESSION_MILLIS, event -> {
            if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                connected.complete(true);
            } else if (event.getState() == Watcher.Event.KeeperState.Disconnected && connected.isDone()) {
                disconnected.set(true);
            }
        });
        try {
            Waits.get(connected);
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    static String connectString(List<Integer> ports) {
        return ports.stream().map(port -> Loopback.HOST + ":" + port).collect(Collectors.joining(","));
    }

    /** Returns 1 KiB that does not compress. */
    static byte[] payload() {
        byte[] payload = new byte[1_024];
        new Random(1).nextBytes(payload);
        return payload;
    }

    ZooKeeper zk() {
        return zk;
    }

    boolean wasDisconnected() {
        return disconnected.get();
    }

    /** Creates a node with a new name, and returns its path. */
    String createUnique(String prefix) throws KeeperException, InterruptedException {
        return zk.create(prefix, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
    }

    /** Waits until this client's server has applied all completed writes. */
    void sync() throws KeeperException, InterruptedException {
        zk.sync("/");
    }

    @Override
    public void close() {
        try {
            zk.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
