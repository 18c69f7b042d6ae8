package io.zab;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's view of itself and the cluster at one moment, as returned by {@link ZabNode#status()}.
 *
 * <p>It has the last 32 role changes, and up to 128 failover steps.
 *
 * @param cluster the cluster name
 * @param id this node's id
 * @param role this node's role
 * @param leader the node that this one follows, this node itself if it leads, or null if it knows no leader
 * @param epoch the epoch in which this node follows or leads, or 0 while it is looking. Do not use it as a fencing
 *     token: a replaced leader that now follows reports its successor's epoch. Use the epoch passed to
 *     {@link NodeListener#onLeading}
 * @param lastZxid the last record in this node's log
 * @param durableZxid the last record that has been fsynced
 * @param committedZxid the last record that this node knows to be committed
 * @param appliedZxid the last record that this node has applied; during startup, the zxid of the snapshot being
 *     restored
 * @param ready whether this node is serving requests
 * @param voter whether this node's data directory counts towards quorums; false on a learner and on an observer
 * @param quarantine the folder inside the data directory that holds this node's earlier files if they were found
 *     corrupt or rolled back, such as {@code quarantine/1}; otherwise null. The node fetches its state again from the
 *     others. The files may be deleted once {@link #voter()} is true; deleting them does not clear this value
 * @param bootstrapped whether the cluster has been bootstrapped, as far as this node knows
 * @param notReadyReason a sentence that explains why this node is not ready, or null if it is ready
 * @param outstandingRequests the number of proposals and reads that count towards
 *     {@link ZabNodeBuilder#outstandingMax}: those not yet completed, plus proposals that missed their deadline but may
 *     still be applied
 * @param outstandingBytes the total payload size of the outstanding proposals
 * @param syncs the number of fsyncs since this node started
 * @param diskUsableBytes the free disk space, measured once a second; {@link Long#MAX_VALUE} for in-memory storage and
 *     before the first measurement
 * @param diskLow whether free space has fallen below the {@linkplain ZabNodeBuilder#diskReserve reserve}. The node
 *     rejects proposals until free space is somewhat above the reserve again. Free some space promptly: the node still
 *     stores other nodes' proposals, and stops if the disk fills up. Also true while the node rejects proposals because
 *     files of its data directory are lost, which {@link ClusterAdmin#storageProblem} then names
 * @param peers one entry for each other voter, ordered by id; also right after the start and after the node stops.
 *     {@link ClusterAdmin#members()} lists the observers
 * @param roleChanges the most recent role changes, oldest first
 * @param failoverSteps the steps of the most recent failovers, oldest first
 * @param failure the failure that stopped this node, or null
 */
public record NodeStatus(
        String cluster,
        PeerId id,
        Role role,
        @Nullable PeerId leader,
        long epoch,
        Zxid lastZxid,
        Zxid durableZxid,
        Zxid committedZxid,
        Zxid appliedZxid,
        boolean ready,
        boolean voter,
        @Nullable String quarantine,
        boolean bootstrapped,
        @Nullable String notReadyReason,
        int outstandingRequests,
        long outstandingBytes,
        long syncs,
        long diskUsableBytes,
        boolean diskLow,
        List<Peer> peers,
        List<RoleChange> roleChanges,
        List<FailoverStep> failoverSteps,
        @Nullable Throwable failure) {
    public NodeStatus {
        peers = List.copyOf(peers);
        roleChanges = List.copyOf(roleChanges);
        failoverSteps = List.copyOf(failoverSteps);
    }

    /**
     * What this node knows about another node.
     *
     * @param id the other node's id
     * @param connected whether this node has a connection to it; false once this node has stopped
     * @param lastContact the time since this node last heard from it, or null if it is not connected
     * @param acknowledged on the leader, the last zxid that the other node has stored durably; null on other nodes
     * @param voter on the leader, whether the other node is a voting member; always true on other nodes
     * @param diskWait how long the other node's oldest pending disk write had been waiting at its last report. Only the
     *     leader and its followers exchange these reports; null if the other node does not report to this one
     * @param error why the other node is unreachable, or was rejected and not accepted since, or that it has lost files
     *     or the link to it is {@linkplain ClusterAdmin#poorLinks poor}; otherwise null
     */
    public record Peer(
            PeerId id,
            boolean connected,
            @Nullable Duration lastContact,
            @Nullable Zxid acknowledged,
            boolean voter,
            @Nullable Duration diskWait,
            @Nullable String error) {}
}
