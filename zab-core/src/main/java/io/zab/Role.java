package io.zab;

/** The role of a node in the cluster. */
public enum Role {
    /** The node has no leader. It takes part in the election and serves no requests that need a leader. */
    LOOKING,
    /** The node follows a leader. */
    FOLLOWING,
    /**
     * The node is the leader. It is prospective until a quorum has durably stored the epoch record, and established
     * after that.
     */
    LEADING,
    /** The node was closed or has stopped after a failure. */
    STOPPED
}
