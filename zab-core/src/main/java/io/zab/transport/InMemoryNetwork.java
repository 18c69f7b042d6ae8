package io.zab.transport;

import io.zab.PeerId;
import io.zab.transport.NetworkFaults.Pair;
import java.time.Duration;

/**
 * An in-process network for tests. It needs no ports, and a test can cut, block or delay its links.
 *
 * <pre>{@code
 * InMemoryNetwork network = new InMemoryNetwork();
 * ZabNode.builder().id(1).transport(network.transport(1)) ...
 * }</pre>
 *
 * <p>The nodes react to its faults as to real ones, so a {@linkplain #cut cut} between the leader and one follower moves
 * the leadership. To make a follower lag until {@link #heal()} while the leader stays, cut it from all other voters:
 *
 * <pre>{@code
 * network.cut(follower, otherFollower);
 * network.cut(follower, leader);
 * }</pre>
 *
 * <p>It provides all guarantees of {@link Transport} at both feature levels, but does not limit the number of dial-only
 * peers. It ignores hosts and ports: knowing a peer's id stands for knowing its address. Its methods are thread-safe
 * and do not block. One thread delivers all messages. That thread runs only while an endpoint is open, so the network
 * itself needs no closing.
 */
public final class InMemoryNetwork {
    private final Object lock = new Object();
    private final NetworkFaults faults = new NetworkFaults();
    private final MemorySwitch links = new MemorySwitch(lock, faults);

    /** Returns the transport for the peer with the given id. */
    public Transport transport(int id) {
        return new MemoryTransport(links, PeerId.of(id));
    }

    /** Returns a transport for any number of peers with any ids, such as observers that choose their own. */
    public Transport transport() {
        return new MemoryTransport(links, null);
    }

    /**
     * Partitions two peers until {@link #heal()}. Their link breaks, and both are notified immediately.
     *
     * <p>If one of them leads and another voter reaches both, the leader transfers its leadership to that voter, and the
     * follower catches up although the cut remains. That happens once the cut has lasted the follower timeout and at
     * least 1 s, but not in a leader's first 3 s. To keep the leader, cut the follower from all voters, or build the
     * nodes with {@code transferOnPoorLinks(false)}.
     *
     * @param a the id of one peer
     * @param b the id of the other
     */
    public void cut(int a, int b) {
        Pair pair = Pair.of(PeerId.of(a), PeerId.of(b));
        synchronized (lock) {
            faults.cut(pair);
            links.onCut(pair);
        }
    }

    /**
     * Silently holds back the messages in one direction until {@link #heal()}. No message is lost and neither peer is
     * notified. If the link breaks meanwhile, it is not re-established until then. A leader gives way for it as for
     * a {@link #cut}.
     *
     * @param from the id of the sender
     * @param to the id of the receiver
     */
    public void cutOneWay(int from, int to) {
        synchronized (lock) {
            faults.holdBack(PeerId.of(from), PeerId.of(to));
        }
    }

    /** Removes all cuts. Held messages are delivered and broken links reconnect. Delays stay in effect. */
    public void heal() {
        synchronized (lock) {
            faults.heal();
            links.onHealed();
        }
    }

    /** Ends one {@link #cutOneWay} and delivers the messages that it held back. All other faults remain. */
    public void healOneWay(int from, int to) {
        synchronized (lock) {
            faults.release(PeerId.of(from), PeerId.of(to));
            links.onHealed(PeerId.of(from), PeerId.of(to));
        }
    }

    /**
     * Delays all later messages between two peers, in both directions.
     *
     * @param a the id of one peer
     * @param b the id of the other
     * @param delay the one-way delay
     * @throws IllegalArgumentException if {@code delay} is negative
     */
    public void delay(int a, int b, Duration delay) {
        synchronized (lock) {
            faults.delay(Pair.of(PeerId.of(a), PeerId.of(b)), delay);
            links.rescheduleHandshakes();
        }
    }

    /**
     * Delays all later messages, replacing any delays set for single pairs.
     *
     * @param delay the one-way delay
     * @throws IllegalArgumentException if {@code delay} is negative
     */
    public void delay(Duration delay) {
        synchronized (lock) {
            faults.delay(delay);
            links.rescheduleHandshakes();
        }
    }
}
