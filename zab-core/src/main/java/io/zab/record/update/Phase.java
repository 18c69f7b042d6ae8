package io.zab.record.update;

/** What a {@link Proposer} waits for before it sends another command. */
enum Phase {
    /** It does not wait. A batch runs on the writes of the commands in flight. */
    PIPELINING,

    /** A batch without writes waits for its barrier, and no command is in flight. Later updates join it, which keeps their order. */
    READING,

    /** It waits for the verdicts of all commands in flight, because another of their chain has failed or has an unknown outcome. */
    DRAINING,

    /**
     * It has lost, and waits for the node's turn. It has one command in flight at a time, even if its turn has expired: a slow
     * function that ran behind each attempt would make it miss each turn.
     */
    RETRYING;

    boolean mayBecome(Phase next) {
        return switch (this) {
            case PIPELINING -> next != PIPELINING;
            case READING -> next == PIPELINING;
            case DRAINING, RETRYING -> next != READING;
        };
    }
}
