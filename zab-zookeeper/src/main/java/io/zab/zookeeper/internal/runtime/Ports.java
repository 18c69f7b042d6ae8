package io.zab.zookeeper.internal.runtime;

import static io.zab.zookeeper.internal.connection.ServerLog.LOG;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.zab.StartException;
import io.zab.concurrent.ThreadLimit;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Binds the client ports. */
final class Ports {
    private static final long BIND_SECONDS = 30;
    private static final int TLS_TASKS_MAX = 16_384;
    private static final long CERTIFICATE_CHECK_SECONDS = 2;
    /** The first byte of a TLS handshake. No handshake frame or four-letter word begins with it. */
    private static final byte TLS_HANDSHAKE = 22;

    private final ServerLoop loop;
    private final int connectionsMax;
    private final CertificateWatch certificate = new CertificateWatch();
    /** Runs the cryptography of TLS handshakes, so that many new clients do not delay the others' pings. */
    private final ThreadPoolExecutor tlsTasks;

    Ports(ServerLoop loop, String threadName, int connectionsMax) {
        this.loop = loop;
        this.connectionsMax = connectionsMax;
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        this.tlsTasks = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(TLS_TASKS_MAX),
                new DefaultThreadFactory(threadName + "-tls", true));
        tlsTasks.allowCoreThreadTimeOut(true);
    }

    /** Returns the bound address. */
    InetSocketAddress bind(InetSocketAddress address, ClientPorts.@Nullable Secure secure, boolean plaintext) {
        if (address.isUnresolved()) {
            throw new StartException("Cannot listen for ZooKeeper clients: the host name " + address.getHostString()
                    + " does not resolve. Use an address of this machine in bind(...)");
        }
        if (secure != null) {
            try {
                newEngine(secure);
                certificate.check(secure.context().get(), Instant.now());
            } catch (RuntimeException e) {
                throw new StartException("Cannot use the SSLContext for ZooKeeper clients: " + e, e);
            }
        }
        Semaphore capacity = new Semaphore(connectionsMax == 0 ? Integer.MAX_VALUE : connectionsMax);
        ChannelFuture bound = new ServerBootstrap()
                .group(loop.group())
                .channel(NioServerSocketChannel.class)
                .handler(new ChannelInitializer<NioServerSocketChannel>() {
                    @Override
                    protected void initChannel(NioServerSocketChannel listener) {
                        loop.own(listener);
                    }
                })
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel socket) {
                        if (admit(socket, capacity)) {
                            accept(socket, secure, plaintext);
                        }
                    }
                })
                .bind(address);
        if (!bound.awaitUninterruptibly(BIND_SECONDS, TimeUnit.SECONDS) || !bound.isSuccess()) {
            throw new StartException(
                    "Cannot listen for ZooKeeper clients on " + address.getHostString() + ":" + address.getPort() + ": "
                            + Objects.requireNonNullElse(bound.cause(), "timed out")
                            + ". Stop the program that uses the port, or choose another address with "
                            + (plaintext ? "bind(...)" : "bindSecure(...)"),
                    bound.cause());
        }
        if (secure != null) {
            var _ = loop.group()
                    .scheduleWithFixedDelay(
                            () -> checkCertificate(secure),
                            CERTIFICATE_CHECK_SECONDS,
                            CERTIFICATE_CHECK_SECONDS,
                            TimeUnit.SECONDS);
        }
        InetSocketAddress local = (InetSocketAddress) bound.channel().localAddress();
        LOG.info(
                "Listening for ZooKeeper clients on {}:{}{}",
                address.getHostString(),
                local.getPort(),
                secure == null ? "" : plaintext ? " with and without TLS" : " with TLS");
        return new InetSocketAddress(address.getAddress(), local.getPort());
    }

    /** At the process's thread limit, a short delay of the other clients is better than a refused one. */
    private void executeTls(Runnable task) {
        if (!ThreadLimit.tryExecute(tlsTasks, task)) {
            task.run();
        }
    }

    private void checkCertificate(ClientPorts.Secure secure) {
        try {
            SSLContext context = Objects.requireNonNull(secure.context().get());
            executeTls(() -> certificate.check(context, Instant.now()));
        } catch (RuntimeException e) {
            // The next connection reports an unusable context.
            LOG.debug("Skipped a check of the certificate for ZooKeeper clients", e);
        }
    }

    Optional<Instant> certificateExpiry() {
        return certificate.expiry();
    }

    /** Returns false if the port is full, and then closes the socket. */
    private boolean admit(SocketChannel socket, Semaphore capacity) {
        if (capacity.tryAcquire()) {
            var _ = socket.closeFuture().addListener(_ -> capacity.release());
            return true;
        }
        loop.frontend()
                .warn("Closed the ZooKeeper connection from " + socket.remoteAddress()
                        + " because the port already has " + connectionsMax
                        + " connections. Raise connectionsPerPortMax (maxCnxns)");
        var _ = socket.close();
        return false;
    }

    private void accept(SocketChannel socket, ClientPorts.@Nullable Secure secure, boolean plaintext) {
        InetSocketAddress remote = socket.remoteAddress();
        if (remote == null) {
            var _ = socket.close();
            return;
        }
        SocketHandler handler = new SocketHandler(loop, socket, remote);
        if (secure != null && plaintext) {
            socket.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelRead(ChannelHandlerContext context, Object message) {
                    ByteBuf bytes = (ByteBuf) message;
                    socket.pipeline().remove(this);
                    if (bytes.getByte(bytes.readerIndex()) != TLS_HANDSHAKE || startTls(socket, secure, handler)) {
                        socket.pipeline().fireChannelRead(bytes);
                    } else {
                        bytes.release();
                    }
                }
            });
        } else if (secure != null && !startTls(socket, secure, handler)) {
            return;
        }
        socket.pipeline().addLast(handler);
        loop.own(socket);
    }

    /** Returns false if it has closed the socket instead. */
    private boolean startTls(SocketChannel socket, ClientPorts.Secure secure, SocketHandler handler) {
        SslHandler tls;
        try {
            tls = new SslHandler(newEngine(secure), this::executeTls);
        } catch (RuntimeException e) {
            loop.frontend()
                    .warn("Closed the ZooKeeper connection from " + handler.remoteAddress()
                            + " because the SSLContext is unusable: " + e);
            var _ = socket.close();
            return false;
        }
        // A closed connection must free its unsent bytes, also if the client does not read.
        tls.setCloseNotifyFlushTimeoutMillis(100);
        socket.pipeline().addFirst(tls).addFirst(new TlsReadLimit(tls.handshakeFuture()));
        handler.useTls(tls);
        return true;
    }

    private static SSLEngine newEngine(ClientPorts.Secure secure) {
        SSLEngine engine = Objects.requireNonNull(secure.context().get(), "the supplier returned null")
                .createSSLEngine();
        engine.setUseClientMode(false);
        switch (secure.clientAuth()) {
            case NEED -> engine.setNeedClientAuth(true);
            case WANT -> engine.setWantClientAuth(true);
            case NONE -> engine.setWantClientAuth(false);
        }
        return engine;
    }

    void close() {
        tlsTasks.shutdownNow();
    }
}
