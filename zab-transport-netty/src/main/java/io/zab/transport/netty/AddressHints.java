package io.zab.transport.netty;

import io.netty.util.concurrent.Future;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.transport.netty.codec.AddressCodec;
import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.wire.Wire;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the IP addresses of listening peers, so that two peers with a common neighbour connect while DNS is stale or
 * down. It works at every feature level. Confined to the event loop.
 *
 * <p>A listening peer reports where it is bound, and where it sees its linked peers. Nothing is passed on further. A
 * hint is only a further address to try: the handshake checks which process answers there.
 */
final class AddressHints {
    /** How long a hint outlasts its last report. DNS caches expire sooner, and the address may get a new owner. */
    private static final long KEEP_MILLIS_MAX = 120_000;

    private record Withdrawn(PeerAddress hint, long sinceNanos) {}

    /** Linked in advance, because its first use is in a failover. */
    private final Runnable refreshLater = this::refreshLater;

    private final NettyEndpoint endpoint;
    private final @Nullable PeerAddress own;
    private final long keepNanos;

    /** Every link, with the last hints that it sent. */
    private final Map<Link, List<PeerAddress>> sent = new LinkedHashMap<>();

    /** The last hints that each link received, with the newest report last. */
    private final Map<Link, Map<PeerId, PeerAddress>> received = new LinkedHashMap<>();

    private final Map<PeerId, Withdrawn> withdrawn = new HashMap<>();
    private Map<PeerId, PeerAddress> current = Map.of();
    private @Nullable PeerAddress ownReport;
    private @Nullable Future<?> withdrawal;
    private boolean refreshDue;

    /**
     * Creates an empty set of hints.
     *
     * @param own this peer's address, or null if it is dial-only
     * @param forgetMillis how long to keep a hint that no peer reports any more, at most
     */
    AddressHints(NettyEndpoint endpoint, @Nullable PeerAddress own, long forgetMillis) {
        this.endpoint = endpoint;
        this.own = own;
        this.keepNanos = TimeUnit.MILLISECONDS.toNanos(Math.min(forgetMillis, KEEP_MILLIS_MAX));
    }

    /**
     * Returns the IP address and port at which a peer was last seen, or null. A peer without a cluster identity gets
     * none, because its handshake could not tell a foreign cluster at a reused address from its own.
     */
    @Nullable
    PeerAddress of(PeerId peer) {
        PeerAddress hint = current.get(peer);
        Withdrawn old = withdrawn.get(peer);
        if (hint == null && old != null && System.nanoTime() - old.sinceNanos < keepNanos) {
            hint = old.hint;
        }
        return hint == null || endpoint.hello().formation() == null ? null : hint;
    }

    /** Drops a hint that led to another process, unless a linked peer still reports it. */
    void discard(PeerId peer) {
        withdrawn.remove(peer);
    }

    void onListening(InetSocketAddress bound) {
        if (own == null) {
            return;
        }
        boolean hiddenByLoopback =
                AddressCodec.isLoopback(own) && !bound.getAddress().isLoopbackAddress();
        if (needsHint(own) || hiddenByLoopback) {
            // With a wildcard the receiver uses the connection's source, which may be a NAT with the listed port.
            int port = bound.getAddress().isAnyLocalAddress() ? own.port() : bound.getPort();
            ownReport = AddressCodec.literal(own.peer(), bound.getAddress(), port);
            refreshLater();
        }
    }

    private static boolean needsHint(PeerAddress listed) {
        return AddressCodec.dependsOnDns(listed) || !AddressCodec.isAnnounceable(listed);
    }

    void onLinkUp(Link link) {
        sent.put(link, List.of());
        refreshLater();
    }

    void onLinkDown(Link link) {
        sent.remove(link);
        received.remove(link);
        if (link.theirs.listens() && !endpoint.isClosed() && (withdrawal == null || withdrawal.isDone())) {
            withdrawal = endpoint.schedule(refreshLater, AddressBook.WITHDRAWAL_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    void onHints(Link link, Wire.Addresses frame) throws MalformedFrameException {
        if (!link.theirs.listens()) {
            throw new MalformedFrameException("Only a listening peer may send address hints");
        }
        Map<PeerId, PeerAddress> hints = AddressCodec.decode(frame);
        hints.remove(endpoint.self());
        hints.values().removeIf(hint -> !AddressCodec.isLiteral(hint) || !link.canReach(hint));
        if (sent.containsKey(link)) {
            received.remove(link);
            received.put(link, hints);
            refreshLater();
        }
    }

    /** Returns where the peer at the other end of {@code link} listens, or null if that is unknown or adds nothing. */
    @Nullable
    PeerAddress observed(Link link) {
        if (!link.theirs.listens() || !(link.remote() instanceof InetSocketAddress remote)) {
            return null;
        }
        PeerId peer = link.connector.peer;
        PeerAddress report = received.getOrDefault(link, Map.of()).get(peer);
        PeerAddress known = report == null ? link.connector.addresses.newest() : report;
        if (known == null || (report == null && !needsHint(known))) {
            return null;
        }
        if (report != null && AddressCodec.isAnnounceable(report) && !link.isOutbound()) {
            // On a host with several addresses, a connection need not come from the one that the peer listens on.
            return report;
        }
        PeerAddress seen =
                AddressCodec.literal(peer, remote.getAddress(), link.isOutbound() ? remote.getPort() : known.port());
        return AddressCodec.isAnnounceable(seen) ? seen : null;
    }

    /** Refreshes in a task of its own, because sending can break a link, which calls this class again. */
    private void refreshLater() {
        if (!refreshDue) {
            refreshDue = true;
            endpoint.execute(this::refresh);
        }
    }

    private void refresh() {
        refreshDue = false;
        if (endpoint.isClosed()) {
            return;
        }
        List<PeerAddress> firstHand = sent.keySet().stream()
                .map(this::observed)
                .filter(Objects::nonNull)
                .toList();
        update(firstHand);
        if (own != null) {
            List<PeerAddress> hints = new ArrayList<>(ownReport == null ? List.of() : List.of(ownReport));
            hints.addAll(firstHand);
            for (Link link : List.copyOf(sent.keySet())) {
                if (sent.containsKey(link) && !hints.equals(sent.put(link, hints))) {
                    link.hint(AddressCodec.encodeHints(hints));
                }
            }
        }
    }

    /** This peer's own observation takes precedence, and then the newest report. */
    private void update(List<PeerAddress> firstHand) {
        Map<PeerId, PeerAddress> before = current;
        current = new HashMap<>();
        received.values().stream()
                .flatMap(hints -> hints.values().stream())
                .filter(AddressCodec::isAnnounceable)
                .forEach(hint -> current.put(hint.peer(), hint));
        firstHand.forEach(hint -> current.put(hint.peer(), hint));

        long now = System.nanoTime();
        before.forEach((peer, hint) -> withdrawn.put(peer, new Withdrawn(hint, now)));
        withdrawn
                .keySet()
                .removeIf(peer ->
                        current.containsKey(peer) || endpoint.connectors().get(peer) == null);
        for (PeerConnector connector : endpoint.connectors().all()) {
            PeerAddress hint = current.get(connector.peer);
            if (hint != null && !hint.equals(before.get(connector.peer))) {
                connector.onNewHint();
            }
        }
    }

    void close() {
        if (withdrawal != null) {
            withdrawal.cancel(false);
        }
    }
}
