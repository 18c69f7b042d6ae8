package io.zab.protocol.peer;

import io.zab.Zxid;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;

/**
 * Decides whether a peer is idle, so that its driver may sleep until the next beat. A timeout that this class overlooks is
 * late by at most that time.
 */
final class IdleDetector {
    /** More rounds in one heartbeat interval are a load of reads. Waking the driver for each would slow them down. */
    static final int ROUNDS_MAX = 32;

    private final PeerContext context;
    private final long heartbeat;
    private long activeAt;
    private long countedBeat;
    private int rounds;
    private int links;
    private Zxid last = Zxid.NONE;

    IdleDetector(PeerContext context) {
        this.context = context;
        heartbeat = context.settings.timings().heartbeat().toNanos();
    }

    /**
     * Returns whether the peer is idle. Called once per full round.
     *
     * @param serving whether the peer is ready and not shutting down
     */
    boolean afterRound(PeerRole role, boolean serving) {
        long now = context.protocolNanos();
        if (countedBeat != context.beat.number()) {
            countedBeat = context.beat.number();
            rounds = 0;
        }
        rounds++;
        if (!serving || isActive()) {
            activeAt = now;
        }
        links = context.links.all().size();
        last = context.history.last();
        // Staying awake for a while spares consecutive writes a wake-up each.
        return now - activeAt >= heartbeat / 2 && waitsForNothing(role);
    }

    /** Whether neither a read nor the role needs frequent rounds. */
    boolean waitsForNothing(PeerRole role) {
        // The shortest timeout is four heartbeat intervals, so frequent rounds resume well before any expires.
        return context.barriers.isEmpty() && role.isIdle(heartbeat + heartbeat / 2);
    }

    /** Returns how long an idle peer may sleep. A sleep of more than a heartbeat interval would count as a pause. */
    long sleepNanos() {
        return Math.min(heartbeat, context.linkMonitor.nanosUntilDue());
    }

    void afterShortRound() {
        rounds++;
    }

    /** Whether the peer has work, or has had some since the last full round. */
    boolean isActive() {
        return rounds > ROUNDS_MAX
                || links != context.links.all().size()
                || !last.equals(context.history.last())
                || hasWork();
    }

    private boolean hasWork() {
        return context.submissions.unsettled() > 0
                || !context.feed.applied().equals(context.history.last())
                || context.diskWaitNanos() > 0
                || !context.transferWaiters.isEmpty();
    }
}
