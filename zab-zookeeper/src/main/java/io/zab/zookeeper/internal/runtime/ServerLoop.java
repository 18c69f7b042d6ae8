package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ServerLog.LOG;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.zab.MountHost;
import io.zab.zookeeper.internal.connection.FourLetterHandler;
import io.zab.zookeeper.internal.connection.Frontend;
import io.zab.zookeeper.internal.connection.ServerSettings;
import io.zab.zookeeper.internal.session.Timing;
import io.zab.zookeeper.internal.state.State;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The thread that runs a {@link Frontend} and its sockets. */
final class ServerLoop {
    private static final long WAIT_SECONDS = 5;
    /** The time for commands and their events in one turn. */
    private static final long INBOX_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final MountHost node;
    private final EventLoopGroup group;
    private final EventLoop loop;
    private final Inbox inbox = new Inbox(() -> execute(this::drain));
    private final NodeHost host;
    private final Frontend frontend;
    private final Set<Channel> channels = new HashSet<>();
    private final Set<Promise<?>> queries = ConcurrentHashMap.newKeySet();
    private final Timing timing;
    /** The next tick, while the server is idle. Any event brings it forward. */
    private @Nullable Future<?> idleTick;

    /** The items that have left the inbox, and wait for the next turn. */
    private final ArrayDeque<Inbox.Item> batch = new ArrayDeque<>();

    private long inboxNanos;
    private boolean resumeQueued;
    private boolean draining;
    private volatile boolean stopped;

    @SuppressWarnings("deprecation") // Netty 4.1 has no other group, and 4.2 still has this one.
    ServerLoop(MountHost node, ServerSettings settings, String threadName, FourLetterHandler words) {
        this.node = node;
        this.timing = settings.timing();
        this.host = new NodeHost(node, timing, inbox, this::onCapacity);
        this.frontend = new Frontend(host, settings, words);
        this.group = new NioEventLoopGroup(1, new DefaultThreadFactory(threadName, true));
        this.loop = group.next();
        // Netty ends a loop after an error outside its tasks and handlers.
        ((SingleThreadEventExecutor) loop).addShutdownHook(() -> {
            if (!stopped) {
                node.fail(new IllegalStateException("the ZooKeeper server's thread has ended"));
            }
        });
        var _ = scheduleTick(timing.tick());
        long reap = Math.max(TimeUnit.MILLISECONDS.toNanos(1), timing.reap());
        if (reap < timing.tick()) {
            var _ = loop.scheduleWithFixedDelay(essential(this::reap), reap, reap, TimeUnit.NANOSECONDS);
        }
    }

    /** Keeps the wait for a silent leader within the cluster's shortest session, whose pings are held meanwhile. */
    void failOverWithinSessions() {
        Runnable update = () -> {
            int shortest = Integer.MAX_VALUE;
            for (var session : frontend.state().sessions().byId()) {
                shortest = Math.min(shortest, session.value().timeoutMillis());
            }
            node.limitLeaderSilence(Duration.ofNanos(timing.leaderSilenceMax(TimeUnit.MILLISECONDS.toNanos(shortest))));
        };
        var _ = loop.scheduleWithFixedDelay(
                essential(() -> guarded(update)), 0, timing.election(), TimeUnit.NANOSECONDS);
    }

    EventLoopGroup group() {
        return group;
    }

    Inbox inbox() {
        return inbox;
    }

    /** Only the server's thread may use it. */
    Frontend frontend() {
        return frontend;
    }

    /** Makes {@link #stop} close a new listener or socket. Only the server's thread may call it. */
    void own(Channel channel) {
        channels.add(channel);
        channel.closeFuture().addListener(_ -> channels.remove(channel));
        if (stopped) {
            closeChannels();
        }
    }

    private void onCapacity() {
        frontend.onCapacity();
    }

    private void tick() {
        idleTick = null;
        drain();
        guarded(frontend::tick);
        flush();
        if (frontend.isIdle()) {
            idleTick = scheduleTick(timing.idleTick());
        } else {
            var _ = scheduleTick(timing.tick());
        }
    }

    private Future<?> scheduleTick(long nanos) {
        return loop.schedule(essential(this::tick), nanos, TimeUnit.NANOSECONDS);
    }

    private void reap() {
        drain();
        guarded(frontend.leader()::reap);
    }

    /**
     * Brings the frontend up to date, as far as this turn allows. It precedes each socket read and tick, because not
     * every write wakes this thread.
     */
    void drain() {
        // A flush within a batch can make Netty deliver a read, which must not start the next batch.
        if (!draining && inboxNanos < INBOX_NANOS && !(batch.isEmpty() && inbox.isEmpty())) {
            draining = true;
            essential(() -> {
                        handleBatch();
                        if (batch.isEmpty()) {
                            batch.addAll(inbox.take());
                            handleBatch();
                        }
                        flush();
                    })
                    .run();
            draining = false;
        }
    }

