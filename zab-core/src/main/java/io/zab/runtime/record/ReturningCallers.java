package io.zab.runtime.record;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets the callers that were answered together share their next command. They wake one after another, and would otherwise each
 * wake the record's thread, and fill the pipeline with commands of one update.
 *
 * <p>An update waits until as many have arrived as were answered, so a lone caller never waits. Any thread may use it. A race can
 * only shorten a wait, or extend it to its deadline.
 */
final class ReturningCallers {
    /** The time that each answered caller gets to return. */
    static final long CALLER_NANOS = 20_000;

    /** More callers fill their commands without waiting. */
    static final int CALLERS_MAX = 128;

    private final AtomicInteger missing = new AtomicInteger();
    private volatile long untilNanos;

    /** Set while the record's thread has a timer for the end of the wait. */
    private volatile boolean waiting;

    ReturningCallers(long now) {
        untilNanos = now;
    }

    /**
     * Called before the callers get their answers.
     *
     * @param tookNanos the time of their command, of which the wait takes at most half
     */
    void onAnswer(int callers, long tookNanos, long now) {
        boolean joinsGroup = untilNanos - now > 0;
        int expected = missing.updateAndGet(count -> joinsGroup ? count + callers : callers);
        untilNanos = expected > CALLERS_MAX ? now : now + Math.min(expected * CALLER_NANOS, tookNanos / 2);
    }

    /** Notes an update that has been queued, and returns whether it must wake the record's thread. */
    boolean onArrival() {
        return missing.updateAndGet(count -> Math.max(0, count - 1)) == 0 || !waiting;
    }

    /** Returns how much longer the record's thread should wait, or 0. It must run again after that time. */
    long beginWait(long now) {
        long left = untilNanos - now;
        boolean waits = left > 0 && missing.get() > 0;
        waiting = waits;
        return waits ? left : 0;
    }

    /** Called by the record's thread whenever it runs, before it looks for updates. */
    void endWait() {
        waiting = false;
    }
}
