package io.zab.protocol;

import io.zab.PeerId;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** A request to change the voters. {@link Effects#changed} completes it exactly once. */
public interface ChangeRequest {
    /** Returns the peers that should be voters afterwards. Some may be voters already. */
    SortedSet<PeerId> added();

    /** Returns the peers that should not be voters afterwards. Some may not be voters now. */
    SortedSet<PeerId> removed();

    /** Returns whether the caller asserts that every new voter will list all new voters at its next start. */
    boolean settingsUpdated();

    /**
     * Returns why the driver does not let an added peer vote yet, with the remedy, or null. The leader asks in each round
     * once that peer holds the log, and the request waits meanwhile.
     */
    default @Nullable String unreadyReason(PeerId added) {
        return null;
    }

    /** Returns whether the peer's state is considered wrong (rule C7). */
    default boolean isOutOfService(PeerId peer) {
        return false;
    }

    /** Returns why the transport refuses a running process with this id, or null. */
    default @Nullable String refusal(PeerId peer) {
        return null;
    }

    /** Returns the last error that may explain why this peer has no link or no session, or null. */
    default @Nullable String lastError(PeerId peer) {
        return null;
    }

    /** Returns the deadline, on the clock passed to {@code Peer.tick}. */
    long deadlineNanos();
}
