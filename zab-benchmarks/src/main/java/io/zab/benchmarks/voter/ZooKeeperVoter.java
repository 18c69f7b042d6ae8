package io.zab.benchmarks.voter;

import io.zab.benchmarks.cluster.EnsembleServer;
import io.zab.benchmarks.cluster.Loopback;
import io.zab.benchmarks.load.Waits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.util.ZxidUtils;
import org.jspecify.annotations.Nullable;

/**
 * A ZooKeeper server, and a client session that reaches it over a loopback socket. An index after the voters makes it
 * an observer.
 */
final class ZooKeeperVoter implements Voter {
    private static final String PATH = "/value";
    private static final int TICK_MILLIS = 2_000;
    private static final int SESSION_MILLIS = 30_000;

    /** ZooKeeper counts the transactions between snapshots. The writes beside observers have this size. */
    private static final int WRITE_BYTES = 1024;

    private final EnsembleServer server;
    private final ZooKeeperSeats seats;
    private final int firstObserverId;
    private volatile @Nullable ZooKeeper session;

    ZooKeeperVoter(int index, Layout layout, boolean tuned) throws Exception {
        // The default of 1,000 would throttle a client that has more requests in flight.
        System.setProperty("zookeeper.globalOutstandingLimit", "100000");
        if (tuned) {
            EnsembleServer.tune();
        }
        if (tuned && layout.observers() > 0) {
            // By default, a server that has missed an election doubles its pause between two queries up to a minute.
            System.setProperty("zookeeper.fastleader.maxNotificationInterval", "800");
        }
        firstObserverId = layout.voters() + 1;
        boolean observer = index >= layout.voters();
        if (observer) {
            System.setProperty("zookeeper.snapCount", String.valueOf(layout.observerSnapshotBytes() / WRITE_BYTES));
        }
        List<String> hosts = new ArrayList<>(layout.hosts());
        hosts.addAll(Collections.nCopies(layout.observers(), Loopback.HOST));
        List<Integer> ports = new ArrayList<>(layout.ports());
        ports.addAll(layout.observerPorts());
        server = new EnsembleServer(index, hosts, ports, layout.path(), TICK_MILLIS, observerKeys(observer, layout));
        seats = new ZooKeeperSeats(server.address());
        if (observer) {
            var _ = Waits.inThread("purge", () -> ZooKeeperLogs.keepPurging(server.dataDirectory()));
        }
    }

    /** Returns the keys of {@code zoo.cfg} that mark the servers after the voters as observers. */
    private static Map<String, String> observerKeys(boolean observer, Layout layout) {
        Map<String, String> keys = new HashMap<>();
        if (observer) {
            keys.put("peerType", "observer");
        }
        for (int i = 0; i < layout.observers(); i++) {
            List<Integer> ports = layout.observerPorts().subList(3 * i, 3 * i + 3);
            keys.put(
                    "server." + (layout.voters() + i + 1),
                    Loopback.HOST + ":" + ports.get(1) + ":" + ports.get(2) + ":observer");
        }
        return keys;
    }

    @Override
    public long epoch() throws Exception {
        return server.isServing() ? server.epoch() : 0;
    }

    @Override
    public boolean isLeader() {
        return server.isLeader();
    }

    @Override
    public long position() {
        return server.lastApplied();
    }

    @Override
    public long observerMessages() {
        return server.packetsWith(firstObserverId);
    }

    /** Opens a new session. The old one would add a random pause of up to a second before it reconnects. */
    @Override
    public void connect() throws IOException, InterruptedException, KeeperException {
        ZooKeeper previous = session;
        ZooKeeper opened = new ZooKeeper(server.address(), SESSION_MILLIS, _ -> {});
        if (previous == null) {
            try {
                opened.create(PATH, new byte[Long.BYTES], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            } catch (KeeperException.NodeExistsException _) {
                // The client of another voter has created it.
            } catch (KeeperException e) {
                opened.close();
                throw e;
            }
        } else {
            var _ = Waits.inThread("close-session", () -> previous.close(SESSION_MILLIS));
        }
        session = opened;
    }

    @Override
    public void write(byte[] payload, Reply reply) {
        Objects.requireNonNull(session)
                .setData(
                        PATH,
                        payload,
                        -1,
                        (code, path, _, stat) -> {
                            if (code == Code.OK.intValue()) {
                                reply.succeeded(ZxidUtils.getEpochFromZxid(stat.getMzxid()));
                            } else {
                                reply.failed(KeeperException.create(Code.get(code), path));
                            }
                        },
                        null);
    }

    @Override
    public void fillSeats(int count) throws Exception {
        seats.fill(count);
    }

    @Override
    public Bookings.Client openSeats(Bookings.Load load) throws Exception {
        return seats.open(load);
    }

    @Override
    public void readLocal(Reply reply) {
        Objects.requireNonNull(session)
                .getData(
                        PATH,
                        false,
                        (code, path, _, _, _) -> {
                            if (code == Code.OK.intValue()) {
                                reply.succeeded(0);
                            } else {
                                reply.failed(KeeperException.create(Code.get(code), path));
                            }
                        },
                        null);
    }
}
