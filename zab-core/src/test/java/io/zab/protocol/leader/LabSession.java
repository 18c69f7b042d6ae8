package io.zab.protocol.leader;

import io.zab.Zxid;
import io.zab.protocol.LocalCluster;
import io.zab.protocol.ReadRequest;
import java.util.Objects;

/**
 * Makes the reads and writes of a node's session of the recipes. A read index renews the lease. A new leader suspects the session
 * with a write, and no renewal counts until the node has refuted that with a write of its own.
 */
final class LabSession {
    private static final long RENEWAL_NANOS = 300_000_000;

    private record Renewal(long beganAt, long deadlineNanos) implements ReadRequest {}

    private final LocalCluster cluster;
    private final LocalCluster.Node node;
    private LocalCluster.Node leader;
    private int applied;
    private boolean suspected;
    private long renewalDueAt;
    private long renewedAt;

    LabSession(LocalCluster cluster, int id) {
        this.cluster = cluster;
        node = cluster.node(id);
        leader = cluster.leader();
        renewedAt = cluster.now();
    }

    /** Call it after each round. Returns how long ago the renewal began that counted until this round. */
    long advance() {
        long age = cluster.now() - renewedAt;
        LocalCluster.Node current = cluster.leader();
        if (current != null && !Objects.equals(current, leader)) {
            leader = current;
            leader.propose("suspect");
        }
        for (; applied < node.state.size(); applied++) {
            if (node.state.get(applied).equals("suspect")) {
                suspected = true;
                node.propose("refute");
            } else if (node.state.get(applied).equals("refute")) {
                suspected = false;
                renewalDueAt = 0;
            }
        }
        if (cluster.now() >= renewalDueAt) {
            renewalDueAt = cluster.now() + RENEWAL_NANOS;
            node.peer.barrier(new Renewal(cluster.now(), Long.MAX_VALUE / 2));
        }
        Zxid committed = node.peer.status().committed();
        node.readIndexes.entrySet().removeIf(read -> {
            boolean done = !read.getValue().isAfter(committed);
            if (done && !suspected) {
                renewedAt = Math.max(renewedAt, ((Renewal) read.getKey()).beganAt);
            }
            return done;
        });
        return age;
    }
}
