package io.zab.runtime;

import io.zab.protocol.PayloadLimit;
import io.zab.protocol.PeerStatus;
import io.zab.protocol.peer.Peer;
import io.zab.runtime.admission.Permits;
import io.zab.runtime.support.NodeLog;
import io.zab.transport.Hello;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Publishes the cluster's {@link PayloadLimit} to the other threads, and estimates it until the log has one. */
final class PayloadLimitWatch {
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final NodeConfig config;
    private final Permits permits;
    private final NodeLog log;

    /** The limit in this node's log, or 0. */
    private volatile int sealed;

    /** The limit for hellos and send queues until the log has one. A linked member of a cluster supplies it. */
    private volatile int assumed;

    /** The highest limit of a linked peer. It counts until this node is first ready, because its log is behind. */
    private volatile int reported;

    private volatile boolean caughtUp;

    // Confined to the protocol thread.
    private @Nullable String loggedObstacle;
    private int logged;
    private long repeatedNanos = System.nanoTime();

    PayloadLimitWatch(NodeConfig config, int sealed, Permits permits, NodeLog log) {
        this.config = config;
        this.sealed = sealed;
        this.assumed = config.payloadBytesMax();
        this.permits = permits;
        this.log = log;
        permits.allowPayload(Math.min(sealed, config.payload().ownMax()));
    }

    /** Call this before the protocol thread starts. */
    void configure(Peer peer) {
        peer.payloadLimit().hold(true);
        peer.payloadLimit().admitUpTo(config.payload().ownMax());
        peer.payloadLimit().request(config.payload().requested());
    }

    // ---- Any thread

    /** Returns the largest payload that this node may propose. */
    int forProposals() {
        int ahead = caughtUp ? 0 : reported;
        int cluster = sealed;
        return Math.min(
                Math.max(ahead, cluster > 0 ? cluster : config.payloadBytesMax()),
                config.payload().ownMax());
    }

    synchronized void onLinkedHello(Hello theirs) {
        if (theirs.formation() != null
                && theirs.payloadBytesMax() > 0
                && theirs.payloadBytesMax() <= PayloadLimit.BYTES_MAX) {
            assumed = theirs.payloadBytesMax();
        }
        int limit = Math.min(theirs.payloadBytesMax(), config.payload().ownMax());
        if (!caughtUp && theirs.formation() != null && limit > reported) {
            permits.allowPayload(limit);
            reported = limit;
        }
    }

    int forHello() {
        int cluster = sealed;
        return cluster > 0 ? cluster : assumed;
    }

    /** Returns the limit that the transport's queues must allow for. */
    int forQueues() {
        return Math.max(forHello(), config.payloadBytesMax());
    }

    // ---- Protocol thread

    void update(Peer peer, PeerStatus status, long now) {
        int limit = peer.payloadLimit().current();
        permits.allowPayload(Math.min(limit, config.payload().ownMax()));
        sealed = limit;
        if (status.ready()) {
            caughtUp = true;
        }
        if (limit > 0 && limit != logged) {
            logLimit(limit);
            logged = limit;
        }
        if (status.leader() == null || !status.ready() || now - repeatedNanos < REPEAT_NANOS) {
            return;
        }
        repeatedNanos = now;
        String obstacle =
                config.payload().requested() > limit ? peer.payloadLimit().obstacle() : null;
        if (obstacle != null && !obstacle.equals(loggedObstacle)) {
            log.info("the cluster's payload limit stays at " + limit + " bytes, because " + obstacle);
        }
        loggedObstacle = obstacle;
    }

    private void logLimit(int limit) {
        String text = "the cluster's payload limit is " + limit + " bytes";
        if (limit > config.payload().ownMax()) {
            log.warn(
                    text + " and never falls. This node applies such payloads, but proposes at most "
                            + config.payload().ownMax() + " bytes. Remove its setting, or set "
                            + log.nameSettings("payloadBytesMax(" + limit + ")"),
                    null);
        } else if (logged > 0 || limit != config.payloadBytesMax()) {
            log.info(text);
        }
        if (limit > config.payloadBytesMax()) {
            config.memory()
                    .withPayload(limit)
                    .warnIfExceeded(log, Runtime.getRuntime().maxMemory());
        }
    }
}
