package io.zab.recipes.internal.process;

import java.util.concurrent.atomic.AtomicLong;

/** The local validity of one session, in {@link Scheduler#leaseTime}. Once it has run out it never returns. Any thread. */
public final class Lease {
    private static final long ENDED = Long.MIN_VALUE;

    private final long session;
    private final Scheduler clock;
    private final AtomicLong validUntil;

    Lease(long session, Scheduler clock, long validUntil) {
        this.session = session;
        this.clock = clock;
        this.validUntil = new AtomicLong(validUntil);
    }

    public long session() {
        return session;
    }

    public boolean isValid() {
        return isValidBefore(Long.MAX_VALUE);
    }

    /** Returns whether the lease is valid and the deadline has not been reached, with one reading of the clock. */
    boolean isValidBefore(long deadline) {
        long now = clock.leaseTime();
        long until = validUntil.get();
        if (now >= until) {
            // A caller that has seen the end must never see a renewal that was in flight.
            until = validUntil.updateAndGet(latest -> now >= latest ? ENDED : latest);
        }
        return now < until && now < deadline;
    }

    long remainingNanos() {
        long until = validUntil.get();
        return until == ENDED ? 0 : until - clock.leaseTime();
    }

    /** Has no effect if the lease has run out. */
    void extendTo(long time) {
        validUntil.updateAndGet(until -> clock.leaseTime() >= until ? ENDED : Math.max(until, time));
    }

    void end() {
        validUntil.set(ENDED);
    }
}
