package io.zab.runtime.support;

import io.zab.concurrent.LogQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coverage marks: runtime code paths that the tests with real threads must reach. Each hit is logged at TRACE by
 * {@link #LOGGER}, with the mark as the only argument. Thread-safe.
 */
public enum RuntimeMark {
    /** A caller waited for a permit. */
    WAITED_FOR_CAPACITY,
    /** A caller was rejected because no permit was available. */
    REJECTED_AS_OVERLOADED,
    /** A proposal was applied after its outcome had been reported as unknown. */
    APPLIED_AFTER_ITS_OUTCOME,
    /** The deadline of a read passed while it waited for the state machine. */
    READ_EXPIRED_IN_THE_QUEUE,
    /** The node was closed while committed transactions waited to be applied. */
    CLOSED_WITHIN_A_BATCH,
    /** The state machine threw, and the node stops. */
    STATE_MACHINE_FAILED,
    /** A snapshot could not be opened for restoring, so the node waits for a newer one. */
    SNAPSHOT_UNOPENED,
    /** A snapshot could not be written, and the node keeps running. */
    SNAPSHOT_FAILED,
    /** The node was closed while a snapshot was being written. */
    SNAPSHOT_GIVEN_UP,
    /** A snapshot was due while the previous one was still being written. */
    SNAPSHOT_STILL_WRITTEN,
    /** The log thread got a disk error, and the node stops. */
    LOG_FAILED,
    /** Free disk space was below the reserve. */
    DISK_LOW,
    /** A low disk has enough free space again. */
    DISK_NO_LONGER_LOW,
    /** A leader with a low disk requested a leadership transfer. */
    TRANSFER_FOR_LOW_DISK,
    /** The application's executor rejected a task. */
    EXECUTOR_REFUSED,
    /** A closing node took over callbacks that its executor had not started. */
    TURN_TAKEN_OVER,
    /** A callback threw, and the node keeps running. */
    CALLBACK_THREW,
    /** A callback closed its own node. */
    CLOSED_BY_A_CALLBACK,
    /** The state machine closed its own node. */
    CLOSED_BY_THE_STATE_MACHINE,
    /** A thread was interrupted because it stayed in application code while the node closed. */
    THREAD_INTERRUPTED;

    /** The name of the logger that receives the hits. */
    public static final String LOGGER = "io.zab.runtime.RuntimeMark";

    private static final Logger LOG = LoggerFactory.getLogger(LOGGER);

    /** Loads this class early, because many marks are hit when memory is exhausted. */
    public static void load() {}

    public void hit() {
        try {
            if (LOG.isTraceEnabled()) {
                LogQueue.SHARED.add(1, 0, () -> LOG.trace("mark={}", this));
            }
        } catch (RuntimeException | Error _) {
            // As in NodeLog, a failing logger must not stop a node.
        }
    }
}
