package io.zab.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.zab.transport.netty.keys.PeerChain;
import io.zab.transport.netty.keys.TlsFailures;
import java.io.IOException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Netty's TLS handler, adapted to a {@link TlsConnection}. Confined to the event loop.
 *
 * <p>The worker holds the engine's lock while it computes. Closing a connection during the handshake therefore bypasses
 * the superclass, which would call the engine and block the event loop.
 */
final class TlsHandler extends SslHandler {
    /** The limit for the bytes of a connection before its peer is identified. */
    static final int UNIDENTIFIED_BYTES_MAX = 64 << 10;

    /** What the JDK fits into one record: 16 KiB less 17 bytes of padding. More would leave a remainder to copy. */
    private static final int RECORD_BYTES = (16 << 10) - 17;

    /** A large read is decrypted in slices, which keeps the connection's buffer small and in the processor's cache. */
    private static final int SLICE_BYTES = 32 << 10;

    private final TlsConnection connection;
    private long unidentifiedBytes;

    TlsHandler(SSLEngine engine, TlsConnection connection) {
        super(engine, connection::compute);
        this.connection = connection;
        setHandshakeTimeoutMillis(0); // The connection's phase has the timeout.
        setWrapDataSize(RECORD_BYTES);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        TlsBuffers buffers = new TlsBuffers(context.alloc());
        context.channel().config().setAllocator(buffers);
        setCumulator((_, _, in) -> buffers.cumulate(in));
        super.handlerAdded(context);
        handshakeFuture().addListener(done -> {
            // A TLS failure is handled later, after the superclass has sent its alert.
            if (done.isSuccess()) {
                try {
                    connection.onHandshake(PeerChain.of(engine()));
                } catch (SSLPeerUnverifiedException e) {
                    connection.fail(TlsFailures.onConnection(e));
                }
            } else if (done.cause() instanceof IOException && !TlsFailures.isTlsFailure(done.cause())) {
                // The socket failed. Close now, or the superclass would still deliver a hello that it has buffered.
                context.fireExceptionCaught(done.cause());
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        ByteBuf in = (ByteBuf) message;
        try {
            // After a task, the superclass passes an empty buffer to continue with the bytes that it has.
            do {
                int length = Math.min(in.readableBytes(), SLICE_BYTES);
                unidentifiedBytes += connection.isIdentified() ? 0 : length;
                if (unidentifiedBytes > UNIDENTIFIED_BYTES_MAX) {
                    connection.fail(
                            "it sent more than " + UNIDENTIFIED_BYTES_MAX + " bytes before it was authenticated");
                    return;
                }
                super.channelRead(context, in.readRetainedSlice(length));
            } while (in.isReadable() && context.channel().isOpen());
        } finally {
            in.release();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // The engine throws unchecked exceptions for some malformed handshakes, and Netty wraps those too.
        if (TlsFailures.isTlsFailure(cause) || (cause instanceof RuntimeException && !connection.isIdentified())) {
            connection.fail(TlsFailures.onConnection(cause));
        } else if (!context.isRemoved()) {
            context.fireExceptionCaught(cause);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        if (handshakeFuture().isSuccess()) {
            super.channelInactive(context);
            return;
        }
        Throwable failure = handshakeFuture().cause();
        if (failure != null && TlsFailures.isTlsFailure(failure)) {
            connection.fail(TlsFailures.onConnection(failure));
        }
        context.fireChannelInactive();
    }

    /** Closes the socket at once. The superclass would wait for a peer that does not read its close_notify alert. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) throws Exception {
        try {
            if (handshakeFuture().isSuccess()) {
                super.close(context, context.newPromise());
            }
        } finally {
            var _ = context.close(promise);
        }
    }
}