    private void handleBatch() {
        frontend.advance();
        while (!batch.isEmpty() && inboxNanos < INBOX_NANOS) {
            long began = System.nanoTime();
            Inbox.Item item = batch.removeFirst();
            try {
                switch (item) {
                    case Inbox.Applied applied -> frontend.onApplied(applied.command());
                    case Inbox.StateReset reset -> frontend.onRestored(reset.state());
                    case Inbox.Task task -> task.action().run();
                }
            } catch (RuntimeException | Error e) {
                recover(e, stateAfter(item));
            }
            inboxNanos += System.nanoTime() - began;
        }
    }

    private State stateAfter(Inbox.Item item) {
        return switch (item) {
            case Inbox.Applied applied -> applied.command().state();
            case Inbox.StateReset reset -> reset.state();
            case Inbox.Task _ -> frontend.state();
        };
    }

    void flush() {
        guarded(() -> {
            if (idleTick != null) {
                var _ = scheduleTick(timing.tick());
                idleTick.cancel(false);
                idleTick = null;
            }
            if ((frontend.flush() || inboxNanos >= INBOX_NANOS) && !resumeQueued) {
                resumeQueued = true;
                // A scheduled task runs after the loop has polled the other sockets.
                var _ = loop.schedule(essential(this::resume), 0, TimeUnit.NANOSECONDS);
            }
            inbox.setWatched(frontend.hasWatches());
            host.flush();
        });
    }

    private void resume() {
        resumeQueued = false;
        inboxNanos = 0;
        drain();
        guarded(frontend::resume);
        flush();
    }

    void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            recover(e, frontend.state());
        }
    }

    /** After an unexpected failure, a client may have missed an event. A reconnect repairs that. */
    private void recover(Throwable failure, State state) {
        // Closing comes first, because it frees the memory that logging needs.
        try {
            frontend.onRestored(state);
        } catch (RuntimeException | Error e) {
            // The caller must go on, or it would drop the completions that the sessions wait for.
            LOG.error("The ZooKeeper server could not close its connections", e);
        }
        LOG.error("The ZooKeeper server failed, and closed its connections. Their sessions stay open", failure);
    }

    /** Stops the node if the task fails, because nothing would schedule it again. */
    private Runnable essential(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Throwable t) {
                node.fail(t);
            }
        };
    }

    private void execute(Runnable task) {
        try {
            loop.execute(essential(task));
        } catch (RejectedExecutionException _) {
            LOG.debug("The ZooKeeper server has stopped, and drops a task");
        } catch (OutOfMemoryError e) {
            node.fail(e);
        }
    }

    /** Runs a query after the applied commands. Returns null if the server's thread has stopped or does not answer in time. */
    <T> @Nullable T ask(Function<Frontend, T> query) {
        if (loop.inEventLoop()) {
            return query.apply(frontend);
        } else if (stopped) {
            return null;
        }
        Promise<T> answer = loop.newPromise();
        queries.add(answer);
        inbox.addTask(() -> {
            try {
                if (!answer.isDone()) {
                    answer.trySuccess(query.apply(frontend));
                }
            } catch (RuntimeException | Error e) {
                answer.tryFailure(e);
            }
        });
        if (stopped || !answer.awaitUninterruptibly(WAIT_SECONDS, TimeUnit.SECONDS)) {
            answer.cancel(false);
        }
        queries.remove(answer);
        return answer.getNow();
    }

    /** Closes every socket and ends the thread, without waiting. */
    void stop() {
        stopped = true;
        inbox.close();
        queries.forEach(answer -> answer.cancel(false));
        // Close the channels first. A Netty 4.2 loop that shuts down may leave them open, and logs a stack trace for
        // each connection that it still accepts.
        try {
            loop.execute(() -> {
                try {
                    closeChannels();
                } finally {
                    shutDown();
                }
            });
        } catch (RejectedExecutionException | OutOfMemoryError _) {
            shutDown();
        }
    }

    private void shutDown() {
        var _ = group.shutdownGracefully(0, WAIT_SECONDS, TimeUnit.SECONDS);
    }

    private void closeChannels() {
        for (Channel channel : List.copyOf(channels)) {
            // This bypasses the TLS handler, which would wait for a blocked socket.
            ChannelHandlerContext first = channel.pipeline().firstContext();
            var _ = first == null ? channel.close() : first.close();
        }
    }

    void awaitStopped() {
        if (!loop.inEventLoop() && !loop.terminationFuture().awaitUninterruptibly(WAIT_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("The ZooKeeper server's thread is still running {} s after close()", WAIT_SECONDS);
        }
    }
}
