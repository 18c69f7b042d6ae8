package io.zab.zookeeper.internal.runtime;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;

/**
 * Pauses a socket that sends much before its TLS handshake has finished. Netty's handler would buffer all of it while
 * the handshake waits for a thread, and no limit of the server would count it.
 */
final class TlsReadLimit extends ChannelDuplexHandler {
    /** The JDK accepts handshake messages of up to 32 KiB. */
    static final int BYTES_MAX = 128 * 1024;

    private final Future<?> handshake;
    private long bytes;

    TlsReadLimit(Future<?> handshake) {
        this.handshake = handshake;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        var _ = handshake.addListener(done -> {
            if (done.isSuccess() && !context.isRemoved()) {
                context.pipeline().remove(this);
                if (bytes > BYTES_MAX) {
                    context.channel().config().setAutoRead(true);
                }
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        bytes += ((ByteBuf) message).readableBytes();
        if (bytes > BYTES_MAX) {
            context.channel().config().setAutoRead(false);
        }
        context.fireChannelRead(message);
    }

    /** During a handshake, Netty's handler asks for more bytes even if the socket is paused. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (bytes <= BYTES_MAX) {
            context.read();
        }
    }
}
