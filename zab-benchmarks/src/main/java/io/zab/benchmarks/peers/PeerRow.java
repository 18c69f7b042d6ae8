package io.zab.benchmarks.peers;

import io.zab.benchmarks.cluster.Broker;
import io.zab.benchmarks.cluster.Cluster;
import io.zab.benchmarks.cluster.LockService;
import io.zab.benchmarks.cluster.ZabCluster;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.workload.Drain;
import io.zab.benchmarks.workload.Locks;
import io.zab.benchmarks.workload.Messages;
import java.util.List;
import java.util.Locale;

/** The rows of the {@code peers} command. Each measurement has new clients, and both systems run the same workload. */
enum PeerRow {
    FIRST_MINUTE(Peer.RABBITMQ, "The first minute of a new cluster's queue"),
    QUEUE(Peer.RABBITMQ, "Queue offer, take, ack, 1 KiB, 64 in flight"),
    DRAIN(Peer.RABBITMQ, "One consumer empties a backlog, 1 KiB, with prefetch"),
    SINGLY(Peer.RABBITMQ, "One consumer empties a backlog, 1 KiB, without prefetch"),
    LOCK(Peer.ETCD, "Uncontended lock and unlock"),
    CONTENDED(Peer.ETCD, "One lock, 16 contenders"),
    LOCKS(Peer.ETCD, "64 independent locks");

    private static final int KIB = 1024;

    final Peer peer;
    final String label;

    PeerRow(Peer peer, String label) {
        this.peer = peer;
        this.label = label;
    }

    Sample measureZab(List<Integer> ports, int backlog, Timing timing) throws Exception {
        try (ZabCluster clients = ZabCluster.connect(ports)) {
            return peer == Peer.RABBITMQ ? messages(clients, backlog, timing) : locks(clients, timing);
        }
    }

    Sample measurePeer(List<Integer> ports, int backlog, Timing timing) throws Exception {
        if (peer == Peer.RABBITMQ) {
            try (RabbitClients clients = new RabbitClients(ports)) {
                return messages(clients, backlog, timing);
            }
        }
        try (EtcdClients clients = new EtcdClients(ports)) {
            return locks(clients, timing);
        }
    }

    private Sample messages(Broker broker, int backlog, Timing timing) throws Exception {
        return this == QUEUE || this == FIRST_MINUTE
                ? Messages.measure(broker, 64, Cluster.NODES, KIB, timing)
                : Drain.measure(broker, this == DRAIN, this == DRAIN ? backlog : (backlog + 9) / 10, KIB, timing);
    }

    private Sample locks(LockService service, Timing timing) throws Exception {
        return switch (this) {
            case LOCK -> Locks.uncontended(service, timing);
            case CONTENDED -> Locks.contended(service, 16, timing);
            default -> Locks.independent(service, 64, timing);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
