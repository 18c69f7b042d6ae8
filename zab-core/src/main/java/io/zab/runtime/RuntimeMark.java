package io.zab.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Branches of the runtime that a set of runs with real threads must have taken, so that nobody mistakes "never tried" for "never failed". Each is a line at level TRACE of a logger
 * with the name of this class, and the only argument of that line. Any thread.
 */
public enum RuntimeMark {
    /** A caller waited, since too much was outstanding. */
    WAITED_FOR_ROOM,
    /** A caller that may not wait was refused, since too much was outstanding. */
    REFUSED_FOR_ROOM,
    /** A request was applied whose caller had been told that the outcome is unknown. */
    APPLIED_AFTER_ITS_OUTCOME,
    /** The deadline of a read passed while it waited for the state machine. */
    READ_EXPIRED_IN_THE_QUEUE,
    /** The node was closed while committed transactions waited to be applied. */
    CLOSED_WITHIN_A_BATCH,
    /** The state machine threw, and the node stops. */
    STATE_MACHINE_FAILED,
    /** A snapshot that was to be restored could not be opened; a later one is awaited. */
    SNAPSHOT_UNOPENED,
    /** A snapshot could not be written, and the node goes on. */
    SNAPSHOT_FAILED,
    /** The node was closed while a snapshot was written. */
    SNAPSHOT_GIVEN_UP,
    /** A snapshot was due while the one before was still written. */
    SNAPSHOT_STILL_WRITTEN,
    /** The disk failed the log thread, and the node stops. */
    LOG_FAILED,
    /** Less than the reserve was left on the disk. */
    DISK_LOW,
    /** A disk that was low had room again. */
    DISK_HAS_ROOM_AGAIN,
    /** A leader whose disk was low asked to hand over. */
    LOW_LEADER_MAKES_WAY,
    /** The application's executor did not take a task. */
    EXECUTOR_REFUSED,
    /** A node that closed took back what its executor had not begun. */
    TURN_TAKEN_OVER,
    /** A callback threw, and the node goes on. */
    CALLBACK_THREW,
    /** A callback closed its own node. */
    CLOSED_BY_A_CALLBACK,
    /** The state machine closed its own node. */
    CLOSED_BY_THE_STATE_MACHINE,
    /** A thread did not return from the application while the node closed, and was interrupted. */
    THREAD_INTERRUPTED;

    private static final Logger LOG = LoggerFactory.getLogger(RuntimeMark.class);

    /** Now, while there is memory for it: many of these branches are taken when there is none. */
    static void load() {}

    void hit() {
        try {
            LOG.trace("mark={}", this);
        } catch (RuntimeException | Error e) {
            // As in NodeLog: a logger that throws must not end a node.
        }
    }
}
