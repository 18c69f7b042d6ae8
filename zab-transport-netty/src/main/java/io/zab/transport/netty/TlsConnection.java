package io.zab.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.zab.PeerId;
import io.zab.transport.Hello;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.keys.PeerChain;
import io.zab.transport.netty.keys.TlsFailures;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The TLS state of one {@link Connection}. Until the {@link TlsHandler} is installed, this handler takes its place in
 * the pipeline, so no unauthenticated byte reaches the connection. Confined to the event loop, except as documented.
 */
final class TlsConnection extends ChannelInboundHandlerAdapter {
    /** A fatal {@code unexpected_message} alert. It tells a plaintext node that this node requires TLS. */
    private static final byte[] ALERT = {TlsFailures.ALERT_RECORD, 3, 3, 0, 2, 2, 10};

    private static final int PLAINTEXT_FIRST_BYTE = HelloCodec.MAGIC >>> 24;

    private volatile EndpointTls tls;
    private final Connection connection;

    /** @param onOtherName runs before a trusted certificate is refused for naming another cluster or peer */
    private record Dialled(PeerId peer, Runnable onSecured, Runnable onOtherName) {}

    /** Null for an inbound connection. */
    private @Nullable Dialled dialled;

    private volatile @Nullable PeerChain chain;
    private volatile @Nullable Runnable task;
    private boolean identified;

    /** The keys with which an inbound handshake began. */
    private KeyReloader.@Nullable Loaded acceptedWith;

    TlsConnection(EndpointTls tls, Connection connection) {
        this.tls = tls;
        this.connection = connection;
    }

    /** Starts the handshake of an outbound connection. The first message needs new keys, so the worker creates it. */
    void dial(PeerId peer, Runnable onSecured, Runnable onOtherName) {
        dialled = new Dialled(peer, onSecured, onOtherName);
        compute(() -> {
            try {
                SSLEngine engine = tls.keys().newEngine(true);
                engine.beginHandshake();
                execute(() -> {
                    if (connection.channel().isActive()) {
                        install(engine).flush();
                    }
                });
            } catch (SSLException | RuntimeException e) {
                execute(() -> fail(TlsFailures.onConnection(e)));
            }
        });
    }

    /** Chooses between TLS and plaintext by the first byte. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            int first = in.getUnsignedByte(in.readerIndex());
            if (dialled != null) {
                fail("it sent data before the TLS handshake began. Check the address");
            } else if (first == TlsFailures.HANDSHAKE_RECORD) {
                acceptedWith = tls.reloader().loaded();
                install(acceptedWith.keys().newEngine(false)).fireChannelRead(in.retain());
            } else if (first == PLAINTEXT_FIRST_BYTE && tls.allowsPlaintext()) {
                tls.forget(this);
                connection.setTls(null);
                context.pipeline().remove(this).fireChannelRead(in.retain());
            } else {
                var _ = context.writeAndFlush(context.alloc().directBuffer().writeBytes(ALERT));
                fail(first == PLAINTEXT_FIRST_BYTE ? TlsFailures.PLAINTEXT_CLIENT : "it sent bytes that are not TLS");
            }
        } finally {
            in.release();
        }
    }

    private ChannelPipeline install(SSLEngine engine) {
        return connection.channel().pipeline().replace(this, "tls", new TlsHandler(engine, this));
    }

    /** Runs a step of the handshake on the worker. Any thread may call this. */
    void compute(Runnable step) {
        task = step;
        if (!tls.worker().offer(step)) {
            execute(() -> fail("too many TLS handshakes are waiting to be computed"));
        }
    }

    /** Leaves the endpoint that accepted this connection. The next one must {@link EndpointTls#adopt} it. */
    void moveTo(EndpointTls next) {
        tls.forget(this);
        tls = next;
    }

    /** Whether this inbound connection was verified with keys that the source has since replaced by {@code keys}. */
    boolean predates(KeyReloader.Loaded keys) {
        return acceptedWith == null
                || (!acceptedWith.version().equals(keys.version()) && acceptedWith.atNanos() - keys.atNanos() < 0);
    }

    /** Forgets a closed connection and drops its queued step, so that a flood leaves no backlog. */
    void onClosed() {
        tls.forget(this);
        Runnable step = task;
        if (step != null) {
            tls.worker().cancel(step);
        }
    }

    void onHandshake(PeerChain presented) {
        String reason = presented.whyUnacceptable();
        if (reason == null && dialled != null) {
            reason = tls.whyNot(presented, dialled.peer);
            if (reason != null) {
                dialled.onOtherName.run();
            }
        }
        if (reason != null) {
            fail(reason);
            return;
        }
        chain = presented;
        if (dialled != null) {
            dialled.onSecured.run();
        }
    }

    /** Returns the other side's certificates, or null before the handshake is complete. Any thread may call this. */
    @Nullable
    PeerChain chain() {
        return chain;
    }

    /**
     * Checks the other side's certificate against its hello. Success lifts the limit on received bytes.
     *
     * @return the reason to refuse the other side, or null
     */
    @Nullable
    String identify(Hello theirs) {
        String reason = whyRefused(tls.cluster(), theirs);
        identified = reason == null;
        return reason;
    }

    /** Returns why a node of {@code cluster} on this transport refuses the other side's certificate, or null. */
    @Nullable
    String whyRefused(String cluster, Hello theirs) {
        PeerChain presented = chain;
        String reason = presented == null ? "it is not authenticated" : tls.whyNot(presented, cluster, theirs);
        if (reason == null && presented != null && dialled == null) {
            reason = tls.whyNotCaller(presented, theirs, connection);
        }
        return reason;
    }

    boolean isIdentified() {
        return identified;
    }

    /** Closes the connection and reports the reason. */
    void fail(String reason) {
        connection.failTls(reason);
    }

    /** Runs {@code action} on the connection's event loop, unless the loop has stopped. Any thread may call this. */
    void execute(Runnable action) {
        tls.execute(action);
    }
}
