package io.zab;

/** Why a node changed its role. Each {@link RoleChange} has exactly one reason. */
public enum Reason {
    /** The node has just started. */
    STARTUP,
    /** A quorum voted for this node, and either all reachable nodes agreed or the short wait for them expired. */
    ELECTED,
    /**
     * The node found a leader: either an established one, or one that it voted for in this election and that now leads.
     */
    FOUND_LEADER,
    /** Leadership was transferred deliberately. The detail names the old or the new leader. */
    HANDED_OVER,
    /** A test made this node a candidate. Never occurs in production. */
    DECLARED_BY_TEST,

    /** The connection to the leader was lost. */
    LEADER_LINK_LOST,
    /** The follower received nothing in its session with the leader for {@link Timeouts#followerTimeout()}. */
    LEADER_TIMEOUT,
    /** The leader reported that it no longer leads, or that it leads a different epoch. */
    LEADER_LEFT,
    /** The leader did not propose an epoch in time. */
    HANDSHAKE_TIMEOUT,
    /** The leader proposed an epoch lower than this node's accepted epoch. */
    EPOCH_TOO_OLD,
    /** The leader rejected this node. The log line gives the cause. */
    REFUSED_BY_LEADER,
    /**
     * The leader sent data that is inconsistent with this node's history. When a leader adopts a follower's history,
     * the sender is that follower.
     */
    PROTOCOL_VIOLATION,

    /** The leader did not hear from a quorum for {@link Timeouts#leaderTimeout()}. */
    QUORUM_LOST,
    /** A quorum did not accept the new epoch in time. */
    DISCOVERY_TIMEOUT,
    /**
     * Synchronisation stopped making progress before a quorum had acknowledged the epoch record, or it needs a full copy
     * that another voter should send.
     */
    SYNC_TIMEOUT,
    /** Voters left before the leader was established, and those still connected do not form a quorum. */
    VOTERS_LEFT,
    /** A follower with a more recent history left before the leader could adopt that history. */
    FOLLOWER_AHEAD,
    /** Another node has accepted a higher epoch from a different leader, or is established in a higher epoch. */
    HIGHER_EPOCH_PROMISED,
    /**
     * The leader's disk stalled: no pending operation completed in time. The leader gives way only if the other
     * voters are a majority with much faster disks.
     */
    DISK_STALLED,
    /**
     * The epoch's zxid counter is nearly exhausted. The leader stops accepting proposals, waits until the accepted ones
     * are committed, and transfers leadership to itself to start a new epoch.
     */
    EPOCH_EXHAUSTED,
    /** This node's own log shows that it is not a voting member, so it must not lead. */
    DOES_NOT_COUNT,
    /**
     * The nodes refuse to bootstrap a cluster, because that could discard existing data. The detail says what to do.
     *
     * <p>There are two causes. Most of the data directories that began the bootstrap are absent, and they may hold a
     * cluster's data. Or all directories are empty, but some replaced a corrupt or rolled-back directory that may have
     * held a cluster's data.
     */
    FORMING_REFUSED,

    /**
     * A record known to be committed is missing from the logs of this leader and all nodes that joined it, so a data
     * directory has lost it. The detail says what to do.
     */
    COMMIT_MISSING,
    /** The process ran out of memory or could not create a thread. The data is intact. */
    OUT_OF_MEMORY,
    /** A read, write or fsync in the data directory failed. */
    STORAGE_FAILED,
    /** An internal invariant was violated, which indicates a bug in this library. */
    INVARIANT_BROKEN,
    /**
     * A state machine or its codec threw an exception, or an untyped one returned null. It is also the reason if a voter lacks
     * a state machine that the cluster uses, or if a node has a lower version of a {@link Mount} than the active one.
     */
    STATE_MACHINE_FAILED,
    /** This node's settings differ from those the cluster was bootstrapped with. The detail names the setting. */
    CONFIGURATION_REFUSED,
    /**
     * This node's data directory is older than other nodes observed it to be. It was restored from a copy, or the disk
     * lost fsynced data. The next start quarantines its files.
     */
    ROLLED_BACK,
    /** Another process with this node's id has joined the cluster, or has the id that this observer chose. */
    SUPERSEDED,
    /** The application closed the node. */
    CLOSED,
    /**
     * This node is its cluster's only voter, and has given way to another cluster with the same name. It does not serve
     * until it is restarted. The detail says what to do.
     */
    SECOND_CLUSTER,
    /**
     * This observer has no data directory, and its voters were reinstalled or restored from a backup. When it is started
     * again, it joins the new cluster.
     */
    CLUSTER_REPLACED
}
