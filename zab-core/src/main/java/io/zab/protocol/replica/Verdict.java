package io.zab.protocol.replica;

/** What a {@link Comparison} shows about one node's state. */
enum Verdict {
    /** Each digest that its state machines define is that of a majority, and it is in no minority. */
    CONFIRMED,
    /** Like {@link #CONFIRMED}, but the hash of a snapshot is in the minority. Equal states can have different snapshots. */
    SNAPSHOT_DIFFERS,
    /** The node is in service and in no minority, but no majority confirms all of its state. */
    UNDISPUTED,
    /** No majority confirms or contradicts the node, and it is silent, suspended, unreadable or in a minority. */
    DOUBTFUL,
    /** The node is starting, and the serving voters agree with each other and contradict it, but they are no majority. */
    DISPUTED,
    /** A majority contradicts a digest that its state machines define, or its scanned rows. Only a comparison of the contents proves that. */
    OUTVOTED;

    boolean isContradicted() {
        return this == DISPUTED || this == OUTVOTED;
    }

    boolean endsSuspension() {
        return this == CONFIRMED || this == SNAPSHOT_DIFFERS;
    }

    /** Returns whether a repair may copy the node's state without being forced. */
    boolean allowsCopy() {
        return this == CONFIRMED || this == UNDISPUTED;
    }
}
