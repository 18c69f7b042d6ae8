package io.zab.record.update;

/** What a {@link Proposer} waits for before it sends another command. */
enum Phase {
    /** Nothing. A batch runs on the writes of the commands in flight. */
    PIPELINING,

    /** A batch without writes waits for its barrier, and no command is in flight. Later updates join it, which keeps their order. */
    READING,

    /** The verdicts of the commands in flight, because one that they build on, or that follows them, may not have won. */
    DRAINING,

    /**
     * The node's turn, after a loss. It then has one command in flight at a time, even if its turn has expired: a slow function that
     * ran behind each attempt would make it miss each turn.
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
