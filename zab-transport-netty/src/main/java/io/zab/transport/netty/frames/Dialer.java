package io.zab.transport.netty.frames;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.zab.concurrent.ThreadLimit;
import io.zab.transport.netty.keys.TlsFailures;
import io.zab.transport.netty.loop.EventLoops;
import io.zab.transport.netty.loop.NameLookup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Connects to the servers in turn, and to each address of their names. Thread-safe. */
public final class Dialer implements AutoCloseable {
    private static final EventLoops LOOPS = new EventLoops(1, true);
    private static final Handshakes HANDSHAKES = Handshakes.onOwnThreads();
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final List<InetSocketAddress> servers;
    private final @Nullable Supplier<SSLContext> tls;
    private final NameLookup names = new NameLookup(InetAddress::getAllByName);
    private final EventLoop loop = LOOPS.retain();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicLong turns = new AtomicLong(ThreadLocalRandom.current().nextInt(1 << 20));

    /**
     * A connection that may not be established yet.
     *
     * @param socket null if the process could not open one
     */
    public record Dialed(String address, @Nullable FrameSocket socket) {}

    /**
     * Creates a dialer.
     *
     * @param servers unresolved addresses, whose names the certificates must have
     * @param tls gives the trusted authorities for each socket; null for plaintext
     */
    public Dialer(List<InetSocketAddress> servers, @Nullable Supplier<SSLContext> tls) {
        this.servers = List.copyOf(servers);
        this.tls = tls;
    }

    /** Dials the next server without blocking. The listener learns of any failure. The caller has the timeout. */
    public Dialed dial(int frameBytesMax, FrameSocket.Listener listener) {
        long turn = turns.incrementAndGet();
        InetSocketAddress server = servers.get((int) (turn % servers.size()));
        String address = NetUtil.toSocketAddressString(server.getHostString(), server.getPort());
        try {
            Attempt attempt = new Attempt(server, listener);
            attempt.socket.limitFrames(frameBytesMax);
            attempt.begin(turn / servers.size());
            return new Dialed(address, attempt.socket);
        } catch (ChannelException e) {
            loop.execute(() -> listener.onClosed("this process cannot open a socket: " + e.getMessage()));
            return new Dialed(address, null);
        }
    }

    /** Releases the threads. The caller closes its sockets first. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            names.close();
            LOOPS.release(System.nanoTime() + CLOSE_NANOS);
        }
    }

    private final class Attempt implements FrameSocket.Opening {
        private final Channel channel = LOOPS.sockets().newChannel();
        private final InetSocketAddress server;
        private final FrameSocket.Listener listener;
        private final FrameSocket socket;
        private final Executor handshake;
        private volatile @Nullable String problem;

        Attempt(InetSocketAddress server, FrameSocket.Listener listener) {
            this.server = server;
            this.listener = listener;
            this.socket = new FrameSocket(channel, this);
            Executor threads = HANDSHAKES.forSocket(socket::isOpen);
            this.handshake = step -> socket.runLocalStep(threads, step);
        }

        void begin(long round) {
            var _ = loop.register(channel);
            // A lookup may start a thread, and the caller holds the monitor of its recipes.
            socket.runLocalStep(loop, () -> {
                if (socket.isOpen()) {
                    resolve(round);
                }
            });
        }

        private void resolve(long round) {
            var _ = names.lookup(server.getHostString())
                    .whenCompleteAsync(
                            (addresses, failure) -> {
                                if (ThreadLimit.isCause(failure)) {
                                    end(ThreadLimit.REACHED + " to resolve its host name");
                                } else if (failure != null) {
                                    end("its host name cannot be resolved. Check the spelling and DNS");
                                } else if (socket.isOpen()) {
                                    connect(new InetSocketAddress(
                                            addresses[(int) (round % addresses.length)], server.getPort()));
                                }
                            },
                            step -> socket.runLocalStep(loop, step));
        }

        private void connect(InetSocketAddress address) {
            var _ = channel.connect(address).addListener(done -> {
                if (!done.isSuccess()) {
                    end("it cannot be reached (" + done.cause().getMessage()
                            + "). Check that a server has its client port there, and has a quorum");
                } else if (tls == null) {
                    socket.runLocalStep(Runnable::run, this::greet);
                } else {
                    handshake.execute(this::tryHandshake);
                }
            });
        }

        private void greet() {
            var _ = channel.writeAndFlush(Greeting.of(Greeting.CLIENT));
        }

        private void tryHandshake() {
            try {
                beginHandshake();
            } catch (SSLException | RuntimeException e) {
                end("TLS has failed: " + e);
            }
        }

        private void beginHandshake() throws SSLException {
            SSLContext trusted = Objects.requireNonNull(tls).get();
            SSLEngine engine = trusted.createSSLEngine(server.getHostString(), server.getPort());
            engine.setUseClientMode(true);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            engine.setSSLParameters(parameters);
            SslHandler handler = FrameSocket.configured(new SslHandler(engine, handshake));
            engine.beginHandshake();
            loop.execute(() -> {
                if (socket.isOpen()) {
                    channel.pipeline().addFirst(handler);
                    greet();
                }
            });
        }

        @Override
        public void onWord(int word) {
            switch (word) {
                case Greeting.READY -> socket.runLocalStep(Runnable::run, () -> socket.open(listener));
                case Greeting.NEEDS_TLS -> end("it requires TLS. Remove zab.tls.enabled=false");
                default -> end("it is not a client port. Use the server's zab.client.address");
            }
        }

        private void end(String because) {
            problem = because;
            socket.close(because);
        }

        @Override
        public void onFailed(@Nullable Throwable failure) {
            listener.onClosed(problem == null ? explain(failure) : problem);
        }
    }

    private static String explain(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof NotSslRecordException) {
                return "it is not a client port, or it does not use TLS. Use the server's zab.client.address, not its"
                        + " HTTP port. Set zab.tls.enabled=false only if the server has zab.client.plaintext=true";
            }
            if (cause instanceof CertificateException) {
                return "this client rejects its certificate (" + cause.getMessage()
                        + "). It must be current, name that host, and come from an authority in zab.tls.ca"
                        + " or zab.tls.bundle";
            }
            String text = String.valueOf(cause.getMessage());
            // Some balancers answer an unknown version with the general alert.
            if (cause instanceof SSLException
                    && (TlsFailures.isProtocolMismatch(text) || text.contains("handshake_failure"))) {
                return "it refused the handshake (" + text + "). A client needs TLS 1.3. If a balancer ends TLS there,"
                        + " let it pass TCP through, or enable TLS 1.3 in it";
            }
        }
        return "it closed the connection" + (failure == null ? "" : " (" + failure.getMessage() + ")")
                + ". Check that it is the client port of a running server";
    }
}
