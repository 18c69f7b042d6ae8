package io.zab.transport.netty;

import io.zab.concurrent.RelayedLogger;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.LinkLoss;
import io.zab.transport.netty.loop.LogRate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.slf4j.Logger;

/**
 * Logs links as they come up and go down. Dial-only peers come and go in any number, so each kind of line about them
 * has one rate limit for all, and the suppressed lines are logged at DEBUG. Confined to the event loop.
 */
final class LinkLog {
    private static final Logger LOG = RelayedLogger.of(NettyTransport.class);

    private final String label;
    private final LinkListener listener;
    private final LogRate dialOnlyUp = new LogRate();
    private final LogRate dialOnlyDown = new LogRate();
    private final LogRate dialOnlyPlaintext = new LogRate();
    private final LogRate dialOnlyTimeouts = new LogRate();
    private boolean warnedOfLoopback;

    LinkLog(String label, LinkListener listener) {
        this.listener = listener;
        this.label = label;
    }

    /** Returns the start of a node's log lines. It names the cluster, because several may share a transport. */
    static String label(Hello own) {
        return "[" + own.cluster() + "] Peer " + own.peer();
    }

    void up(Hello mine, Hello theirs, Connection connection, boolean expectsTls) {
        if (!mine.heartbeat().equals(theirs.heartbeat())
                || !mine.followerTimeout().equals(theirs.followerTimeout())) {
            log(
                    theirs,
                    dialOnlyTimeouts,
                    true,
                    "heartbeat and follower timeout are " + describeTimeouts(mine) + " here, but "
                            + describeTimeouts(theirs) + " at peer " + theirs.peer()
                            + ". Use the same values on every peer");
        }
        String up = "link to " + name(theirs) + " at " + connection.remote() + " is up";
        if (expectsTls && connection.tls() == null) {
            log(theirs, dialOnlyPlaintext, true, up + " without TLS");
        } else {
            log(theirs, dialOnlyUp, false, up);
        }
    }

    void down(Hello theirs, LinkLoss loss, String reason) {
        log(theirs, dialOnlyDown, false, "link to " + name(theirs) + " is down, " + loss + ": " + reason);
    }

    /** Warns if this peer listens on loopback but has remote peers. Debian maps a host's own name to loopback. */
    void warnOfLoopback(SocketAddress listening, InetAddress other) {
        if (warnedOfLoopback || other.isLoopbackAddress()) {
            return;
        }
        if (listening instanceof InetSocketAddress own && own.getAddress().isLoopbackAddress()) {
            warnedOfLoopback = true;
            LOG.warn(
                    "{}: listening only on {}, which other hosts cannot reach, but connecting to {}. Set the"
                            + " listen address with {}",
                    label,
                    own,
                    other,
                    listener.nameSettings("NettyTransport.builder().bindHost(\"0.0.0.0\")"));
        }
    }

    private void log(Hello theirs, LogRate dialOnlyRate, boolean warn, String text) {
        String suffix = theirs.listens() ? "" : dialOnlyRate.admit(System.nanoTime());
        if (suffix == null) {
            LOG.debug("{}: {}", label, text);
        } else if (warn) {
            LOG.warn("{}: {}{}", label, text, suffix);
        } else {
            LOG.info("{}: {}{}", label, text, suffix);
        }
    }

    private static String name(Hello hello) {
        return (hello.listens() ? "peer " : "observer ") + hello.peer();
    }

    private static String describeTimeouts(Hello hello) {
        return hello.heartbeat().toMillis() + " and " + hello.followerTimeout().toMillis() + " ms";
    }
}
