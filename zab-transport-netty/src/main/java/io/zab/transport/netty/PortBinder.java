package io.zab.transport.netty;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.zab.PeerAddress;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.concurrent.RelayedLogger;
import io.zab.concurrent.Waiting;
import io.zab.transport.netty.codec.AddressCodec;
import io.zab.transport.netty.loop.Libraries;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;

/**
 * Binds an endpoint's port while its node starts. It waits for what often comes late: the DNS record of a new host, and
 * the port of a process that is still stopping. A failure of the network has an {@link IOException} as its cause.
 */
final class PortBinder {
    private static final Logger LOG = RelayedLogger.of(NettyTransport.class);
    private static final long RETRY_MILLIS = 100;
    private static final String BIND_HOST =
            "set the listen address with NettyTransport.builder().bindHost(\"0.0.0.0\")";
    private static final String SHARE_PORT = "Nodes share a port only if each has its own cluster(...) name, and all"
            + " use one transport from NettyTransport.builder().sharePort()";

    /** The address that each endpoint in this JVM has bound or is binding. It only serves to explain a conflict. */
    private static final Map<NettyEndpoint, InetSocketAddress> CLAIMS = new ConcurrentHashMap<>();

    private final ServerBootstrap bootstrap;
    private final NettyEndpoint endpoint;
    private final NettyTransport transport;
    private final EventLoop loop;
    private final PeerId self;
    private final PeerAddress address;
    private final long nameMillis;
    private final long portMillis;
    private final long beganNanos = System.nanoTime();
    private String loggedWait = "";

    PortBinder(
            ServerBootstrap bootstrap,
            PeerAddress address,
            NettyEndpoint endpoint,
            NettyTransport transport,
            EventLoop loop) {
        this.bootstrap = bootstrap;
        this.endpoint = endpoint;
        this.transport = transport;
        this.loop = loop;
        this.self = endpoint.self();
        this.address = address;
        this.nameMillis = transport.ownNameMillis();
        this.portMillis = transport.bindMillis();
    }

