package io.zab.transport;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.StartException;
import java.time.Duration;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * The network interface of a node: one duplex <em>link</em> to each other peer.
 *
 * <p>An implementation must provide these guarantees, which the testkit's conformance suite checks:
 *
 * <ul>
 *   <li>A link delivers messages in order and without loss until it breaks. Each end is then notified once. An
 *       {@linkplain io.zab.message.Message.Urgent urgent} message may overtake ordinary ones, but is never overtaken.
 *   <li>Each pair of peers has at most one link at a time. While the endpoint is open, either side reconnects after a
 *       failure, with backoff, and resolves the host name on each attempt. A new link starts with a new handshake and
 *       carries no messages from the old one.
 *   <li>Both sides check {@link Hello#whyNotLinked} before a link is up. The side that refuses reports the reason to
 *       its listener and logs it with a rate limit.
 *   <li>If a linked peer sends a hello from a different process (boot id), the transport pings the old process. If that
 *       responds, the new one is refused as a second process with the same id. Otherwise the new link replaces the old
 *       one. A transport may also prefer the process whose {@link LinkListener#claim} shows that the cluster uses it.
 *   <li>A received message equals the sent one. Within a JVM, bytes are passed by reference and never modified.
 *   <li>Closing the endpoint or the transport leaves no thread or socket behind.
 * </ul>
 *
 * <p>DNS may be stale during a rollout, so the Netty transport also tries the IP address at which other peers see a
 * peer. Never pass on a wildcard such as {@code 0.0.0.0}; pass on the address at which you reach that peer instead.
 *
 * <p><b>Writing a transport.</b> Never resend a message on a new link; the protocol recovers by itself. Let urgent
 * messages, such as heartbeats, overtake the others, or large writes can cause elections. Fast release depends on
 * {@link LinkListener#connectionRefused}, and a false call can make two holds valid at once.
 *
 * <p>zab has no public codec, so a transport that leaves the JVM encodes {@code Hello} and every record of the sealed
 * interface {@code Message} itself. A {@code Batch} has its own encoding: send {@code Batch.bytes}, and parse it with
 * {@code Batch.read}.
 *
 * <p>A transport between machines should implement {@code reconnectTime} and use the listener's
 * {@code confirmsCallers}, {@code foreignPeer}, {@code otherCluster} and {@code claim}, or it lacks the protection
 * against second clusters. Voter changes and a higher payload limit use {@code sendNote}, {@code note} and
 * {@code refused}. A transport that wraps another must pass them all on, and {@code runOnSender} too, which only saves
 * a hand-off between threads. Without {@code sendNote}, finish an upgrade by restarting the voters with
 * {@code zab.hold-upgrades=false}.
 */
public interface Transport extends AutoCloseable {
    /**
     * Starts listening and connecting for one peer, without waiting for any link.
     *
     * @param hello supplies this peer's hello; called for each handshake, from any thread, because the cluster identity
     *     may become known while the node runs
     * @param addresses the addresses of all peers, including this one
     * @param listener receives the link events and messages
     * @return the open endpoint
     * @throws StartException if the endpoint cannot listen, for example because its port is in use; the message
     *     names the port
     */
    Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener);

    /**
     * Like {@link #open(Supplier, SortedMap, LinkListener)}, at a feature level. Level 1 is that method's behaviour.
     *
     * <p>A link's level is the lower of its ends' levels. Level 2 adds these guarantees:
     *
     * <ul>
     *   <li>A peer that is not in its own {@code addresses} is <em>dial-only</em>. It opens no port and connects to every
     *       listening peer that it knows. The other side forgets it when the link breaks.
     *   <li>A listening peer accepts peers that are not in its {@code addresses}. It may limit their number.
     *   <li>Peers learn the addresses of listening peers from each other, so one live address is enough to find all.
     *   <li>A dial-only peer that is refused because another peer has its id is told through
     *       {@link LinkListener#idInUse}.
     * </ul>
     *
     * @param addresses the addresses of the listening peers that this peer was configured with
     * @param level the highest feature level to offer, 1 or 2
     * @throws StartException if the transport does not support the level; the default supports only level 1
     */
    default Endpoint open(
            Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener, int level) {
        if (level != 1) {
            throw new StartException("Cannot start node " + hello.get().peer() + ": its transport, "
                    + getClass().getName() + ", supports only fixed voters. Use NettyTransport or InMemoryNetwork, or"
                    + " remove dynamicMembership(), followPeers() and observer()");
        }
        return open(hello, addresses, listener);
    }

    /** Returns the highest feature level that a node may choose by itself. The default is 1. */
    default int levelMax() {
        return 1;
    }

    /**
     * Returns how long running peers may take to connect to an endpoint that has just started listening: the longest
     * pause between two attempts, plus a handshake. An empty node waits that long for an existing cluster before it
     * creates one. The default is zero, which suits only a transport within one JVM.
     */
    default Duration reconnectTime() {
        return Duration.ZERO;
    }

    /** Releases the resources that this transport's endpoints share, after they are closed. Idempotent. */
    @Override
    void close();
}
