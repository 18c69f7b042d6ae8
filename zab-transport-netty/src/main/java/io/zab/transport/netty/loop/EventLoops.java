package io.zab.transport.netty.loop;

import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.zab.concurrent.RelayedLogger;
import io.zab.concurrent.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The event loops that the endpoints of one transport share. They run while any endpoint is open.
 *
 * <p>The loops are not in a Netty event loop group: a group reports its shutdown through Netty's global executor, whose
 * thread would outlive {@code close()} by a second.
 */
public final class EventLoops {
    private static final Logger LOG = RelayedLogger.of("io.zab.transport.netty.NettyTransport");

    private final boolean preferEpoll;
    private final int threads;
    private Running running = new Running();
    private int users;
    private int next;

    /** Whether the loops use epoll; null until first needed, so that {@link Libraries#require} runs before. */
    private volatile @Nullable Boolean epoll;

    /** Threads that are shutting down but have not been joined, for example because one of them called close(). */
    private final List<Thread> ending = new CopyOnWriteArrayList<>();

    /** The loops and threads that exist from the first retain to the last release. */
    private static final class Running {
        final List<EventLoop> loops = new ArrayList<>();
        final List<Thread> threads = new CopyOnWriteArrayList<>();

        Thread thread(Runnable task, String name) {
            Thread thread = new FastThreadLocalThread(task, name);
            thread.setDaemon(true);
            threads.add(thread);
            return thread;
        }
    }

    public EventLoops(int threads, boolean preferEpoll) {
        this.threads = threads;
        this.preferEpoll = preferEpoll;
    }

    public boolean epoll() {
        Boolean chosen = epoll;
        if (chosen == null) {
            // The first call comes from retain(), which is synchronized.
            chosen = preferEpoll && Libraries.isEpollUsable();
            epoll = chosen;
        }
        return chosen;
    }

    public Class<? extends ServerSocketChannel> serverChannel() {
        return epoll() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    public ChannelFactory<SocketChannel> sockets() {
        return epoll() ? EpollSocketChannel::new : NioSocketChannel::new;
    }

    /** Adds a user and returns the loop that its endpoint runs on. */
    public synchronized EventLoop retain() {
        int index = next++ % threads;
        List<EventLoop> loops = running.loops;
        if (index >= loops.size()) {
            index = loops.size();
            loops.add(startLoop(running, "zab-network-" + (index + 1)));
        }
        // Count the user last. Starting a loop can fail for lack of file descriptors, and no release() would follow.
        users++;
        return loops.get(index);
    }

    private EventLoop startLoop(Running in, String name) {
        ThreadFactory thread = task -> in.thread(task, name);
        return Libraries.isNetty42() ? Netty42Loops.create(epoll(), thread) : Netty41Loops.create(epoll(), thread);
    }

    /** Removes a user. The last user stops the threads and waits for them as {@link #awaitEnd} does. */
    public void release(long untilNanos) {
        Running ended;
        synchronized (this) {
            if (--users > 0) {
                return;
            }
            ended = running;
            running = new Running();
        }
        for (EventLoop loop : ended.loops) {
            // The loop logs its own shutdown errors. Wait for its thread instead of this future.
            var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
        ending.removeIf(thread -> !thread.isAlive());
        ending.addAll(ended.threads);
        awaitEnd(untilNanos);
    }

    /**
     * Waits for the stopped threads to exit, at most until {@code untilNanos} on the {@link System#nanoTime} clock.
     * Returns at once if called from one of them.
     */
    public void awaitEnd(long untilNanos) {
        if (ending.contains(Thread.currentThread())) {
            return;
        }
        for (Thread thread : ending) {
            if (Waiting.forEnd(thread, untilNanos)) {
                ending.remove(thread);
            } else {
                LOG.warn("A network thread is still running a task after close(); {}", Waiting.at(thread));
            }
        }
    }

    /** Returns the threads' stack traces, for the log. */
    public synchronized String stackTraces() {
        return running.threads.stream().map(Waiting::at).collect(Collectors.joining("; "));
    }
}
