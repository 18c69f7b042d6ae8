package io.zab.testkit.internal.sim;

/** The rollback events that {@link Coverage} counts. */
enum RollbackEvent {
    /** A directory was replaced by an older copy. */
    MADE,
    /** The peer quarantined the directory and started a new one. */
    QUARANTINED,
    /** Peers that could not detect the rollback counted the directory in a quorum, which ends the run. */
    UNDETECTABLE
}
