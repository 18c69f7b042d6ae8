package io.zab.protocol;

/**
 * A read barrier: one application read as the protocol sees it. Instances are compared by identity. The runtime's
 * implementation also holds the read function and its future.
 */
public interface ReadRequest {
    /** Returns the deadline, on the clock passed to {@code Peer.tick}. */
    long deadlineNanos();

    /** The progress of a read, reported when it fails. */
    enum Phase {
        /** Waiting to send a read index request to a leader. */
        WAITING,
        /** Waiting for the leader's reply. */
        ASKED,
        /** The read index is known, but the application has not yet reported the read as done. */
        WAITING_FOR_APPLY,
        /** A local read waits until this process is ready for the first time. */
        CATCHING_UP
    }
}
