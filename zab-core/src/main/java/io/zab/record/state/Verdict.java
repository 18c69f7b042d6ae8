package io.zab.record.state;

/** The result of a {@link Patch}. Only one that has won changes a map. */
public enum Verdict {
    WON,
    /** Another command has written something that it read. */
    STALE,
    /** It writes something that a node ahead of it in the queue has reserved. */
    BLOCKED,
    /** It builds on a command that has not won. */
    ORPHANED,

    /** It has no parts, and has restarted the turn of its proposer if that had one. */
    RENEWED
}
