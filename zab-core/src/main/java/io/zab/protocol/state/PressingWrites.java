package io.zab.protocol.state;

import io.zab.message.RequestBlock;
import io.zab.protocol.WriteBacklog;
import io.zab.protocol.WriteRequest;

/**
 * Finds, in one pass over a peer's unfinished writes, whether a further wait for slow nodes could make one fail (rule L14).
 *
 * <p>A write is <em>pressing</em> once it has used half of its timeout, or while these writes hold half of the permits and its
 * caller does not wait for one. The other half leaves time for the leader to learn of it, and to commit the backlog. Reads hold
 * permits too, but do not count, because they need no commit.
 */
final class PressingWrites {
    /** Beside any import, a few writes use half of a shorter timeout. So it takes a batch of those. */
    private static final long SHORT_TIMEOUT_NANOS = 4_000_000_000L;

    private final long now;
    private final int batchBytes;
    private final WriteBacklog backlog;
    private int count;
    private long bytes;
    private boolean anyFailsWhenFull;
    private long lateBytes;
    private boolean found;

    PressingWrites(WriteBacklog backlog, long now, int batchBytes) {
        this.now = now;
        this.batchBytes = batchBytes;
        this.backlog = backlog;
        backlog.delayed().forEach(this::add);
    }

    void add(WriteRequest request) {
        if (found) {
            return;
        }
        long timeoutNanos = request.timeoutNanos();
        int size = request.payload().remaining();
        count++;
        bytes += size;
        anyFailsWhenFull |= request.failsWhenFull();
        if (anyFailsWhenFull && holdHalfOfThePermits()) {
            found = true;
        } else if (timeoutNanos > 0 && request.deadlineNanos() - now <= timeoutNanos / 2) {
            lateBytes += RequestBlock.sizeOf(size);
            found = timeoutNanos >= SHORT_TIMEOUT_NANOS || lateBytes >= batchBytes;
        }
    }

    /** A single write is no backlog, however large. */
    private boolean holdHalfOfThePermits() {
        return count > 1 && (count > backlog.requestsMax() / 2 || bytes > backlog.bytesMax() / 2);
    }

    boolean found() {
        return found;
    }
}
