package io.zab.protocol.state;

import io.zab.message.RequestBlock;
import io.zab.protocol.WriteBacklog;
import io.zab.protocol.WriteRequest;

/**
 * Finds, in one pass over a peer's unfinished writes, whether a further wait for slow nodes could make one fail (rule L14).
 *
 * <p>A write is <em>pressing</em> once it has used half of its timeout, or while half of the permits are taken and its caller does
 * not wait for one. The other half leaves time for the leader to learn of it, and to commit the backlog.
 */
final class PressingWrites {
    /** Beside any import, a few writes use half of a shorter timeout. So it takes a batch of those. */
    private static final long SHORT_TIMEOUT_NANOS = 4_000_000_000L;

    private final long now;
    private final int batchBytes;
    private final boolean halfFull;
    private long lateBytes;
    private boolean found;

    PressingWrites(WriteBacklog backlog, long now, int batchBytes) {
        this.now = now;
        this.batchBytes = batchBytes;
        halfFull = backlog.halfFull().getAsBoolean();
        backlog.delayed().forEach(this::add);
    }

    void add(WriteRequest request) {
        if (found) {
            return;
        }
        long timeoutNanos = request.timeoutNanos();
        if (halfFull && request.failsWhenFull()) {
            found = true;
        } else if (timeoutNanos > 0 && request.deadlineNanos() - now <= timeoutNanos / 2) {
            lateBytes += RequestBlock.sizeOf(request.payload().remaining());
            found = timeoutNanos >= SHORT_TIMEOUT_NANOS || lateBytes >= batchBytes;
        }
    }

    boolean found() {
        return found;
    }
}
