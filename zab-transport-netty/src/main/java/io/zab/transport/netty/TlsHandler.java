package io.zab.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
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

    private final TlsConnection connection;
    private long unidentifiedBytes;

    TlsHandler(SSLEngine engine, TlsConnection connection) {
        super(engine, connection::compute);
        this.connection = connection;
        setHandshakeTimeoutMillis(0); // The connection's phase has the timeout.
        setWrapDataSize(RECORD_BYTES);
        setCumulator(TlsHandler::cumulateOnHeap);
    }

    /** Collects received bytes on the heap. The JDK decrypts in place, and its fast AES-GCM code needs arrays. */
    private static ByteBuf cumulateOnHeap(ByteBufAllocator allocator, ByteBuf earlier, ByteBuf in) {
        try {
            if (earlier.hasArray() && earlier.isWritable(in.readableBytes()) && earlier.refCnt() == 1) {
                return earlier.writeBytes(in);
            }
            ByteBuf all = allocator.heapBuffer(2 * earlier.readableBytes() + in.readableBytes());
            all.writeBytes(earlier).writeBytes(in);
            earlier.release();
            return all;
        } finally {
            in.release();
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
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
        if (!connection.isIdentified()) {
            ByteBuf in = (ByteBuf) message;
            unidentifiedBytes += in.readableBytes();
            if (unidentifiedBytes > UNIDENTIFIED_BYTES_MAX) {
                in.release();
                connection.fail("it sent more than " + UNIDENTIFIED_BYTES_MAX + " bytes before it was authenticated");
                return;
            }
        }
        super.channelRead(context, message);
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
            var unused = context.close(promise);
        }
    }
}
