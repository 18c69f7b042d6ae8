package io.zab.protocol.leader;

import io.zab.Zxid;
import io.zab.message.Batch;
import io.zab.protocol.PeerSettings;
import java.util.ArrayDeque;

/**
 * The newest part of the log, which a node may lack without being slow (rule L14).
 *
 * <p>The lead is what the leader proposes in half of the rule's timeout, so that distance does not limit the rate. It is at least a
 * little more than the largest batch, unless the leader's link may be slow. It then still allows a second large batch, which keeps
 * that link busy.
 */
final class Lead {
    private record Proposed(Zxid last, int bytes) {}

    private final PeerSettings.Limits limits;
    private final long timeoutNanos;

    /** The newest batches, which together are less than the lead. */
    private final ArrayDeque<Proposed> newest = new ArrayDeque<>();

    private long newestBytes;
    private Zxid required = Zxid.NONE;

    /** About the bytes proposed within the timeout before {@link #proposedAt}, as a decaying sum. */
    private long recentBytes;

    private long proposedAt;

    Lead(PeerSettings.Limits limits, long timeoutNanos) {
        this.limits = limits;
        this.timeoutNanos = timeoutNanos;
    }

    /** The end of the last batch before the lead, or {@link Zxid#NONE} while the leader is within its first lead. */
    Zxid required() {
        return required;
    }

    void onProposed(Batch batch, long now, boolean linkMayBeSlow) {
        int bytes = limits.weigh(batch);
        double decayed = Math.min(1, (double) (now - proposedAt) / timeoutNanos);
        recentBytes += bytes - Math.round(recentBytes * decayed);
        proposedAt = now;
        newest.addLast(new Proposed(batch.last(), bytes));
        newestBytes += bytes;
        while (!newest.isEmpty() && isExceeded(linkMayBeSlow)) {
            required = newest.getFirst().last;
            newestBytes -= newest.removeFirst().bytes;
        }
    }

    private boolean isExceeded(boolean linkMayBeSlow) {
        if (newestBytes < recentBytes / 2) {
            return false;
        }
        return newestBytes >= (long) limits.batchBytesMax() + limits.packedBytesMax()
                || (linkMayBeSlow && newestBytes - newest.getFirst().bytes >= limits.packedBytesMax() / 2);
    }
}
