package io.zab.transport.netty.loop;

import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.ThreadFactory;

/** Creates an event loop on Netty 4.2. No other class may use API that Netty 4.1 lacks. */
final class Netty42Loops {
    private Netty42Loops() {}

    static EventLoop create(boolean epoll, ThreadFactory thread) {
        IoHandlerFactory io = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new SingleThreadIoEventLoop(null, thread, io);
    }
}
