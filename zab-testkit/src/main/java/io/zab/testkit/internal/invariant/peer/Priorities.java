package io.zab.testkit.internal.invariant.peer;

/** The election priorities that report a state machine's health. They are restated here so that a change in the protocol fails a check. */
final class Priorities {
    /** The state machine is stalled, restoring or out of service. */
    static final int BLOCKED = Integer.MIN_VALUE;
    /** The state machine replays a long log, or was stalled recently. */
    static final int RECOVERED = BLOCKED + 1;
    /** The peer cannot write a full copy of its database. */
    static final int CANNOT_EXPORT = BLOCKED + 2;
    /** The peer's rows differ from those of a majority. */
    static final int ROWS_DIFFER = BLOCKED + 3;

    private Priorities() {}
}
