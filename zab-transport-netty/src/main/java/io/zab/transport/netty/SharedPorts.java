package io.zab.transport.netty;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** The listening channels of a transport with {@code sharePort()}. Thread-safe, but not for the event loops. */
final class SharedPorts {
    private final Map<InetSocketAddress, Future<Channel>> bound = new HashMap<>();

    /**
     * Adds an endpoint to the port at {@code address}, or else tries to bind one. The lock makes concurrent starts bind
     * once. A second node of one cluster cannot join, so it finds the port in use.
     *
     * @param bind binds a channel with the given handler, and returns a completed future
     */
    synchronized Future<Channel> joinOrBind(
            InetSocketAddress address, NettyEndpoint endpoint, Function<SharedPort, Future<Channel>> bind) {
        bound.values().removeIf(server -> !server.getNow().isOpen());
        Future<Channel> existing = bound.get(address);
        if (existing != null) {
            SharedPort port = SharedPort.of(existing.getNow());
            if (port != null && port.join(endpoint)) {
                return existing;
            }
        }
        Future<Channel> attempt = bind.apply(new SharedPort(endpoint));
        if (attempt.isSuccess()) {
            bound.put(address, attempt);
        }
        return attempt;
    }
}
