package io.zab.protocol;

/** The outcome of a request that this peer did not complete by applying it. */
public sealed interface Outcome {
    /** The request was never sent to a leader, so it will never be applied. */
    record NotApplied(Cause cause) implements Outcome {}

    /** The request was sent to a leader and may still be applied, at most once. */
    record Unknown(Cause cause) implements Outcome {}

    /** The request was applied, but this peer received its effect in a snapshot and never saw the result (rule A5). */
    record ResultLost() implements Outcome {}

    /** Why the request was abandoned. */
    enum Cause {
        /** Its deadline passed. */
        DEADLINE,
        /** The node is closing or has failed. */
        CLOSED,
        /** It was accepted before the node knew the cluster's payload limit, and exceeds it. */
        TOO_LARGE,
        /** The voters that are reachable and have their files are no quorum. */
        FILES_LOST
    }
}
