package io.zab.testkit.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.Zxid;
import io.zab.message.BootId;
import io.zab.message.FormationId;
import io.zab.message.Opening;
import io.zab.message.Promise;
import io.zab.message.StorageId;
import io.zab.transport.Hello;
import io.zab.transport.LinkLoss;
import io.zab.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Opens peers on the transport under test, and checks after each test that no thread has leaked. */
abstract class TransportFixture {
    static final Duration HEARTBEAT = Duration.ofMillis(100);
    private static final int PEERS = 3;

    final List<TestPeer> peers = new ArrayList<>();
    final List<Transport> transports = new ArrayList<>();
    SortedMap<PeerId, PeerAddress> addresses = FreePorts.addresses(PEERS);
    private Set<Thread> before = Set.of();
    boolean closedByListener;

    /** Creates the transport for one peer. The suite closes it. It must reach all others of the same test. */
    protected abstract Transport transport(int id);

    /** Returns the addresses of this test's peers. */
    protected final SortedMap<PeerId, PeerAddress> addresses() {
        return addresses;
    }

    @BeforeEach
    void noteThreads() {
        before = liveThreads();
    }

    @AfterEach
    void closeAllAndCheckForLeakedThreads() throws InterruptedException {
        long began = System.nanoTime();
        peers.forEach(TestPeer::close);
        transports.forEach(Transport::close);
        // close() waits at most two seconds for its threads, and this process may have been paused for that long.
        boolean tookLong = System.nanoTime() - began > 1_000_000_000L;
        Set<Thread> left = liveThreads();
        left.removeAll(before);
        left.removeIf(thread -> !thread.getName().startsWith("zab"));
        if (closedByListener || tookLong) {
            // close() could not wait for these threads, so wait here.
            for (Thread thread : left) {
                thread.join(5_000);
            }
            left.removeIf(thread -> !thread.isAlive());
        }
        assertEquals(Set.of(), left, "threads that outlived close()");
    }

    // ---- Helpers

    static List<LinkLoss> losses(TestPeer peer) {
        return peer.all(LinkEvent.Down.class).stream().map(LinkEvent.Down::loss).toList();
    }

    final TestPeer open(int id) {
        return open(id, hello(id, "test", null));
    }

    final TestPeer open(int id, Hello hello) {
        return open(id, hello, addresses);
    }

    /** Opens a second process of a peer on a different port. */
    final TestPeer openElsewhere(int id) {
        SortedMap<PeerId, PeerAddress> moved = new java.util.TreeMap<>(addresses);
        moved.put(
                PeerId.of(id),
                new PeerAddress(PeerId.of(id), "127.0.0.1", FreePorts.ports(1).getFirst()));
        return open(id, hello(id, "test", null), moved);
    }

    final TestPeer open(int id, Hello hello, SortedMap<PeerId, PeerAddress> where) {
        Transport transport = transport(id);
        transports.add(transport);
        TestPeer peer = new TestPeer(transport, hello, where);
        peers.add(peer);
        return peer;
    }

    final void closeAll() {
        peers.forEach(TestPeer::close);
        peers.clear();
    }

    /** Returns a hello for one of three peers, with a new storage id and boot id. */
    protected static Hello hello(int id, String cluster, @Nullable FormationId clusterId) {
        return hello(id, cluster, clusterId, Duration.ofSeconds(1));
    }

    static Hello hello(int id, String cluster, @Nullable FormationId clusterId, Duration followerTimeout) {
        TreeSet<PeerId> voters = new TreeSet<>();
        for (int voter = 1; voter <= PEERS; voter++) {
            voters.add(PeerId.of(voter));
        }
        return new Hello(
                cluster,
                voters,
                PeerId.of(id),
                new Opening(new StorageId(UUID.randomUUID()), new BootId(UUID.randomUUID()), Promise.NONE, Zxid.NONE),
                clusterId,
                1 << 20,
                HEARTBEAT,
                followerTimeout);
    }

    private static Set<Thread> liveThreads() {
        return new HashSet<>(Thread.getAllStackTraces().keySet());
    }
}
