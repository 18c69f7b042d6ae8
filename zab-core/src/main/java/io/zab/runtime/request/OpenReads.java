package io.zab.runtime.request;

import io.zab.concurrent.Pinned;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the reads without an outcome, so that shutdown can fail them wherever they are queued. */
public final class OpenReads {
    private final Set<PendingRead<?>> open = ConcurrentHashMap.newKeySet();

    /** Registers a read before it is passed to the peer. Protocol thread. */
    public void add(PendingRead<?> read) {
        open.add(read);
    }

    /** Removes a read whose outcome is decided. Any thread. */
    public void remove(PendingRead<?> read) {
        Pinned.run(() -> open.remove(read));
    }

    /** Returns the remaining reads at shutdown. Protocol thread. */
    public List<PendingRead<?>> remaining() {
        return List.copyOf(open);
    }
}
