package io.zab.recipes.internal.process.queue;

import java.util.concurrent.TimeUnit;

/** Compares the time of a consumer's handlers with that of its commits, to decide how far it takes ahead. Pure. */
final class Pace {
    /** A longer commit is an outage, which taking ahead cannot bridge. */
    private static final long COMMIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    /** Keeps one very slow handler from mattering for long. */
    private static final long HANDLER_NANOS_MAX = 10 * COMMIT_NANOS_MAX;
    /** A busy machine delays a thread for this long. */
    private static final long WAIT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    /** About the time that it takes to wake a thread. */
    private static final long BRIEF_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private final long commitNanosMax;
    // Moving averages. Handlers count as slow until about a dozen were quick.
    private long handlerNanos = COMMIT_NANOS_MAX;
    private long commitNanos;
    private long threadNanos = COMMIT_NANOS_MAX;

    /** A message waits at most a quarter of its lease, so it has a handler before its first extension is due. */
    Pace(long leaseNanos) {
        commitNanosMax = Math.min(COMMIT_NANOS_MAX, leaseNanos / 8);
    }

    /**
     * @param inSlot how long the message occupied its slot
     * @param onThread the same without the wait for a thread
     */
    void onHandled(long inSlot, long onThread) {
        handlerNanos += (Math.min(inSlot, HANDLER_NANOS_MAX) - handlerNanos) / 4;
        threadNanos += (Math.min(onThread, HANDLER_NANOS_MAX) - threadNanos) / 4;
    }

    void onCommitted(long nanos) {
        commitNanos += (Math.min(nanos, commitNanosMax) - commitNanos) / 8;
    }

    /** Returns how many messages one handler finishes in one and a half commits; 0 if it takes more than three. */
    long messagesPerHandler() {
        return Math.round(1.5 * commitNanos / Math.max(1, handlerNanos));
    }

    /** Returns how long a message that was taken ahead may wait for a handler. */
    long waitNanosMax() {
        return Math.max(2 * commitNanos, WAIT_NANOS_MIN);
    }

    /** Returns whether a handler ends sooner than another thread would wake. */
    boolean areHandlersBrief() {
        return threadNanos < BRIEF_NANOS;
    }
}
