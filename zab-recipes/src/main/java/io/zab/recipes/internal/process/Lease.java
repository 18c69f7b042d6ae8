package io.zab.recipes.internal.process;

/** The local validity of one session, in {@link Scheduler#leaseTime}. Once it has run out it never returns. Any thread. */
public final class Lease {
    private final long session;
    private final Scheduler clock;
    private long validUntil;
    private boolean ended;

    Lease(long session, Scheduler clock, long validUntil) {
        this.session = session;
        this.clock = clock;
        this.validUntil = validUntil;
    }

    public long session() {
        return session;
    }

    public boolean isValid() {
        return isValidBefore(Long.MAX_VALUE);
    }

    /** Returns whether the lease is valid and the deadline has not been reached, with one reading of the clock. */
    synchronized boolean isValidBefore(long deadline) {
        long now = clock.leaseTime();
        ended |= now >= validUntil;
        return !ended && now < deadline;
    }

    synchronized long remainingNanos() {
        return validUntil - clock.leaseTime();
    }

    /** Has no effect if the lease has run out. */
    synchronized void extendTo(long time) {
        if (isValid()) {
            validUntil = Math.max(validUntil, time);
        }
    }

    synchronized void end() {
        ended = true;
    }
}
