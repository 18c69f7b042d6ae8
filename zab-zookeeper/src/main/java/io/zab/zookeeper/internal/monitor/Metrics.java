package io.zab.zookeeper.internal.monitor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.zab.MetricsListener;
import io.zab.NodeStatus;
import io.zab.PeerId;
import io.zab.Reason;
import io.zab.Role;
import io.zab.ZabNode;
import io.zab.concurrent.Pinned;
import io.zab.zookeeper.ZkStatus;
import io.zab.zookeeper.internal.connection.Durations;
import io.zab.zookeeper.internal.connection.Inspection;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The fields of {@code mntr}, without their prefix. Times are in milliseconds. */
final class Metrics implements MetricsListener {
    private final ZabNode node;
    private final boolean standaloneEnabled;
    private final long startedAt = System.nanoTime();
    private final Durations fsyncs = new Durations();
    private final Durations snapshots = new Durations();
    private final Durations failovers = new Durations();
    private long elections;
    private volatile long leadingSince = startedAt;

    Metrics(ZabNode node, boolean standaloneEnabled) {
        this.node = node;
        this.standaloneEnabled = standaloneEnabled;
    }

    void onLeading() {
        leadingSince = System.nanoTime();
    }

    @Override
    public synchronized void onElection(Reason reason) {
        elections++;
    }

    @Override
    public synchronized void onFailover(long nanos) {
        failovers.add(nanos);
    }

    @Override
    public synchronized void onFsync(long nanos) {
        fsyncs.add(nanos);
    }

    @Override
    public synchronized void onSnapshot(long nanos, @Nullable Throwable failure) {
        snapshots.add(nanos);
    }

    String mode() {
        NodeStatus status = node.status();
        Set<PeerId> voters = node.admin().members().voters();
        if (!voters.contains(status.id())) {
            return "observer";
        }
        return standaloneEnabled && voters.size() == 1
                ? "standalone"
                : status.role() == Role.LEADING ? "leader" : "follower";
    }

    String phase() {
        NodeStatus status = node.status();
        return status.ready() ? "broadcast" : status.leader() == null ? "election" : "synchronization";
    }

    /** Adds the fields that {@code srvr} has too. */
    void addRequests(Map<String, Object> values, ZkStatus status) {
        values.put("server_state", mode());
        values.put("avg_latency", millis(status.latencyMean()));
        values.put("max_latency", status.latencyMax().toMillis());
        values.put("min_latency", status.latencyMin().toMillis());
        values.put("packets_received", status.packetsReceived());
        values.put("packets_sent", status.packetsSent());
        values.put("outstanding_requests", status.outstandingRequests());
        values.put("uptime", millisSince(startedAt));
    }

    void addAll(Map<String, Object> values, ZkStatus status, Inspection server) {
        addRequests(values, status);
        values.put("num_alive_connections", status.connections());
        values.put("znode_count", status.nodes());
        values.put("watch_count", status.watches());
        values.put("ephemerals_count", status.ephemeralNodes());
        values.put("approximate_data_size", server.dataSize());
        values.put("tree_bytes", status.treeBytes());
        values.put("tree_limit_bytes", server.treeBytesMax());
        values.put("global_sessions", status.sessions());
        addFileDescriptors(values);
        addEnsemble(values, server);
        addSummary(values, "readlatency", server.readLatency());
        addSummary(values, "updatelatency", server.updateLatency());
        Pinned.runLocked(this, () -> {
            values.put("looking_count", elections);
            addSummary(values, "fsynctime", fsyncs);
            addSummary(values, "snapshottime", snapshots);
            addSummary(values, "election_time", failovers);
        });
    }

    private static void addFileDescriptors(Map<String, Object> values) {
        try {
            if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
                values.put("max_file_descriptor_count", system.getMaxFileDescriptorCount());
                values.put("open_file_descriptor_count", system.getOpenFileDescriptorCount());
            }
        } catch (LinkageError | InternalError | NullPointerException _) {
            // The runtime lacks jdk.management, has no descriptor left for counting, or cannot parse its cgroups.
        }
    }

    private void addEnsemble(Map<String, Object> values, Inspection server) {
        String mode = mode();
        if (mode.equals("standalone")) {
            return;
        }
        String role = switch (mode) {
            case "leader" -> "leading";
            case "observer" -> "observing";
            default -> "following";
        };
        values.put("peer_state", (node.status().leader() == null ? "looking" : role) + " - " + phase());
        values.put("quorum_size", node.admin().members().voters().size());
        if (mode.equals("leader")) {
            List<NodeStatus.Peer> followers =
                    heardWithin(server.followerTimeout(), node.status().peers());
            List<NodeStatus.Peer> observers =
                    heardWithin(server.followerTimeout(), node.admin().observerProgress());
            values.put("learners", (long) followers.size() + observers.size());
            values.put("synced_followers", synced(followers).count());
            values.put(
                    "synced_non_voting_followers",
                    synced(followers).filter(peer -> !peer.voter()).count());
            values.put("synced_observers", synced(observers).count());
            values.put("pending_syncs", server.pendingSyncs());
            values.put("leader_uptime", millisSince(leadingSince));
        }
    }

    /** ZooKeeper drops a learner after {@code syncLimit}, but a silent link stays open for twice as long. */
    private static List<NodeStatus.Peer> heardWithin(Duration timeout, List<NodeStatus.Peer> peers) {
        return peers.stream()
                .filter(peer -> peer.lastContact() != null && peer.lastContact().compareTo(timeout) <= 0)
                .toList();
    }

    private static Stream<NodeStatus.Peer> synced(List<NodeStatus.Peer> peers) {
        return peers.stream().filter(peer -> peer.acknowledged() != null);
    }

    private static void addSummary(Map<String, Object> values, String name, Durations times) {
        values.put("avg_" + name, millis(times.mean()));
        values.put("min_" + name, times.min().toMillis());
        values.put("max_" + name, times.max().toMillis());
        values.put("cnt_" + name, times.count());
        values.put("sum_" + name, times.sumMillis());
    }

    /** A double would print small values with an exponent, which exporters do not parse. */
    private static BigDecimal millis(Duration time) {
        return BigDecimal.valueOf(time.toNanos() / 100, 4);
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
