package io.zab.protocol.state;

import io.zab.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the state machine is catching up: it restores a snapshot, or the peer is not ready and needs more than a
 * follower timeout to apply its log. Such a leader would serve nothing meanwhile. It affects only liveness.
 */
public final class CatchUp {
    /** The estimate until the application has applied a transaction. */
    private static final long FIRST_RECORD_NANOS = 100_000;

    private final PeerContext context;
    private boolean active;
    private long since;
    private Zxid replayStart = Zxid.NONE;

    CatchUp(PeerContext context) {
        this.context = context;
    }

    boolean isActive() {
        return active;
    }

    /** Returns whether {@link #isActive} has changed. */
    public boolean update() {
        boolean was = active;
        boolean restoring = context.feed.isReplacingState();
        // The lower limit for the end keeps a wavering estimate from changing the priority in each round.
        active = restoring || (!context.submissions.open() && needsLongerThan(was ? timeout() / 2 : timeout()));
        if (active && !was) {
            since = context.protocolNanos();
            replayStart = context.feed.applied();
        }
        if (restoring) {
            replayStart = context.feed.cursor();
        }
        return active != was;
    }

    private boolean needsLongerThan(long nanos) {
        long measured = context.driver.recordNanos().getAsLong();
        return context.history.recordsAfter(context.feed.applied())
                > nanos / (measured > 0 ? measured : FIRST_RECORD_NANOS);
    }

    private long timeout() {
        return context.settings.timings().followerTimeout().toNanos();
    }

    /**
     * Returns why a leader should transfer leadership; null if it need not. The first follower timeout is tolerated, because
     * most restores are short, and the first transactions of a process are slow.
     */
    @Nullable
    String transferReason() {
        if (!active || context.protocolNanos() - since < timeout()) {
            return null;
        }
        return context.feed.isReplacingState()
                ? "the state machine is restoring a snapshot"
                : "the state machine is replaying the log";
    }

    /** Returns the progress of a long replay as an addition to a reason, or an empty string. */
    public String describeReplay() {
        Zxid applied = context.feed.applied();
        if (!active || context.feed.isReplacingState() || !applied.isBefore(context.history.committed())) {
            return "";
        }
        long total = context.history.recordsAfter(replayStart);
        return "; replaying the log: " + (total - context.history.recordsAfter(applied)) + " of " + total + " records";
    }
}
