package io.zab.transport.netty;

import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.Future;
import io.zab.PeerAddress;
import io.zab.concurrent.RelayedLogger;
import io.zab.message.ClusterClaim;
import io.zab.transport.Hello;
import io.zab.transport.netty.codec.AddressCodec;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.codec.MalformedFrameException;
import io.zab.transport.netty.codec.ValueCodec;
import io.zab.transport.netty.keys.TlsFailures;
import io.zab.transport.netty.wire.Wire;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One attempt to connect to a peer: resolve its name, connect, run TLS if configured, send a hello, receive its hello,
 * send "ready". Each step has a timeout. The attempt either yields a link or reports its end to the
 * {@link PeerConnector}. Confined to the event loop.
 */
final class OutboundHandshake implements Phase {
    private static final Logger LOG = RelayedLogger.of(NettyTransport.class);

    /** The time to connect while another address waits for its turn. A stale address often answers nothing at all. */
    private static final long HURRIED_MILLIS = 500;

    private final NettyEndpoint endpoint;
    private final PeerConnector connector;
    private final PeerAddress address;
    private final int attempt;
    private final boolean toHint;
    private final long beganNanos = System.nanoTime();
    private boolean hurried;
    private @Nullable PeerAddress resolved;
    private @Nullable ChannelFuture connecting;
    private @Nullable Connection connection;
    private @Nullable Future<?> limit;
    private @Nullable Hello mine;
    private boolean ended;

    private OutboundHandshake(
            NettyEndpoint endpoint, PeerConnector connector, PeerAddress address, int attempt, boolean toHint) {
        this.endpoint = endpoint;
        this.connector = connector;
        this.address = address;
        this.attempt = attempt;
        this.toHint = toHint;
        this.hurried = toHint;
    }

    static OutboundHandshake to(NettyEndpoint endpoint, PeerConnector connector, PeerAddress address, int attempt) {
        return new OutboundHandshake(endpoint, connector, address, attempt, false);
    }

    static OutboundHandshake toHint(NettyEndpoint endpoint, PeerConnector connector, PeerAddress hint) {
        return new OutboundHandshake(endpoint, connector, hint, 0, true);
    }

    boolean isToHint() {
        return toHint;
    }

    boolean wentTo(PeerAddress literal) {
        return literal.equals(address) || literal.equals(resolved);
    }

    boolean hasConnected() {
        return connection != null;
    }

