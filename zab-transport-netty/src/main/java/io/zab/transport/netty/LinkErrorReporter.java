package io.zab.transport.netty;

import io.zab.PeerId;
import io.zab.transport.LinkListener;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports failures to establish a link to the log and the listener. Reports are rate-limited, so that a client that
 * connects repeatedly cannot flood the log or the protocol's mailbox. Confined to the event loop.
 */
final class LinkErrorReporter {
    private static final Logger LOG = LoggerFactory.getLogger(NettyTransport.class);
    /** The initial interval between repeated log lines. It doubles after each repetition. */
    private static final long LOG_AGAIN_NANOS = Duration.ofSeconds(10).toNanos();

    private static final long LOG_AGAIN_NANOS_MAX = Duration.ofMinutes(10).toNanos();
    private static final long NOTIFY_AGAIN_NANOS = Duration.ofMillis(20).toNanos();

    enum Kind {
        /** The peer is unreachable, which is expected while it is down. */
        UNREACHABLE,
        /** This side refused the link. An operator may have to fix the configuration. */
        REFUSED,
        /** The other side refused the link. */
        REFUSED_THERE
    }

    private record Subject(Kind kind, @Nullable PeerId peer) {}

    private static final class RateLimit {
        private long loggedNanos;
        private long notifiedNanos;
        private long unlogged;
        private long repeatNanos = LOG_AGAIN_NANOS;
    }

    private final PeerId self;
    private final LinkListener listener;
    // Bounded: one entry per kind for each configured peer and for unknown peers.
    private final Map<Subject, RateLimit> rateLimits = new HashMap<>();

    LinkErrorReporter(PeerId self, LinkListener listener) {
        this.self = self;
        this.listener = listener;
    }

    /**
     * Reports why a link could not be established.
     *
     * @param peer the configured peer, or null if it is unknown
     */
    void report(Kind kind, @Nullable PeerId peer, String reason) {
        long now = System.nanoTime();
        Subject subject = new Subject(kind, peer);
        boolean first = !rateLimits.containsKey(subject);
        RateLimit it = rateLimits.computeIfAbsent(subject, any -> new RateLimit());
        if (first || now - it.notifiedNanos >= NOTIFY_AGAIN_NANOS) {
            it.notifiedNanos = now;
            listener.unreachable(peer, reason);
        }
        if (first || now - it.loggedNanos >= it.repeatNanos) {
            log(kind, reason, it.unlogged);
            it.repeatNanos = first ? LOG_AGAIN_NANOS : Math.min(2 * it.repeatNanos, LOG_AGAIN_NANOS_MAX);
            it.loggedNanos = now;
            it.unlogged = 0;
        } else {
            it.unlogged++;
        }
    }

    /** Resets the rate limit for a peer whose link came up. */
    void forget(PeerId peer) {
        rateLimits.keySet().removeIf(subject -> peer.equals(subject.peer));
    }

    private void log(Kind kind, String reason, long unlogged) {
        String times = unlogged == 0 ? "" : " (" + unlogged + " more times since the last such line)";
        if (kind == Kind.UNREACHABLE) {
            LOG.info("Peer {}: {}{}", self, reason, times);
        } else {
            LOG.warn("Peer {}: {}{}", self, reason, times);
        }
    }
}
