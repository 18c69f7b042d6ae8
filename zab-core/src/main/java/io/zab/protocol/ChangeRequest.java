package io.zab.protocol;

import io.zab.PeerId;
import java.util.SortedSet;

/** A request to change the voters. {@link Effects#changed} completes it exactly once. */
public interface ChangeRequest {
    /** Returns the peers that should be voters afterwards. Some may be voters already. */
    SortedSet<PeerId> added();

    /** Returns the peers that should not be voters afterwards. Some may not be voters now. */
    SortedSet<PeerId> removed();

    /** Returns whether the caller asserts that every new voter will list all new voters at its next start. */
    boolean settingsUpdated();

    /** Returns the deadline, on the clock passed to {@link Peer#tick}. */
    long deadlineNanos();
}
