package io.zab.runtime;

import io.zab.PeerId;
import io.zab.message.ClusterClaim;
import io.zab.message.FormationId;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.peer.Peer;
import io.zab.runtime.support.NodeLog;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Logs the cluster id, publishes the peer's claim to the transport, and breaks the links to other clusters that a node
 * made while it was empty. Confined to the protocol thread, except where noted.
 */
final class ClusterIdWatch {
    private record Linked(long link, FormationId clusterId) {}

    private final NodeLog log;

    /** The links whose handshake this node may have passed without a cluster id of its own. */
    private final Map<PeerId, Linked> unchecked = new HashMap<>();

    private @Nullable FormationId logged;
    private volatile @Nullable ClusterClaim claim;

    private volatile boolean undecided;

    /** @param undecided whether the node is neither pinned nor part of a bootstrapped cluster */
    ClusterIdWatch(NodeLog log, boolean undecided) {
        this.undecided = undecided;
        this.log = log;
    }

    /** Returns null until the peer has started. Any thread. */
    @Nullable
    ClusterClaim claim() {
        return claim;
    }

    /** Any thread. */
    boolean isUndecided() {
        return undecided;
    }

    void onLinkUp(long link, Hello hello) {
        FormationId clusterId = hello.formation();
        if (clusterId != null) {
            unchecked.put(hello.peer(), new Linked(link, clusterId));
        }
    }

    void onLinkDown(PeerId peer) {
        unchecked.remove(peer);
    }

    void update(Peer peer, PeerStatus status, Endpoint endpoint) {
        claim = peer.claim();
        FormationId own = status.clusterId();
        if (own == null || !status.bootstrapped()) {
            return;
        }
        if (!own.equals(logged)) {
            logged = own;
            undecided = false;
            log.info("clusterId=" + own);
        }
        unchecked.forEach((other, linked) -> {
            if (!linked.clusterId().equals(own)) {
                endpoint.disconnect(other, linked.link(), "the two peers have different cluster ids");
            }
        });
        unchecked.clear();
    }
}