    long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    }

    /** Shortens the time to look up the name and to connect, because another address is known now. */
    void hurry() {
        if (!hurried && !ended && connection == null) {
            hurried = true;
            limitConnecting();
        }
    }

    private void limitConnecting() {
        limit(
                resolved == null ? "its name could not be looked up" : "no connection could be made",
                hurried ? Math.min(HURRIED_MILLIS, endpoint.connectMillis()) : endpoint.connectMillis());
    }

    PeerAddress address() {
        return address;
    }

    void start() {
        limitConnecting();
        var _ = endpoint.lookup(address.host())
                .whenComplete((found, failure) -> endpoint.execute(() -> {
                    if (!ended && failure != null) {
                        unknown(failure);
                    } else if (!ended) {
                        // Only one of a name's addresses may work, so each attempt tries the next.
                        connect(found[attempt % found.length]);
                    }
                }));
    }

    private void unknown(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        fail(cause instanceof UnknownHostException ? "its host name is unknown" : "its name lookup failed: " + cause);
    }

    private void connect(InetAddress host) {
        resolved = AddressCodec.literal(connector.peer, host, address.port());
        limitConnecting();
        long began = System.nanoTime();
        ChannelFuture future = endpoint.connect(new InetSocketAddress(host, address.port()), this);
        if (future.isDone() && !future.isSuccess()) {
            // No socket could be created, perhaps for lack of file descriptors. The channel has no event loop, so it
            // cannot be closed.
            onConnectFailure(future.cause(), began);
            return;
        }
        connecting = future;
        future.addListener(done -> {
            if (ended) {
                var _ = future.channel().close();
            } else if (done.cause() != null) {
                onConnectFailure(done.cause(), began);
            } else {
                onConnected(future.channel().pipeline().get(Connection.class));
            }
        });
    }

    private void onConnectFailure(Throwable failure, long sinceNanos) {
        if (ConnectFailures.isRefusal(failure, System.nanoTime() - sinceNanos)) {
            fail("connection refused, no process is listening on that port" + adviceOnName());
            connector.onRefused(this);
        } else {
            fail(failure.getMessage() == null ? failure.toString() : failure.getMessage());
        }
    }

    /** A peer listens where its name leads on its own host, which is 127.0.1.1 on Debian, for example. */
    private String adviceOnName() {
        if (resolved == null || !AddressCodec.dependsOnDns(address)) {
            return "";
        }
        return " of " + resolved.host() + ". If the peer is running, DNS is stale here, or its name resolves to another"
                + " address on its own host and it listens only there. In that case start it with"
                + " NettyTransport.builder().bindHost(\"0.0.0.0\")";
    }

    private void onConnected(Connection connected) {
        limit("it accepted the connection, but did not complete the handshake", endpoint.handshakeMillis());
        connection = connected;
        EndpointTls tls = endpoint.tls();
        if (tls == null) {
            sendHello(connected);
        } else {
            tls.dial(connected, connector.peer, () -> sendHello(connected), () -> reportOtherCluster(null));
        }
    }

    private void sendHello(Connection connected) {
        if (ended) {
            return;
        }
        connected.sendPreface(endpoint.level());
        Hello hello = endpoint.hello();
        mine = hello;
        Wire.Hello.Builder encoded =
                endpoint.encode(hello).getHello().toBuilder().setDialled(connector.peer.value());
        connected.send(Wire.Frame.newBuilder().setHello(encoded).build());
    }

    /**
     * Returns whether this side has sent its hello. That is false during the TLS handshake, so that an attempt to reach
     * a plaintext peer does not displace that peer's own, working connection.
     */
    boolean hasSentHello() {
        return mine != null;
    }

    @Override
    public void preface(int min, int max) {
        if (connection != null && !connection.negotiate(endpoint.level(), min, max)) {
            refuse(Wire.Refusal.Kind.VERSION, endpoint.versions(min, max));
        }
    }

    @Override
    public void frame(Wire.Frame frame, byte[] raw) throws MalformedFrameException {
        Connection open = connection;
        Hello own = mine;
        if (open == null || own == null || ended) {
            return;
        }
        if (frame.hasRefusal()) {
            if (frame.getRefusal().hasHello()) {
                inspect(open, own, frame.getRefusal());
            } else if (frame.getRefusal().getKind() == Wire.Refusal.Kind.MISMATCH) {
                reportOtherCluster(null);
            }
            refused(frame.getRefusal());
            return;
        }
        if (!frame.hasHello()) {
            throw new MalformedFrameException("Frame " + frame.getBodyCase() + " arrived before the hello");
        }
        Hello theirs = HelloCodec.decode(frame.getHello());
        TlsConnection tls = open.tls();
        String impostor = tls == null ? null : tls.identify(theirs);
        if (impostor != null) {
            open.send(HelloCodec.refusal(Wire.Refusal.Kind.MISMATCH, TlsFailures.IDENTITY_REFUSAL));
            tlsFailed(impostor);
            return;
        }
        String why = whyNotLinked(own, theirs, open.level());
        if (why != null) {
            endpoint.reportIfForeign(own, theirs, frame.getHello());
            refuse(Wire.Refusal.Kind.MISMATCH, why);
            return;
        }
        endpoint.callers().onFound(own, theirs);
        open.send(Wire.Frame.newBuilder()
                .setReady(Wire.Ready.getDefaultInstance())
                .build());
        if (ended) {
            return; // Sending the frame failed and closed the connection.
        }
        end();
        endpoint.linkUp(connector, own, theirs, frame.getHello(), open);
    }

    /** Learns from a refusal which process listens at the address. */
    private void inspect(Connection open, Hello own, Wire.Refusal refusal) throws MalformedFrameException {
        Hello theirs = HelloCodec.decode(refusal.getHello());
        TlsConnection tls = open.tls();
        if (!theirs.peer().equals(connector.peer) || tls != null && tls.identify(theirs) != null) {
            return;
        }
        endpoint.reportIfForeign(own, theirs, refusal.getHello());
        if (!theirs.cluster().equals(own.cluster())) {
            reportOtherCluster(HelloCodec.claim(refusal.getHello()));
        }
        if (refusal.getKind() == Wire.Refusal.Kind.UNCONFIRMED) {
            endpoint.callers().onFound(own, theirs);
        }
    }

    private void reportOtherCluster(@Nullable ClusterClaim claim) {
        if (!ended && !toHint) {
            endpoint.otherCluster(connector.peer, claim);
        }
    }

    private @Nullable String whyNotLinked(Hello own, Hello theirs, int level) {
        if (!theirs.peer().equals(connector.peer)) {
            return "peer " + own.peer() + " expected peer " + connector.peer + " at this address, but found peer "
                    + theirs.peer() + ". Correct peers(...)";
        }
        if (level > 1 && !theirs.listens()) {
            return "peer " + theirs.peer() + " accepted a connection, but its hello is that of an observer";
        }
        return Hello.whyNotLinked(own, theirs, level);
    }

    private void refuse(Wire.Refusal.Kind kind, String why) {
        Connection open = connection;
        if (open != null) {
            open.send(HelloCodec.refusal(kind, why));
        }
        abandon();
        connector.onOutboundEnded(this);
        report(LinkErrorReporter.Kind.REFUSED, name() + " is refused: " + why);
    }

    private void refused(Wire.Refusal refusal) {
        // A node shows its hello with this kind of refusal. Only a shared port without that node sends none.
        if (refusal.getKind() == Wire.Refusal.Kind.UNCONFIRMED && !refusal.hasHello() && !toHint) {
            connector.onClusterNotOpen();
        }
        abandon();
        connector.onOutboundEnded(this);
        if (refusal.getKind() != Wire.Refusal.Kind.CROSSED) {
            report(
                    refusal.getKind() == Wire.Refusal.Kind.UNCONFIRMED
                            ? LinkErrorReporter.Kind.UNREACHABLE
                            : LinkErrorReporter.Kind.REFUSED_THERE,
                    name() + " refused this peer: " + ValueCodec.text(refusal.getWhy()));
        }
        if (refusal.getKind() == Wire.Refusal.Kind.SECOND_PROCESS && mine != null && !mine.listens() && !toHint) {
            endpoint.idInUse();
        }
    }

    @Override
    public void progress() {}

    @Override
    public void writable() {}

    @Override
    public void lost(String why) {
        String advice = hasSentHello() ? TlsFailures.CLOSED_AFTER_TLS : TlsFailures.CLOSED_BEFORE_TLS;
        fail("the connection was lost during the handshake: " + why + (endpoint.tls() == null ? "" : advice));
        // Needed even after a successful handshake: if creating the link ran out of memory, nothing else would
        // reconnect.
        connector.onOutboundEnded(this);
    }

    @Override
    public void malformed(MalformedFrameException why) {
        fail("it violated the protocol. " + why.getMessage());
    }

    @Override
    public void tlsFailed(String why) {
        if (!ended) {
            abandon();
            connector.onOutboundEnded(this);
            report(LinkErrorReporter.Kind.REFUSED, name() + " was disconnected: " + why);
        }
    }

    private void limit(String otherwise, long millis) {
        if (limit != null) {
            limit.cancel(false);
        }
        limit = endpoint.schedule(() -> fail(otherwise + " within " + millis + " ms"), millis, TimeUnit.MILLISECONDS);
    }

    private void fail(String why) {
        if (!ended) {
            abandon();
            // Schedule the next attempt first, in case reporting throws.
            connector.onOutboundEnded(this);
            report(LinkErrorReporter.Kind.UNREACHABLE, name() + " cannot be reached: " + why);
        }
    }

    /** A failure at a hint says nothing about the settings, so it must not replace the report on the listed address. */
    private void report(LinkErrorReporter.Kind kind, String reason) {
        if (toHint) {
            LOG.debug("{}: following an address hint failed: {}", endpoint.label(), reason);
        } else {
            endpoint.reportError(kind, connector.peer, reason);
        }
    }

    private String name() {
        return "peer " + connector.peer + " at " + address.hostAndPort();
    }

    /** Aborts the attempt without notifying the connector. */
    void abandon() {
        end();
        if (connection != null) {
            connection.close();
        } else if (connecting != null) {
            var _ = connecting.channel().close();
        }
    }

    private void end() {
        ended = true;
        if (limit != null) {
            limit.cancel(false);
        }
    }
}
