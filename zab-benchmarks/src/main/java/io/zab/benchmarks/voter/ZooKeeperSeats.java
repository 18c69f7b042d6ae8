package io.zab.benchmarks.voter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.zab.benchmarks.load.Waits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** The seats of {@link Bookings} as znodes. A write reads its znode, sets it if the version is unchanged, and otherwise begins again. */
final class ZooKeeperSeats {
    private static final int SESSION_MILLIS = 30_000;
    private static final int CREATES_PER_REQUEST = 1_000;

    private final String address;

    /** They stay open for later loads, because closing a session is a write and takes 100 ms. */
    private final List<ZooKeeper> sessions = new ArrayList<>();

    ZooKeeperSeats(String address) {
        this.address = address;
    }

    void fill(int seats) throws Exception {
        ZooKeeper session = sessions(1).getFirst();
        List<Op> creates = new ArrayList<>();
        for (int seat = 0; seat < seats; seat++) {
            byte[] guest = Bookings.guest(Bookings.GUEST_BYTES).getBytes(UTF_8);
            creates.add(
                    Op.create("/" + Bookings.seat(seat), guest, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            if (creates.size() == CREATES_PER_REQUEST || seat == seats - 1) {
                session.multi(creates);
                creates.clear();
            }
        }
    }

    Bookings.Client open(Bookings.Load load) throws Exception {
        List<ZooKeeper> used =
                sessions(load.way() == Bookings.Way.OWN_SESSIONS ? load.writes().callers() : 1);
        Waits.until(
                "all sessions are connected",
                () -> used.stream().allMatch(session -> session.getState().isConnected()));
        used.getFirst().sync("/"); // A follower may not have all the seats yet.
        AtomicInteger callers = new AtomicInteger();
        ThreadLocal<ZooKeeper> own = ThreadLocal.withInitial(() -> used.get(callers.getAndIncrement() % used.size()));
        return (book, reply) -> {
            replace(own.get(), "/" + book.seat(), book.guest().getBytes(UTF_8));
            reply.succeeded(0);
        };
    }

    private List<ZooKeeper> sessions(int count) throws IOException {
        while (sessions.size() < count) {
            sessions.add(new ZooKeeper(address, SESSION_MILLIS, _ -> {}));
        }
        return List.copyOf(sessions.subList(0, count));
    }

    private static void replace(ZooKeeper session, String path, byte[] guest)
            throws KeeperException, InterruptedException {
        Stat read = new Stat();
        while (true) {
            session.getData(path, false, read);
            try {
                session.setData(path, guest, read.getVersion());
                return;
            } catch (KeeperException.BadVersionException _) {
                // Another caller has written since the read.
            }
        }
    }
}
