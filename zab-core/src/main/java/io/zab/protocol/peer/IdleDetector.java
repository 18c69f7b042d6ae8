package io.zab.protocol.peer;

import io.zab.Zxid;
import io.zab.protocol.state.PeerContext;
import io.zab.protocol.state.PeerRole;

/**
 * Decides whether a peer is idle, so that its driver may sleep until the next heartbeat or ping. A timeout that this
 * class overlooks is late by at most one heartbeat interval.
 */
final class IdleDetector {
    /** More rounds in one heartbeat interval are a load of reads. Waking the driver for each would slow them down. */
    static final int ROUNDS_MAX = 32;

    private final PeerContext context;
    private final long heartbeat;
    private long activeAt;
    private long countedSince;
    private int rounds;
    private int links;
    private Zxid last = Zxid.NONE;

    IdleDetector(PeerContext context) {
        this.context = context;
        heartbeat = context.settings.timings().heartbeat().toNanos();
    }

    /**
     * Returns the time until the role's next periodic work, or 0 if the peer is not idle. Called once per full round.
     *
     * @param serving whether the peer is ready and not shutting down
     */
    long afterRound(PeerRole role, boolean serving) {
        long now = context.protocolNanos();
        if (now - countedSince >= heartbeat) {
            countedSince = now;
            rounds = 0;
        }
        if (++rounds > ROUNDS_MAX || !serving || hasChanged() || hasWork()) {
            activeAt = now;
        }
        // Staying awake for a while spares consecutive writes a wake-up each.
        if (now - activeAt < heartbeat / 2 || !context.barriers.isEmpty()) {
            return 0;
        }
        // The shortest timeout is four heartbeat intervals, so frequent rounds resume well before any expires.
        return role.idleNanos(heartbeat + heartbeat / 2);
    }

    void afterShortRound() {
        rounds++;
    }

    private boolean hasChanged() {
        boolean changed = links != context.links.all().size() || !last.equals(context.history.last());
        links = context.links.all().size();
        last = context.history.last();
        return changed;
    }

    private boolean hasWork() {
        return context.submissions.unsettled() > 0
                || !context.feed.applied().equals(context.history.last())
                || context.diskWaitNanos() > 0
                || !context.transferWaiters.isEmpty();
    }
}
