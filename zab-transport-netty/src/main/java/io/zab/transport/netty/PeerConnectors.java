package io.zab.transport.netty;

import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.transport.Hello;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The connectors of one endpoint. Those of configured peers are permanent. At level 2, any other peer has one only
 * while it is connected or its address is known. Confined to the event loop.
 */
final class PeerConnectors {
    /** More than the 128 observers that a leader serves, so that the leader can tell the next ones why it refuses. */
    static final int DIAL_ONLY_MAX = 160;

    /** The most connected listening peers that are not configured here. */
    static final int UNLISTED_MAX = 64;

    private final NettyEndpoint endpoint;
    private final SortedMap<PeerId, PeerConnector> connectors = new TreeMap<>();

    // RandomGenerator.getDefault() would need the module jdk.random, which a trimmed runtime may lack.
    private final RandomGenerator random = new SplittableRandom();

    PeerConnectors(NettyEndpoint endpoint, PeerId self, SortedMap<PeerId, PeerAddress> configured) {
        this.endpoint = endpoint;
        configured.forEach((peer, address) -> {
            if (!peer.equals(self)) {
                connectors.put(peer, new PeerConnector(endpoint, peer, address, new Backoff(random)));
            }
        });
    }

    Collection<PeerConnector> all() {
        return List.copyOf(connectors.values());
    }

    @Nullable
    PeerConnector get(PeerId peer) {
        return connectors.get(peer);
    }

    PeerConnector getOrAdd(PeerId peer) {
        return connectors.computeIfAbsent(peer, _ -> new PeerConnector(endpoint, peer, null, new Backoff(random)));
    }

    /** Removes a connector that has nothing left to do, and returns whether it did. */
    boolean removeIfUnused(PeerConnector connector) {
        return connector.isUnused() && connectors.remove(connector.peer, connector);
    }

    /** Returns why there is no capacity for a link to the sender of {@code caller}, or null. */
    @Nullable
    String whyFull(Hello caller) {
        PeerConnector existing = connectors.get(caller.peer());
        if (existing != null && existing.addresses.isConfigured()) {
            return null;
        }
        int others = 0;
        for (PeerConnector connector : connectors.values()) {
            Hello connected = connector.connected();
            if (connector != existing
                    && !connector.addresses.isConfigured()
                    && connected != null
                    && connected.listens() == caller.listens()) {
                others++;
            }
        }
        if (others < (caller.listens() ? UNLISTED_MAX : DIAL_ONLY_MAX)) {
            return null;
        }
        return "peer " + endpoint.self() + " already has links to " + others
                + (caller.listens()
                        ? " listening peers that are not in its peers(...). Stop some, or start them with observer()"
                        : " observers, which is the limit. Stop some, or run several clusters");
    }
}
