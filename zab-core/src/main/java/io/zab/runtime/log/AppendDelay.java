package io.zab.runtime.log;

import io.zab.message.StoreOp;
import java.util.List;

/**
 * Decides whether a round wakes the log thread. On a dial-only observer, nothing usually waits for an append, and waking the
 * thread costs more than the write. Such appends therefore wait for the next regular round, and share one write (rule O7).
 * Confined to the protocol thread.
 */
final class AppendDelay {
    private boolean delaying;
    private long sinceNanos;

    /**
     * Returns whether the log thread must now perform all queued work.
     *
     * @param round the work that this round has added
     * @param delayNanos how long appends may wait, or 0 if the peer needs them
     */
    boolean isDue(List<LogWork> round, long delayNanos, long now) {
        if (!delaying && round.isEmpty()) {
            return false;
        }
        sinceNanos = delaying ? sinceNanos : now;
        delaying = now - sinceNanos < delayNanos && hasOnlyAppends(round);
        return !delaying;
    }

    private static boolean hasOnlyAppends(List<LogWork> round) {
        for (LogWork work : round) {
            if (!(work instanceof LogWork.Perform perform && perform.op() instanceof StoreOp.Append)) {
                return false;
            }
        }
        return true;
    }
}
