package io.zab.transport.netty;

import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.release.Releases;
import io.zab.transport.Endpoint;
import io.zab.transport.Hello;
import io.zab.transport.LinkListener;
import io.zab.transport.Transport;
import io.zab.transport.netty.codec.HelloCodec;
import io.zab.transport.netty.loop.EventLoops;
import io.zab.transport.netty.loop.Libraries;
import io.zab.transport.netty.loop.NameLookup;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A TCP transport on Netty, with one connection to each other peer. Thread-safe.
 *
 * <pre>{@code
 * ZabNode.builder().transport(NettyTransport.builder().tls(Tls.sharedKey(file)).build()) ...
 * }</pre>
 *
 * <p>With {@link Builder#tls}, links use mutual TLS 1.3. Without it they are neither encrypted nor authenticated: any
 * client that reaches the port can read all data and impersonate a peer. In both cases, restrict the port to the peers.
 *
 * <p>Several nodes in one JVM may share a transport and its daemon threads ({@code zab-network-1} and so on). The
 * threads run while any of these nodes is open. The transport uses epoll on Linux and NIO elsewhere. With TLS,
 * each node has two more threads, for handshakes and for reloading its keys. With {@link Builder#sharePort}, nodes of
 * different clusters may also share a port.
 *
 * <p>It runs on Netty 4.1.100 or newer, including 4.2, and on protobuf-java 3.25, or 4.28 or newer. Pass
 * {@code --enable-native-access=ALL-UNNAMED} to the JVM to allow the epoll library without a warning.
 *
 * <p>With TLS, a node admits 224 connections that have not authenticated yet, and 168 per source address, so that all
 * observers can connect at once from one address. A further one closes the oldest. With fixed voters, the limits are 64
 * and 8, unless the node shares its port. Each such connection may send 64 KiB.
 */
public final class NettyTransport implements Transport {
    private static final long HANDSHAKE_MILLIS = 2_000;

    private final @Nullable String bindHost;
    private final int bindPort;
    private final long queueBytesMax;
    private final long handshakeMillis;
    private final long ownNameMillis;
    private final long bindMillis;
    private final @Nullable Tls tls;
    private final CallerFilter callerFilter;
    private final boolean allowPlaintext;
    private final long reloadMillis;
    private final long forgetMillis;
    private final EventLoops loops;
    private final @Nullable ChannelFactory<SocketChannel> sockets;
    private final NameLookup names;
    private final @Nullable SharedPorts sharedPorts;
    private final List<NettyEndpoint> endpoints = new CopyOnWriteArrayList<>();

    private NettyTransport(Builder builder) {
        this.bindHost = builder.bindHost;
        this.bindPort = builder.bindPort;
        this.queueBytesMax = builder.queueBytesMax;
        this.handshakeMillis = builder.handshakeMillis;
        this.ownNameMillis = builder.ownNameMillis;
        this.bindMillis = builder.bindMillis;
        this.tls = builder.tls;
        this.callerFilter = builder.callerFilter;
        this.allowPlaintext = builder.allowPlaintext;
        this.reloadMillis = builder.reloadMillis;
        this.forgetMillis = builder.forgetMillis;
        this.loops = new EventLoops(builder.threads, builder.epoll);
        this.sockets = builder.sockets;
        this.names = new NameLookup(builder.names);
        this.sharedPorts = builder.sharePort ? new SharedPorts() : null;
    }

    /** Returns an unencrypted transport with default settings. */
    public static NettyTransport plaintext() {
        return builder().build();
    }

    /** Returns a builder for a transport with custom settings. */
    public static Builder builder() {
        Releases.requireOne();
        return new Builder();
    }

    /**
     * {@inheritDoc}
     *
     * <p>Listens on this peer's own address unless {@link Builder#bindHost} or {@link Builder#bindPort} overrides it.
     * Waits up to 30 s for the host name to resolve to a local address, and up to 60 s for the port to be free.
     */
    @Override
    public Endpoint open(Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener) {
        return open(hello, addresses, listener, 1);
    }

    /**
     * {@inheritDoc}
     *
     * <p>A listening peer accepts at most 160 dial-only peers, and 64 listening peers that are not in its
     * {@code addresses}. A dial-only peer ignores {@link Builder#bindHost} and {@link Builder#bindPort}.
     */
    @Override
    public Endpoint open(
            Supplier<Hello> hello, SortedMap<PeerId, PeerAddress> addresses, LinkListener listener, int level) {
        Hello first = hello.get();
        Libraries.require(first);
        PeerId self = first.peer();
        if (level < HelloCodec.VERSION_MIN || level > HelloCodec.VERSION_MAX) {
            throw new StartException("Cannot start peer " + self + " at feature level " + level + ". Use 1 or 2");
        }
        PeerAddress own = addresses.get(self);
        if (own == null && (level == 1 || first.listens())) {
            throw new StartException("Peer " + self + " has no address of its own among " + addresses.values());
        }
        PeerAddress bind = own == null ? null : bindAddress(own);
        EventLoop loop = loop(self);
        NettyEndpoint endpoint;
        try {
            endpoint = new NettyEndpoint(this, loop, self, hello, addresses, listener, level);
        } catch (RuntimeException | Error e) {
            release(System.nanoTime() + NettyEndpoint.CLOSE_NANOS);
            throw e;
        }
        endpoints.add(endpoint);
        try {
            endpoint.start(bind);
        } catch (RuntimeException e) {
            endpoint.close();
            throw e;
        } catch (LinkageError e) {
            endpoint.close();
            throw Libraries.unusableNetty(e);
        }
        return endpoint;
    }

    @Override
    public int levelMax() {
        return HelloCodec.VERSION_MAX;
    }

    private EventLoop loop(PeerId self) {
        try {
            return loops.retain();
        } catch (LinkageError e) {
            throw Libraries.unusableNetty(e);
        } catch (RuntimeException e) {
            throw new StartException(
                    "Peer " + self + " cannot start its network threads: " + e
                            + ". Check the limit on open files (ulimit -n)",
                    e);
        }
    }

    private PeerAddress bindAddress(PeerAddress own) {
        String host = bindHost == null ? own.host() : bindHost;
        // InetAddress takes an empty host for the loopback address.
        return new PeerAddress(own.peer(), host.isBlank() ? "localhost" : host, bindPort == 0 ? own.port() : bindPort);
    }

    /**
     * Returns the current TLS state. If several nodes share this transport, it has the earliest expiry, the first
     * reload error and the plaintext links of all. It does not block.
     */
    public SecurityStatus security() {
        Instant expiry = null;
        String reloadError = null;
        SortedSet<PeerId> plaintextLinks = new TreeSet<>();
        for (NettyEndpoint endpoint : endpoints) {
            plaintextLinks.addAll(endpoint.plaintextLinks());
            EndpointTls secured = endpoint.tls();
            if (secured != null) {
                Instant own = secured.reloader().expiry();
                expiry = expiry == null || own.isBefore(expiry) ? own : expiry;
                reloadError = reloadError == null ? secured.reloader().error() : reloadError;
            }
        }
        return new SecurityStatus(tls != null, tls == null || allowPlaintext, expiry, reloadError, plaintextLinks);
    }

    /** Closes all endpoints that are still open and waits for the transport's threads to exit. */
    @Override
    public void close() {
        endpoints.forEach(NettyEndpoint::close);
        // An endpoint closed by its own listener could not wait for the thread that it ran on.
        loops.awaitEnd(System.nanoTime() + NettyEndpoint.CLOSE_NANOS);
    }

    // ---- For the endpoints

    EventLoops loops() {
        return loops;
    }

    /** Returns the socket factory for outgoing connections. */
    ChannelFactory<SocketChannel> sockets() {
        return sockets == null ? loops.sockets() : sockets;
    }

    /** Loads the keys for a new endpoint. Returns null for a plaintext transport. */
    @Nullable
    EndpointTls newTls(Supplier<Hello> hello, Executor loop) {
        if (tls == null) {
            return null;
        }
        Libraries.requireTls();
        return new EndpointTls(tls, callerFilter, allowPlaintext, reloadMillis, hello, loop);
    }

    /** Returns null unless the nodes share their ports. */
    @Nullable
    SharedPorts sharedPorts() {
        return sharedPorts;
    }

    NameLookup names() {
        return names;
    }

    long queueBytesMax() {
        return queueBytesMax;
    }

    /**
     * Returns the timeout of one attempt to connect plus the longest backoff. That is 2.5 seconds, or 7 with {@link
     * Builder#sharePort}.
     */
    @Override
    public Duration reconnectTime() {
        return Duration.ofMillis(
                HANDSHAKE_MILLIS + (sharedPorts == null ? Backoff.MAX_MILLIS : Backoff.NOT_OPEN_MILLIS));
    }

    long handshakeMillis() {
        return handshakeMillis;
    }

    long forgetMillis() {
        return forgetMillis;
    }

    long ownNameMillis() {
        return ownNameMillis;
    }

    long bindMillis() {
        return bindMillis;
    }

    boolean owns(NettyEndpoint endpoint) {
        return endpoints.contains(endpoint);
    }

    void onEndpointClosed(NettyEndpoint endpoint, long untilNanos) {
        endpoints.remove(endpoint);
        PortBinder.forget(endpoint);
        release(untilNanos);
    }

    private void release(long untilNanos) {
        if (endpoints.isEmpty()) {
            names.close();
        }
        loops.release(untilNanos);
    }

    /** A builder of a {@link NettyTransport}. Not thread-safe. */
    public static final class Builder {
        private @Nullable String bindHost;
        private int bindPort;
        private boolean sharePort;
        private long queueBytesMax = 32L << 20;
        private long handshakeMillis = HANDSHAKE_MILLIS;
        private long ownNameMillis = 30_000;
        private long bindMillis = 60_000;
        private @Nullable Tls tls;
        private CallerFilter callerFilter = (_, _, _) -> null;
        private boolean allowPlaintext;
        private long reloadMillis = 10_000;
        private long forgetMillis = 600_000;
        private int threads = Math.min(2, Runtime.getRuntime().availableProcessors());
        private boolean epoll = true;
        private @Nullable ChannelFactory<SocketChannel> sockets;
        private NameLookup.Names names = InetAddress::getAllByName;

        private Builder() {}

        /**
         * Encrypts and authenticates all links with mutual TLS 1.3. The default is plaintext.
         *
         * @param settings the keys and certificates; a certificate names one peer, so nodes that share this transport
         *     need a {@linkplain Tls#sharedKey shared key}
         * @return this builder
         */
        public Builder tls(Tls settings) {
            tls = Objects.requireNonNull(settings, "settings");
            return this;
        }

        /**
         * Sets a further check of the peers that connect with TLS. The default refuses none.
         *
         * @param filter runs after the check of the certificate; an exception refuses the peer
         * @return this builder
         */
        public Builder callerFilter(CallerFilter filter) {
            callerFilter = Objects.requireNonNull(filter, "filter");
            return this;
        }

        /**
         * Sets whether a transport with {@link #tls} also accepts plaintext connections, so that a running cluster can
         * migrate. The default is false. Without TLS this has no effect.
         *
         * <p>First restart the nodes one by one with TLS and this option. Such a node connects only with TLS, so the
         * remaining plaintext nodes must be able to connect to it. When {@link SecurityStatus#plaintextLinks()} is
         * empty on every node, restart each without this option. The cluster is not protected until then.
         *
         * @param allow whether to accept unauthenticated connections
         * @return this builder
         */
        public Builder allowPlaintext(boolean allow) {
            allowPlaintext = allow;
            return this;
        }

        /**
         * Sets the host to listen on. The default is this peer's host in the list of peers.
         *
         * @param host for example {@code 0.0.0.0} for all local addresses, or the internal address behind a NAT
         * @return this builder
         */
        public Builder bindHost(String host) {
            bindHost = host;
            return this;
        }

        /**
         * Sets the port to listen on. The default is this peer's port in the list of peers. Use this only for a
         * transport with a single node, or with {@link #sharePort}.
         *
         * @param port the port, 1 to 65535
         * @return this builder
         * @throws IllegalArgumentException if the port is out of range
         */
        public Builder bindPort(int port) {
            if (port < 1 || port > 65_535) {
                throw new IllegalArgumentException("bindPort " + port + " is outside 1..65535");
            }
            bindPort = port;
            return this;
        }

        /**
         * Lets this transport's nodes of different clusters listen on the same address. By default each node needs a
         * port of its own.
         *
         * <p>A connection goes to the node whose cluster the caller names, and that node checks the caller as it would
         * on its own port. The port is open while any of its nodes is. A second node of one cluster still finds the
         * port in use. The peers need neither this setting nor a version that has it.
         *
         * <p>With {@link #tls}, all nodes use the same keys. Use a {@linkplain Tls#sharedKey shared key}, a
         * certificate that has a name for each cluster, or {@link Tls#withIdentity}.
         *
         * <p>Sharing has these effects:
         *
         * <ul>
         *   <li><b>A peer calls a group that is not open.</b> The caller logs {@code no node of cluster} at INFO, and
         *       its status has that reason.
         *   <li><b>Such a caller retries.</b> It pauses for about 5 s, because each call costs a TLS handshake. A node
         *       that opens calls its peers at once, so only observers wait for that pause.
         *   <li><b>A new group forms.</b> The default {@code bootstrapWait} is 7 s instead of 2.5 s, to cover that
         *       pause.
         *   <li><b>One node closes or fails.</b> The port stays open, so fast release does not apply, and that node's
         *       leases must expire.
         *   <li><b>A connection fails before its {@code Hello}.</b> A random node of the port has received it, and
         *       reports the error under its own cluster's name.
         *   <li><b>You renew the certificate.</b> Any node may present it for any other, so it needs the names of all
         *       open groups.
         *   <li><b>Many peers call at once.</b> Each node has its own limits for unauthenticated connections.
         * </ul>
         *
         * @return this builder
         */
        public Builder sharePort() {
            sharePort = true;
            return this;
        }

        /**
         * Sets the limit of the send queue to each peer. Exceeding it breaks the link. The default is 32 MiB. The
         * queue to an observer gets an eighth of it, but at least 4 MiB. The effective limit is at least four times the
         * node's payload limit.
         *
         * @param bytes the limit; at least 16 MiB, because a leader sends up to 8 MiB at once to a lagging follower
         * @return this builder
         * @throws IllegalArgumentException if {@code bytes} is less than 16 MiB
         */
        public Builder queueBytesMax(long bytes) {
            if (bytes < 16 << 20) {
                throw new IllegalArgumentException("queueBytesMax " + bytes + " is less than 16 MiB");
            }
            queueBytesMax = bytes;
            return this;
        }

        /**
         * Sets the number of event loop threads that the nodes share. The default is 2, or 1 on a single processor.
         *
         * @param count the number of threads, at least 1
         * @return this builder
         * @throws IllegalArgumentException if {@code count} is less than 1
         */
        public Builder threads(int count) {
            if (count < 1) {
                throw new IllegalArgumentException("threads " + count + " is less than 1");
            }
            threads = count;
            return this;
        }

        /** Sets the timeout for name lookup and for connecting, and the minimum timeout for the handshake. */
        Builder handshakeMillis(long millis) {
            handshakeMillis = millis;
            return this;
        }

        /**
         * Sets how long to wait for this peer's own name. It is longer, because a resolver tries its second name server
         * only after five seconds, and the record of a new host may come late.
         */
        Builder ownNameMillis(long millis) {
            ownNameMillis = millis;
            return this;
        }

        /**
         * Sets how long to wait for the port. It is long, because the previous process may still be stopping, and the
         * first bind loads most of Netty, which takes many seconds under a small CPU limit.
         */
        Builder bindMillis(long millis) {
            bindMillis = millis;
            return this;
        }

        /** Sets the interval between checks for new keys. */
        Builder reloadMillis(long millis) {
            reloadMillis = millis;
            return this;
        }

        /** Sets how long a learned address is kept while it is unreachable. */
        Builder forgetMillis(long millis) {
            forgetMillis = millis;
            return this;
        }

        Builder epoll(boolean prefer) {
            epoll = prefer;
            return this;
        }

        Builder sockets(ChannelFactory<SocketChannel> dialled) {
            sockets = dialled;
            return this;
        }

        Builder names(NameLookup.Names lookup) {
            names = lookup;
            return this;
        }

        /** Builds the transport. It allocates no threads or sockets until its first endpoint is opened. */
        public NettyTransport build() {
            return new NettyTransport(this);
        }
    }
}
