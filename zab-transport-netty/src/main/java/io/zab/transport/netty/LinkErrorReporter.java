package io.zab.transport.netty;

import io.zab.PeerId;
import io.zab.concurrent.RelayedLogger;
import io.zab.transport.LinkListener;
import io.zab.transport.netty.loop.LogRate;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports failures to establish a link to the log and the listener. Reports are rate-limited, so that a client that
 * connects repeatedly cannot flood the log or the protocol's mailbox. Confined to the event loop.
 */
final class LinkErrorReporter {
    private static final Logger LOG = RelayedLogger.of(NettyTransport.class);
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
        private final LogRate log = new LogRate();
        private long notifiedNanos;
    }

    private final String label;
    private final LinkListener listener;
    // Bounded: one entry per kind for each peer with a known address, and for all other peers together.
    private final Map<Subject, RateLimit> rateLimits = new HashMap<>();

    LinkErrorReporter(String label, LinkListener listener) {
        this.label = label;
        this.listener = listener;
    }

    /**
     * Reports why a link could not be established.
     *
     * @param peer a peer with a known address, or null for any other
     */
    void report(Kind kind, @Nullable PeerId peer, String reason) {
        long now = System.nanoTime();
        Subject subject = new Subject(kind, peer);
        boolean first = !rateLimits.containsKey(subject);
        RateLimit it = rateLimits.computeIfAbsent(subject, _ -> new RateLimit());
        if (first || now - it.notifiedNanos >= NOTIFY_AGAIN_NANOS) {
            it.notifiedNanos = now;
            listener.unreachable(peer, reason);
        }
        String times = it.log.admit(now);
        if (times != null) {
            log(kind, listener.nameSettings(reason), times);
        }
    }

    /** Drops the rate limits of a peer whose link came up, or whose address is forgotten. */
    void forget(PeerId peer) {
        rateLimits.keySet().removeIf(subject -> peer.equals(subject.peer));
    }

    private void log(Kind kind, String reason, String times) {
        if (kind == Kind.UNREACHABLE) {
            LOG.info("{}: {}{}", label, reason, times);
        } else {
            LOG.warn("{}: {}{}", label, reason, times);
        }
    }
}
