package io.zab.transport.netty;

import java.util.random.RandomGenerator;

/**
 * Exponential backoff between connection attempts. It starts short, because a crashed process usually restarts soon.
 * Jitter keeps two peers that lost their link together from always reconnecting at the same moment.
 */
final class Backoff {
    private static final long FIRST_MILLIS = 20;
    static final long MAX_MILLIS = 500;

    /** The pause after a shared port had no node of this cluster. Each such attempt costs its process a handshake. */
    static final long NOT_OPEN_MILLIS = 5_000;

    private final RandomGenerator random;
    private long nextMillis = FIRST_MILLIS;
    private long afterLinkMillis = FIRST_MILLIS;

    Backoff(RandomGenerator random) {
        this.random = random;
    }

    /** Returns the delay before the next attempt, in milliseconds. */
    long next() {
        long wait = nextMillis;
        nextMillis = Math.min(MAX_MILLIS, nextMillis * 2);
        return wait * 3 / 4 + random.nextLong(wait / 2);
    }

    /** Lengthens the next delay. That hardly delays the link, because a node connects to its peers when it opens. */
    void onClusterNotOpen() {
        nextMillis = NOT_OPEN_MILLIS;
    }

    /**
     * Forgets the failed attempts before this link. The delay starts higher only after a series of short-lived links,
     * so a peer that crashes soon after it connected is still probed at once.
     */
    void onLinkDown(boolean wasStable) {
        afterLinkMillis = wasStable ? FIRST_MILLIS : Math.min(MAX_MILLIS, afterLinkMillis * 2);
        nextMillis = afterLinkMillis;
    }
}
