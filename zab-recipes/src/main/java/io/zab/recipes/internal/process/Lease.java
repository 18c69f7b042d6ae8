package io.zab.recipes.internal.process;

/** The local validity of one session. Once it has run out it never returns. Any thread. */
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

    public synchronized boolean isValid() {
        ended |= clock.now() >= validUntil;
        return !ended;
    }

    synchronized long validUntil() {
        return validUntil;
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
