package io.zab.transport.netty;

import java.util.random.RandomGenerator;

/**
 * Exponential backoff between connection attempts. It starts short, because a crashed process usually restarts soon.
 * Jitter keeps two peers that lost their link together from always reconnecting at the same moment.
 */
final class Backoff {
    private static final long FIRST_MILLIS = 20;
    private static final long MAX_MILLIS = 500;

    private final RandomGenerator random;
    private long nextMillis = FIRST_MILLIS;

    Backoff(RandomGenerator random) {
        this.random = random;
    }

    /** Returns the delay before the next attempt, in milliseconds. */
    long next() {
        long wait = nextMillis;
        nextMillis = Math.min(MAX_MILLIS, nextMillis * 2);
        return wait * 3 / 4 + random.nextLong(wait / 2);
    }

    /** Returns to the shortest delay, after a link has been stable. */
    void reset() {
        nextMillis = FIRST_MILLIS;
    }
}
