package io.zab.zookeeper.internal.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/** ZooKeeper's own client, and the events of its default watcher. */
final class RealClient implements AutoCloseable {
    final BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
    final ZooKeeper zk;

    RealClient(InetSocketAddress address) throws Exception {
        this(address, new ZKClientConfig());
    }

    RealClient(InetSocketAddress address, ZKClientConfig config) throws Exception {
        zk = new ZooKeeper(SingleNode.HOST + ":" + address.getPort(), RawClient.SESSION_MILLIS, events::add, config);
        assertThat(next().getState()).isEqualTo(KeeperState.SyncConnected);
    }

    WatchedEvent next() throws InterruptedException {
        return Objects.requireNonNull(events.poll(SingleNode.WAIT.toSeconds(), SECONDS), "no event arrived");
    }

    String create(String path, CreateMode mode) throws Exception {
        return zk.create(path, new byte[0], OPEN_ACL_UNSAFE, mode);
    }

    void createFor(String path, String scheme, String id) throws Exception {
        List<ACL> acl = new ArrayList<>(List.of(new ACL(ZooDefs.Perms.ALL, new Id(scheme, id))));
        zk.create(path, new byte[0], acl, CreateMode.PERSISTENT);
    }

    boolean mayRead(String path) throws Exception {
        try {
            return zk.getData(path, false, null) != null;
        } catch (KeeperException.NoAuthException _) {
            return false;
        }
    }

    @Override
    public void close() throws InterruptedException {
        zk.close();
    }
}
