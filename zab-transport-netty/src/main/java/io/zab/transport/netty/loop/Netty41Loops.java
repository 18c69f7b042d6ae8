package io.zab.transport.netty.loop;

import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.EventLoopTaskQueueFactory;
import io.netty.channel.SelectStrategy;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.RejectedExecutionHandler;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import io.netty.util.concurrent.ThreadPerTaskExecutor;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates an event loop on Netty 4.1.
 *
 * <p>The public API of 4.1 creates loops only in groups, which {@link EventLoops} avoids. This class therefore calls
 * the loops' package-private constructors. If those are unavailable, it uses a group of one loop, and Netty's global
 * executor thread outlives {@code close()} by a second.
 */
@SuppressWarnings("deprecation") // compiled against Netty 4.2, which deprecates the groups
final class Netty41Loops {
    private Netty41Loops() {}

    static EventLoop create(boolean epoll, ThreadFactory thread) {
        Constructor<? extends EventLoop> constructor = epoll
                ? constructor("io.netty.channel.epoll.EpollEventLoop", EventLoopGroup.class, int.class)
                : constructor("io.netty.channel.nio.NioEventLoop", NioEventLoopGroup.class, SelectorProvider.class);
        if (constructor == null) {
            return epoll ? new EpollEventLoopGroup(1, thread).next() : new NioEventLoopGroup(1, thread).next();
        }
        // For epoll, 0 selects an event array that grows on demand.
        Object io = epoll ? 0 : SelectorProvider.provider();
        try {
            return constructor.newInstance(
                    null,
                    new ThreadPerTaskExecutor(thread),
                    io,
                    DefaultSelectStrategyFactory.INSTANCE.newSelectStrategy(),
                    RejectedExecutionHandlers.reject(),
                    null,
                    null);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot call " + constructor, e);
        }
    }

    private static @Nullable Constructor<? extends EventLoop> constructor(String loop, Class<?> parent, Class<?> io) {
        try {
            Constructor<? extends EventLoop> constructor = Class.forName(loop)
                    .asSubclass(EventLoop.class)
                    .getDeclaredConstructor(
                            parent,
                            Executor.class,
                            io,
                            SelectStrategy.class,
                            RejectedExecutionHandler.class,
                            EventLoopTaskQueueFactory.class,
                            EventLoopTaskQueueFactory.class);
            return constructor.trySetAccessible() ? constructor : null;
        } catch (ClassNotFoundException | NoSuchMethodException _) {
            return null;
        }
    }
}
