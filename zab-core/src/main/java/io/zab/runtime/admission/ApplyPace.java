package io.zab.runtime.admission;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits a node's proposals for one state machine to what it applies in a quarter of the follower timeout. Acquisitions,
 * refutations and the renewals of clients wait until the committed proposals are applied.
 *
 * <p>The cost of a batch's commands is unknown until some are applied. So a batch starts with a small window, which grows
 * as they complete, and shrinks again to what is in use. A slow network or disk does not lower the limit, but
 * each window takes at least one commit. Not thread-safe.
 */
final class ApplyPace {

    /** The commands of zab's own mounts are cheap, so this many are always admitted. That keeps batches large. */
    private static final int LIBRARY_WINDOW = 256;

    private static final int GROWTH = 4;
    private static final int BACKLOGS_PER_TIMEOUT = 4;

    private final int mount;
    private final boolean library;
    private final int firstWindow;
    private final int runningMin;
    private final long timeoutNanos;
    private final ApplyCosts costs;
    private final LongSupplier clock;

    /** The proposals that have started and have no outcome. */
    private int running;

    private long window;
    /** The most that were running since {@link #peakSince}. */
    private int peak;

    private long peakSince;
    /** Whether the window has held a proposal back since then. */
    private boolean limited;

    ApplyPace(int mount, int pacingWindow, Duration followerTimeout, ApplyCosts costs, LongSupplier clock) {
        this.library = mount >= ApplyCosts.LIBRARY_SLOT;
        this.mount = mount;
        this.firstWindow = library ? Math.max(LIBRARY_WINDOW, pacingWindow) : pacingWindow;
        this.runningMin = library ? LIBRARY_WINDOW : 1;
        this.timeoutNanos = followerTimeout.toNanos();
        this.costs = costs;
        this.clock = clock;
        this.window = firstWindow;
        this.peakSince = clock.getAsLong();
    }

    /** Returns whether another proposal may start. */
    boolean admits() {
        if (running < runningMin) {
            return true;
        }
        shrinkUnusedWindow();
        limited |= running >= window;
        return running < window && costs.nanos(mount) < timeoutNanos / BACKLOGS_PER_TIMEOUT / running;
    }

    /** Otherwise a trickle of cheap commands would keep the window open for a later batch of slow ones. */
    private void shrinkUnusedWindow() {
        long now = clock.getAsLong();
        if (now - peakSince >= timeoutNanos / 2) {
            long justified = now - peakSince >= timeoutNanos ? running : neededWindow();
            window = Math.max(firstWindow, Math.min(window, justified));
            peak = running;
            peakSince = now;
            limited = false;
        }
    }

    private long neededWindow() {
        return limited || library ? (long) GROWTH * peak : peak + peak / 4;
    }

    void onStarted() {
        peak = Math.max(peak, ++running);
    }

    void onCompleted() {
        running--;
        if (window < neededWindow()) {
            window += GROWTH - 1;
        }
    }
}