    /** Returns the listening channel, or throws a {@link StartException} that says what to correct. */
    Channel bind() {
        try {
            while (true) {
                InetSocketAddress bind = new InetSocketAddress(resolve(), address.port());
                CLAIMS.put(endpoint, bind);
                Future<Channel> bound = joinOrBind(bind);
                if (bound.isSuccess()) {
                    return bound.getNow();
                }
                awaitRetry(bind, bound.cause());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("Interrupted while waiting to listen on " + address.hostAndPort(), e);
        } finally {
            if (!transport.owns(endpoint)) {
                forget(endpoint); // It was closed before its last claim.
            }
        }
    }

    static void forget(NettyEndpoint closed) {
        CLAIMS.remove(closed);
    }

    /** Of several addresses, prefers one of this host that other hosts can reach. */
    private InetAddress resolve() throws InterruptedException {
        while (true) {
            try {
                InetAddress[] found = endpoint.lookup(address.host()).get(nameMillis, TimeUnit.MILLISECONDS);
                return Arrays.stream(found)
                        .min(Comparator.comparing((InetAddress ip) -> found.length > 1 && !isLocal(ip))
                                .thenComparing(ip -> ip.isLoopbackAddress() || ip.isLinkLocalAddress()))
                        .orElseThrow();
            } catch (TimeoutException e) {
                throw nameNotFound(e);
            } catch (ExecutionException e) {
                if (!pause(nameMillis, "its host name " + address.host() + " is unknown")) {
                    throw nameNotFound(e);
                }
            }
        }
    }

    private StartException nameNotFound(Exception failure) {
        UnknownHostException cause = new UnknownHostException(address.host());
        cause.initCause(failure);
        return new StartException(
                "Peer " + self + " cannot listen on " + address.hostAndPort() + ": the host name was not found within "
                        + nameMillis + " ms. Check this host's DNS, correct peers(...), or " + BIND_HOST,
                cause);
    }

    private Future<Channel> joinOrBind(InetSocketAddress bind) {
        SharedPorts shared = transport.sharedPorts();
        return shared == null
                ? tryToBind(bootstrap, bind)
                : shared.joinOrBind(
                        bind, endpoint, port -> tryToBind(bootstrap.clone().handler(port), bind));
    }

    private Future<Channel> tryToBind(ServerBootstrap server, InetSocketAddress bind) {
        // Bind on the event loop. Netty leaves thread-local state on the binding thread, and the caller's thread may
        // outlive the application.
        Promise<Channel> bound = loop.newPromise();
        endpoint.execute(() -> {
            ChannelFuture binding;
            try {
                binding = server.bind(bind);
            } catch (RuntimeException | LinkageError e) {
                bound.setFailure(e);
                return;
            }
            if (binding.isDone() && !binding.isSuccess()) {
                // A channel without a socket has no event loop, so adding a listener would start Netty's global
                // executor thread.
                bound.setFailure(binding.cause());
                return;
            }
            binding.addListener(done -> {
                if (done.isSuccess()) {
                    bound.setSuccess(binding.channel());
                } else {
                    bound.setFailure(done.cause());
                }
            });
        });
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(portMillis);
        if (!Waiting.uninterruptibly(until, left -> bound.await(left, TimeUnit.NANOSECONDS))) {
            bound.addListener(late -> {
                if (late.isSuccess()) {
                    var _ = bound.getNow().close();
                }
            });
            throw new StartException("Peer " + self + " cannot listen on port " + bind.getPort() + " of "
                    + bind.getAddress() + ": the threads of its transport did not respond within "
                    + portMillis + " ms; "
                    + transport.loops().stackTraces());
        }
        return bound;
    }

    /** Returns when the next attempt is due, or throws if waiting cannot help or has taken too long. */
    private void awaitRetry(InetSocketAddress bind, Throwable cause) throws InterruptedException {
        if (cause instanceof LinkageError || cause.getCause() instanceof LinkageError) {
            throw Libraries.unusableNetty(cause);
        }
        String at = "Peer " + self + " cannot listen on port " + bind.getPort() + " of " + bind.getAddress() + ": ";
        String message = String.valueOf(cause.getMessage());
        // The operating system may translate the text, but the epoll transport adds the number of EADDRINUSE.
        if (message.contains("in use") || message.contains("error(-98)")) {
            String inUse = "port " + bind.getPort() + " is in use";
            String otherPort = "give peer " + self + " another port in peers(...) or bindPort(...)";
            String remedy = ". Stop the process that uses it, or " + otherPort;
            if (hasRival(bind)) {
                inUse += " by another node of this process. " + SHARE_PORT;
                remedy = ". Otherwise close that node, or " + otherPort;
            }
            if (!pause(portMillis, inUse)) {
                throw new StartException(at + inUse + remedy, cause);
            }
        } else if (AddressCodec.dependsOnDns(address) && !isLocal(bind.getAddress())) {
            String foreign = "its host name " + address.host() + " resolves to "
                    + bind.getAddress().getHostAddress() + ", which is not an address of this host";
            if (!pause(nameMillis, foreign)) {
                throw new StartException(at + foreign + ". Correct DNS or peers(...), or " + BIND_HOST, cause);
            }
        } else {
            throw new StartException(
                    at + message
                            + ". Check peers(...). If the other peers reach this host at an address that is not local, "
                            + BIND_HOST,
                    cause);
        }
    }

    /** Returns whether an endpoint in this JVM claims the same port, and cannot share it with this one. */
    private boolean hasRival(InetSocketAddress bind) {
        return CLAIMS.entrySet().stream()
                .anyMatch(claim -> claim.getKey() != endpoint
                        && overlap(claim.getValue(), bind)
                        && !(claim.getValue().equals(bind) && canShareWith(claim.getKey())));
    }

    private static boolean overlap(InetSocketAddress one, InetSocketAddress other) {
        return one.getPort() == other.getPort()
                && (one.equals(other)
                        || one.getAddress().isAnyLocalAddress()
                        || other.getAddress().isAnyLocalAddress());
    }

    private boolean canShareWith(NettyEndpoint other) {
        return transport.sharedPorts() != null
                && transport.owns(other)
                && !other.hello().cluster().equals(endpoint.hello().cluster());
    }

    /** Waits before a retry. Returns false at once if {@code limitMillis} have passed since the first attempt. */
    private boolean pause(long limitMillis, String reason) throws InterruptedException {
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos) >= limitMillis) {
            return false;
        }
        if (!reason.equals(loggedWait)) {
            loggedWait = reason;
            LOG.warn(
                    "{}: cannot listen yet, because {}. Retrying for up to {} ms",
                    endpoint.label(),
                    reason,
                    limitMillis);
        }
        if (endpoint.awaitClosed(RETRY_MILLIS)) {
            throw new StartException(
                    "The transport of peer " + self + " was closed while it waited to listen, because " + reason);
        }
        return true;
    }

    private static boolean isLocal(InetAddress ip) {
        try {
            return ip.isAnyLocalAddress() || ip.isLoopbackAddress() || NetworkInterface.getByInetAddress(ip) != null;
        } catch (SocketException _) {
            return false;
        }
    }
}
