package io.zab.transport.netty;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Promise;
import io.zab.PeerId;
import io.zab.StartException;
import io.zab.transport.Waiting;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Binds an endpoint's port while its node starts. */
final class PortBinder {
    private PortBinder() {}

    /** Looks up the address to listen on, or throws a {@link StartException} that says what to correct. */
    static InetSocketAddress resolve(PeerId self, String host, int port, NameLookup names, long millis) {
        try {
            InetAddress[] found = names.lookup(host).get(millis, TimeUnit.MILLISECONDS);
            return new InetSocketAddress(found[0], port);
        } catch (TimeoutException e) {
            throw new StartException(
                    "Peer " + self + " cannot listen on " + host + ":" + port
                            + ": the host name was not found within "
                            + millis + " ms. Check this host's DNS, or set the listen address with "
                            + "NettyTransport.builder().bindHost(\"0.0.0.0\")",
                    e);
        } catch (ExecutionException e) {
            throw new StartException(
                    "Peer " + self + " cannot listen on " + host + ":" + port
                            + ": the host name could not be looked up. Correct peers(...), or set the listen address"
                            + " with NettyTransport.builder().bindHost(\"0.0.0.0\")",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartException("Interrupted while looking up " + host, e);
        }
    }

    /** Returns the listening channel, or throws a {@link StartException} that says what to correct. */
    static Channel bind(
            ServerBootstrap bootstrap,
            InetSocketAddress bind,
            NettyEndpoint endpoint,
            NettyTransport transport,
            EventLoop loop) {
        PeerId self = endpoint.self();
        // Bind on the event loop. Netty leaves thread-local state on the binding thread, and the caller's thread may
        // outlive the application.
        Promise<Channel> bound = loop.newPromise();
        endpoint.execute(() -> {
            ChannelFuture binding;
            try {
                binding = bootstrap.bind(bind);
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
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(transport.bindMillis());
        if (!Waiting.uninterruptibly(until, left -> bound.await(left, TimeUnit.NANOSECONDS))) {
            bound.addListener(late -> {
                if (late.isSuccess()) {
                    var unused = bound.getNow().close();
                }
            });
            throw new StartException("Peer " + self + " cannot listen on port " + bind.getPort() + " of "
                    + bind.getAddress() + ": the threads of its transport did not respond within "
                    + transport.bindMillis() + " ms; "
                    + transport.loops().stackTraces());
        }
        if (bound.cause() != null) {
            throw cannotListen(self, bind, bound.cause());
        }
        return bound.getNow();
    }

    private static StartException cannotListen(PeerId self, InetSocketAddress bind, Throwable cause) {
        if (cause instanceof LinkageError || cause.getCause() instanceof LinkageError) {
            return Libraries.unusableNetty(cause);
        }
        String at = "Peer " + self + " cannot listen on port " + bind.getPort() + " of " + bind.getAddress();
        String message = String.valueOf(cause.getMessage());
        if (message.contains("in use")) {
            return new StartException(
                    at + ": port " + bind.getPort() + " is in use. Stop the process that uses it, or give peer " + self
                            + " another port in peers(...)",
                    cause);
        }
        return new StartException(
                at + ": " + message
                        + ". If the other peers reach this host at an address that is not local, set the listen address"
                        + " with NettyTransport.builder().bindHost(\"0.0.0.0\")",
                cause);
    }
}
