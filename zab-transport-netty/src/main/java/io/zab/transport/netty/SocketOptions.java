package io.zab.transport.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.zab.transport.netty.loop.Buffers;

/** Configures the socket and the buffers of a new connection. */
final class SocketOptions {
    /** The limit for unsent bytes in the socket and in Netty's buffer. It bounds the delay of an urgent message. */
    private static final int SOCKET_BYTES = 128 << 10;

    private SocketOptions() {}

    static void apply(Channel channel, boolean epoll) {
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        channel.config().setAllocator(Buffers.pool());
        channel.config().setRecvByteBufAllocator(LoopBuffer.forReceiving());
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(SOCKET_BYTES / 2, SOCKET_BYTES));
        if (epoll) {
            // Otherwise the kernel buffers megabytes on a slow path, and urgent messages queue behind them.
            channel.config().setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) SOCKET_BYTES);
        }
    }
}
