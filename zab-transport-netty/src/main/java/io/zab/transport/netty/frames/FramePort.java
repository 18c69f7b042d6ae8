package io.zab.transport.netty.frames;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.zab.concurrent.RelayedLogger;
import io.zab.concurrent.Waiting;
import io.zab.transport.netty.keys.TlsFailures;
import io.zab.transport.netty.loop.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A listening port with an event loop of its own. Until its first frame has been accepted, a connection has a deadline
 * and a small allowance of bytes, and competes only with other such connections.
 */
public final class FramePort implements AutoCloseable {
    private static final Logger LOG = RelayedLogger.of(FramePort.class);

    /** The limit of the first frame, which carries the token. */
    static final int FIRST_FRAME_BYTES_MAX = 8 << 10;

    private static final int PENDING_BYTES_MAX = 32 << 10;
    private static final long PENDING_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SWEEP_MILLIS = 1_000;
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Serves the connections. It is called on the port's event loop. */
    public interface Acceptor {
        /** Returns the listener for the later frames, or null to close the connection. */
        FrameSocket.@Nullable Listener accept(FrameSocket socket, byte[] firstFrame);

        /** Is called once a second. */
        default void sweep() {}

        /** Is asked after each sweep. While it is false, the port refuses new connections, and keeps the open ones. */
        default boolean wantsConnections() {
            return true;
        }
    }

    private final EventLoops loops = new EventLoops(1, true);
    private final EventLoop loop = loops.retain();
    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
    private final @Nullable Supplier<SSLContext> tls;
    private final Acceptor acceptor;
    private final ServerBootstrap bootstrap;
    private final int pendingMax;
    private final InetSocketAddress address;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Handshakes handshakes = Handshakes.onOwnThreads();

    /** By source, oldest first. Confined to the event loop, like the count. */
    private final Map<InetAddress, Set<Pending>> pending = new LinkedHashMap<>();

    private int pendingCount;

    /** Closed while the port refuses connections. Confined to the event loop after the start. */
    private Channel listening;

    private boolean rebindFailed;

    /**
     * Opens the port.
     *
     * @param tls gives the keys for each new connection; null for plaintext
     * @param pendingMax the limit of unauthenticated connections
     */
    public FramePort(InetSocketAddress bind, @Nullable Supplier<SSLContext> tls, int pendingMax, Acceptor acceptor)
            throws IOException {
        this.tls = tls;
        this.pendingMax = pendingMax;
        this.acceptor = acceptor;
        this.bootstrap = new ServerBootstrap()
                .group(loop)
                .channel(loops.serverChannel())
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        add(new Pending(channel));
                        track(channel);
                    }
                });
        ChannelFuture bound = bootstrap.bind(bind).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        address = (InetSocketAddress) bound.channel().localAddress();
        listening = bound.channel();
        track(listening);
        loop.execute(this::sweep);
    }

    /** A loop that is shut down while it runs a task leaves its channels open. */
    private void track(Channel channel) {
        channels.add(channel);
        var _ = channel.closeFuture().addListener(_ -> channels.remove(channel));
    }

    /** Returns the address with its actual port. */
    public InetSocketAddress address() {
        return address;
    }

    private void add(Pending connection) {
        if (pendingCount >= pendingMax) {
            Collections.max(pending.values(), Comparator.comparingInt(Set::size))
                    .iterator()
                    .next()
                    .drop();
        }
        pending.computeIfAbsent(connection.source, _ -> new LinkedHashSet<>()).add(connection);
        pendingCount++;
    }

    private void sweep() {
        var _ = loop.schedule(this::sweep, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        long now = System.nanoTime();
        for (Pending connection : pending.values().stream().flatMap(Set::stream).toList()) {
            if (now - connection.since > PENDING_NANOS) {
                connection.drop();
            }
        }
        acceptor.sweep();
        if (!acceptor.wantsConnections()) {
            var _ = listening.close();
        } else if (!listening.isOpen() && !closed.get()) {
            listenAgain();
        }
    }

    /** A failed bind closes its channel, so the next sweep tries again. */
    private void listenAgain() {
        ChannelFuture bound = bootstrap.bind(address);
        listening = bound.channel();
        track(listening);
        var _ = bound.addListener(done -> {
            if (!done.isSuccess() && !rebindFailed) {
                LOG.error(
                        "The port {} cannot listen again, and keeps trying: {}",
                        address,
                        done.cause().getMessage());
            }
            rebindFailed = !done.isSuccess();
        });
    }

    /** Closes the port and all its connections. Idempotent. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            long until = System.nanoTime() + CLOSE_NANOS;
            var closing = loop.submit(() -> channels.forEach(FrameSocket::closeAtOnce));
            if (!loop.inEventLoop()) {
                // A loop that shuts down logs a stack trace for each connection that it still accepts.
                Waiting.uninterruptibly(until, left -> closing.await(left, TimeUnit.NANOSECONDS));
            }
            loops.release(until);
        }
    }

    /** Handles a connection, and counts its raw bytes, until its first frame is accepted. */
    private final class Pending extends ChannelInboundHandlerAdapter
            implements FrameSocket.Opening, FrameSocket.Listener {
        final long since = System.nanoTime();
        final InetAddress source;

        private final Channel channel;
        private final FrameSocket socket;
        private long bytes;

        Pending(SocketChannel channel) {
            this.channel = channel;
            this.source = channel.remoteAddress().getAddress();
            channel.pipeline().addLast(this);
            this.socket = new FrameSocket(channel, this);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            if (tls != null && bytes == 0 && in.isReadable()) {
                if (in.getByte(in.readerIndex()) == TlsFailures.HANDSHAKE_RECORD) {
                    context.pipeline().addAfter(context.name(), "tls", tlsHandler(tls.get()));
                } else {
                    write(Greeting.NEEDS_TLS);
                    drop();
                }
            }
            // The limit applies to earlier reads, because this one may hold the first frame and many more.
            if (bytes > PENDING_BYTES_MAX) {
                drop();
            }
            bytes += in.readableBytes();
            context.fireChannelRead(in);
        }

        private SslHandler tlsHandler(SSLContext keys) {
            SSLEngine engine = keys.createSSLEngine();
            engine.setUseClientMode(false);
            return FrameSocket.configured(new SslHandler(engine, handshakes.forSocket(socket::isOpen)));
        }

        @Override
        public void onWord(int word) {
            if (word == Greeting.CLIENT) {
                write(Greeting.READY);
                socket.limitFrames(FIRST_FRAME_BYTES_MAX);
                socket.open(this);
            } else {
                // A TLS client needs the five bytes of a record's header to see that this port is plaintext.
                write(Greeting.READY);
                write(Greeting.READY);
                drop();
            }
        }

        private void write(int word) {
            var _ = channel.writeAndFlush(Greeting.of(word));
        }

        @Override
        public void onFrame(byte[] frame) {
            FrameSocket.Listener accepted = acceptor.accept(socket, frame);
            if (accepted == null) {
                drop();
            } else {
                forget();
                channel.pipeline().remove(this);
                socket.open(accepted);
            }
        }

        void drop() {
            forget();
            socket.close("it is not authenticated");
        }

        private void forget() {
            pending.computeIfPresent(source, (_, connections) -> {
                pendingCount -= connections.remove(this) ? 1 : 0;
                return connections.isEmpty() ? null : connections;
            });
        }

        @Override
        public void onFailed(@Nullable Throwable cause) {
            forget();
        }

        @Override
        public void onClosed(String reason) {
            forget();
        }
    }
}
