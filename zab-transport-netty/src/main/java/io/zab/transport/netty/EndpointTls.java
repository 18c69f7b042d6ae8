package io.zab.transport.netty;

import io.zab.PeerId;
import io.zab.concurrent.RelayedLogger;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.netty.keys.Certificates;
import io.zab.transport.netty.keys.PeerChain;
import io.zab.transport.netty.keys.PeerIdentity;
import io.zab.transport.netty.keys.PeerTrust;
import io.zab.transport.netty.keys.TlsKeys;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The TLS side of one endpoint: its keys, its two threads and its encrypted connections. Methods that take a connection
 * run on the event loop.
 */
final class EndpointTls {
    private static final Logger LOG = RelayedLogger.of(NettyTransport.class);

    /** The minimum timeout for a handshake that includes TLS. */
    static final long HANDSHAKE_MILLIS_MIN = 3_000;

    private final Supplier<Hello> hello;
    private final PeerIdentity identity;
    private final CallerFilter callerFilter;
    private final boolean allowPlaintext;
    private final Executor loop;
    private final KeyReloader reloader;
    private final HandshakeWorker worker;

    /** Every open connection that is not known to be plaintext. The reloader's thread reads this too. */
    private final Set<TlsConnection> connections = ConcurrentHashMap.newKeySet();

    /** Loads and tests the keys, and throws a {@link io.zab.StartException} if they are unusable. */
    EndpointTls(
            Tls tls,
            CallerFilter callerFilter,
            boolean allowPlaintext,
            long reloadMillis,
            Supplier<Hello> hello,
            Executor loop) {
        this.hello = hello;
        this.identity = tls.identity();
        this.callerFilter = callerFilter;
        this.allowPlaintext = allowPlaintext;
        this.loop = loop;
        this.worker = new HandshakeWorker(LinkLog.label(hello.get()));
        this.reloader = new KeyReloader(tls, hello, reloadMillis, this::closeUntrusted);
    }

    void start(LinkListener listener) {
        Thread.UncaughtExceptionHandler onDeath = (_, failure) -> listener.failed(failure);
        worker.start(onDeath);
        reloader.start(onDeath);
        if (allowPlaintext) {
            LOG.warn(
                    "{}: accepting plaintext connections, so any client that reaches the port can act as a peer."
                            + " Once no node has plaintext links, restart each without {}",
                    LinkLog.label(hello.get()),
                    listener.nameSettings("allowPlaintext(true)"));
        }
    }

    KeyReloader reloader() {
        return reloader;
    }

    TlsKeys keys() {
        return reloader.keys();
    }

    HandshakeWorker worker() {
        return worker;
    }

    boolean allowsPlaintext() {
        return allowPlaintext;
    }

    void execute(Runnable task) {
        loop.execute(task);
    }

    /** Prepares an accepted connection, before it has read anything. */
    void accept(Connection connection) {
        var _ = attach(connection);
    }

    /**
     * Starts TLS on a new outbound connection, before it has read anything. It never falls back to plaintext.
     *
     * @param onSecured runs once the other side is authenticated and its certificate allows it to be {@code peer}
     */
    void dial(Connection connection, PeerId peer, Runnable onSecured, Runnable onOtherName) {
        attach(connection).dial(peer, onSecured, onOtherName);
    }

    private TlsConnection attach(Connection connection) {
        TlsConnection secured = new TlsConnection(this, connection);
        // Register before reading the keys, so that a concurrent reload either sees this connection or precedes it.
        connections.add(secured);
        connection.setTls(secured);
        connection.channel().pipeline().addFirst(secured);
        connection.channel().closeFuture().addListener(_ -> secured.onClosed());
        return secured;
    }

    /**
     * Takes over a connection from another endpoint of a shared port, which may have had older keys. Closes it and
     * returns false if this endpoint does not trust its certificate.
     */
    boolean adopt(TlsConnection connection) {
        connections.add(connection);
        KeyReloader.Loaded own = reloader.loaded();
        PeerTrust trust = own.keys().trust();
        String reason = trust == null ? null : whyUntrusted(connection.chain(), trust);
        // A supplied context does not reveal its trust, so the caller must try again until a newer one receives it.
        if (trust == null && connection.predates(own)) {
            reason = "another node of this port verified it with an earlier SSLContext";
        }
        if (reason != null) {
            connection.fail(reason);
        }
        return reason == null;
    }

    /** Stops tracking a connection that has closed, has moved or turned out to be plaintext. */
    void forget(TlsConnection connection) {
        connections.remove(connection);
    }

    /** Returns why the holder of {@code chain} cannot be {@code peer}, as far as the certificate shows, or null. */
    @Nullable
    String whyNot(PeerChain chain, PeerId peer) {
        return identity.whyNot(chain.leaf(), cluster(), peer);
    }

    String cluster() {
        return hello.get().cluster();
    }

    /** Returns why the holder of {@code chain} may not send {@code theirs} to a node of {@code cluster}, or null. */
    @Nullable
    String whyNot(PeerChain chain, String cluster, Hello theirs) {
        return identity.whyNot(chain.leaf(), cluster, theirs);
    }

    /** Returns why the {@link CallerFilter} refuses an inbound connection, or null. */
    @Nullable
    String whyNotCaller(PeerChain chain, Hello theirs, Connection connection) {
        try {
            InetSocketAddress source = (InetSocketAddress) connection.channel().remoteAddress();
            return callerFilter.whyNot(chain.leaf(), theirs, source.getAddress());
        } catch (RuntimeException e) {
            return "the check of callerFilter(...) threw " + e.getClass().getName();
        }
    }

    /** Closes the connections that depend on a removed certificate, and handshakes that may still use the old keys. */
    private void closeUntrusted(PeerTrust trust) {
        for (TlsConnection connection : connections) {
            String reason = whyUntrusted(connection.chain(), trust);
            if (reason != null) {
                execute(() -> {
                    // A connection that has moved to another endpoint is confined to that endpoint's loop.
                    if (connections.contains(connection)) {
                        connection.fail(reason);
                    }
                });
            }
        }
    }

    private static @Nullable String whyUntrusted(@Nullable PeerChain chain, PeerTrust trust) {
        if (chain == null) {
            return "the trusted certificates changed during the handshake";
        }
        return trust.wouldHaveTrusted(chain.certificates(), chain.verified())
                ? null
                : "the certificate " + Certificates.subject(chain.leaf()) + " from " + Certificates.issuer(chain.leaf())
                        + " is no longer trusted";
    }

    /** Stops both threads and waits for them, at most until {@code untilNanos}. */
    void close(long untilNanos) {
        reloader.close(untilNanos);
        worker.close(untilNanos);
    }
}
