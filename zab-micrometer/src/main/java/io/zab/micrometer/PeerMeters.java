package io.zab.micrometer;

import static io.zab.micrometer.ZabMetrics.bit;
import static io.zab.micrometer.ZabMetrics.recordsBetween;

import io.zab.MetricsListener;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps one group of gauges for each other voter. Observers get none, because they come and go. Thread-safe. */
final class PeerMeters implements MetricsListener {
    private final Meters parent;
    private final ZabNode node;

    // Guarded by this.
    private final Map<PeerId, Meters> groups = new HashMap<>();
    private boolean closed;

    PeerMeters(Meters parent, ZabNode node) {
        this.parent = parent;
        this.node = node;
    }

    /** The node calls this in a round, which must not wait for the registry's lock. */
    @Override
    public void onPeersChanged() {
        Thread.ofPlatform().name("zab-peer-meters").daemon().start(this::update);
    }

    synchronized void update() {
        if (!closed) {
            keepOnly(node.status().peers().stream().map(NodeStatus.Peer::id).toList());
        }
    }

    /** Removes the gauges for good. */
    synchronized void close() {
        closed = true;
        keepOnly(List.of());
    }

    private void keepOnly(List<PeerId> voters) {
        groups.forEach((id, group) -> {
            if (!voters.contains(id)) {
                group.remove();
            }
        });
        groups.keySet().retainAll(voters);
        voters.forEach(id -> groups.computeIfAbsent(id, this::register));
    }

    private Meters register(PeerId id) {
        Meters group = parent.group("peer", id.toString());
        group.gauge(
                "zab.peer.connected",
                "1 if the node is connected to the peer, otherwise 0",
                () -> peer(node.status(), id)
                        .map(peer -> (double) bit(peer.connected()))
                        .orElse(Double.NaN));
        group.gauge(
                "zab.peer.link.poor",
                "1 if the link to the peer loses or delays packets, or is cut while the peer runs, otherwise 0",
                () -> bit(hasPoorLink(id)));
        group.gauge(
                "zab.follower.lag", "On the leader, committed records that the follower has not stored", () -> lag(id));
        return group;
    }

    private boolean hasPoorLink(PeerId id) {
        return node.admin().poorLinks().contains(id);
    }

    private double lag(PeerId id) {
        NodeStatus status = node.status();
        Zxid acknowledged = peer(status, id).map(NodeStatus.Peer::acknowledged).orElse(null);
        return acknowledged == null ? Double.NaN : recordsBetween(acknowledged, status.committedZxid());
    }

    /** Empty if a scrape overlaps the peer's removal. */
    private static Optional<NodeStatus.Peer> peer(NodeStatus status, PeerId id) {
        return status.peers().stream().filter(peer -> peer.id().equals(id)).findFirst();
    }
}
