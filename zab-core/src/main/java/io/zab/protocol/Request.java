package io.zab.protocol;

import java.nio.ByteBuffer;

/** One request of this node's application, as the protocol sees it. The runtime's keeps the future in it. */
public interface Request {
    /** The payload, from position 0. Not asked any more once the request has been settled. */
    ByteBuffer payload();

    /** Until when it wants to be waited for, on the clock of {@link Peer#tick}. */
    long deadlineNanos();

    /** The mount that the request is for; 0 is the application's state machine. */
    default int mount() {
        return 0;
    }

    /** Whether the payload travels in a no-op record, which no state machine sees and older versions ignore. */
    default boolean isAnnouncement() {
        return false;
    }
}
