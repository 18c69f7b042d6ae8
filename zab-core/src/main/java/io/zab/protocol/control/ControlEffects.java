package io.zab.protocol.control;

import org.jspecify.annotations.Nullable;

/** What {@link Control} asks of its driver. No effect may block. */
public interface ControlEffects {
    /** Proposes a no-op record, which may be lost. */
    void announce(Announcement announcement);

    /** Proposes an activation record, which may be lost. */
    void activate(MountVersion mount);

    /** Reports why one of this node's automatic versions is not active, or null once all are. */
    void mountsPending(@Nullable String reason);

    /** Stops this node, which is a voter and has skipped data. */
    void stopIncomplete();

    void warn(String text);
}
