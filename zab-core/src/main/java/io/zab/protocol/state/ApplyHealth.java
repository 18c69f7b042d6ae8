package io.zab.protocol.state;

import io.zab.protocol.Mark;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether the application's state machine is stalled, as reported by the driver. Peers announce this through
 * their election priority, which needs no new message. It affects only liveness.
 *
 * <p>A peer keeps a low priority for a while after a stall. If one transaction is slow on every node, all nodes have a
 * low priority by the time the leader looks for a successor, so the leadership stays where it is.
 */
public final class ApplyHealth {
    /** The priority of a peer whose state machine is stalled or restoring a snapshot. */
    public static final int BLOCKED = Integer.MIN_VALUE;

    /** The priority of a peer whose state machine replays a long log or was stalled recently, and of a closing leader. Configured priorities rank above it. */
    public static final int RECOVERED = BLOCKED + 1;

    /** The priority of a peer that cannot write a full copy of its database (rule D9). */
    public static final int CANNOT_EXPORT = RECOVERED + 1;

    /** The priority of a peer whose rows differ from a majority's. It sends a full copy only if no healthy voter can. */
    static final int ROWS_DIFFER = CANNOT_EXPORT + 1;

    public static final int HEALTHY = ROWS_DIFFER + 1;

    /** How long a peer announces {@link #RECOVERED}, as a multiple of the disk-stall limit. */
    private static final int COOL_DOWN = 30;

    private final PeerContext context;
    private long stalledNanos;
    private long lastStalledAt;
    private int priority;
    private @Nullable String exportProblem;
    private boolean rowsDiffer;
    private long exportWantedUntil = Long.MIN_VALUE;

    ApplyHealth(PeerContext context) {
        this.context = context;
        this.priority = configuredPriority();
    }

    private int configuredPriority() {
        return Math.max(context.settings.priority(), HEALTHY);
    }

    /** Records the driver's report, and returns whether the priority has changed. */
    public boolean report(long nanos) {
        long limit = context.settings.timings().diskStall().toNanos();
        int before = priority;
        stalledNanos = nanos;
        if (nanos >= limit) {
            lastStalledAt = context.protocolNanos();
            priority = BLOCKED;
        } else if (priority <= RECOVERED) {
            priority = context.protocolNanos() - lastStalledAt < COOL_DOWN * limit ? RECOVERED : configuredPriority();
        }
        return priority != before;
    }

    /** Lowers the priority as after a stall. */
    public void avoidLeadership() {
        lastStalledAt = context.protocolNanos();
        priority = Math.min(priority, RECOVERED);
    }

    int priority() {
        int ceiling = exportRank() == HEALTHY ? priority : exportRank();
        return Math.min(priority, context.catchUp.isActive() ? RECOVERED : ceiling);
    }

    /** Like {@link #report}. */
    public boolean reportExport(@Nullable String problem) {
        boolean changed = (problem == null) != (exportProblem == null);
        exportProblem = problem;
        return changed;
    }

    /** Like {@link #report}. */
    public boolean reportRows(boolean differ) {
        boolean changed = differ != rowsDiffer;
        rowsDiffer = differ;
        return changed;
    }

    /** Ranks this peer as the sender of a full copy. */
    public int exportRank() {
        return exportProblem != null ? CANNOT_EXPORT : rowsDiffer ? ROWS_DIFFER : HEALTHY;
    }

    public boolean rowsDiffer() {
        return rowsDiffer;
    }

    /** A sender has found no export for its receiver. */
    public void onExportWanted() {
        exportWantedUntil = context.protocolNanos()
                + context.settings.timings().followerTimeout().toNanos();
    }

    /** Returns why a leader should give way to a voter above its {@link #exportRank}; null if no receiver waits in vain. */
    public @Nullable String exportReason() {
        String reason =
                exportRank() == ROWS_DIFFER ? "this node's rows differ from those of a majority" : exportProblem;
        return context.protocolNanos() < exportWantedUntil ? reason : null;
    }

    /** Returns the coverage mark for the current {@link #exportReason}. */
    public Mark exportMark() {
        return exportProblem == null ? Mark.HANDED_OVER_FOR_DIFFERING_ROWS : Mark.HANDED_OVER_FOR_A_BLOCKED_EXPORT;
    }

    /** Returns why a leader should transfer leadership; null if it need not. */
    public @Nullable String transferReason() {
        if (stalledNanos == Long.MAX_VALUE) {
            return "the state machine is out of service";
        }
        return isStalled()
                ? "state machine stalled: it has made no progress for " + stalledNanos / 1_000_000 + " ms"
                : context.catchUp.transferReason();
    }

    /** Returns the coverage mark for the current {@link #transferReason}. */
    public Mark transferMark() {
        if (stalledNanos == Long.MAX_VALUE) {
            return Mark.HANDED_OVER_WHILE_OUT_OF_SERVICE;
        }
        return isStalled() ? Mark.HANDED_OVER_FOR_AN_APPLY_STALL : Mark.HANDED_OVER_WHILE_CATCHING_UP;
    }

    private boolean isStalled() {
        return stalledNanos >= context.settings.timings().applyStall().toNanos();
    }
}
