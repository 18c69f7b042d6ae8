package io.zab.zookeeper.internal.runtime;

import io.zab.zookeeper.ZkServerBuilder;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The ports of a server.
 *
 * @param plain the address without TLS, or null
 * @param plainTls the TLS that clients may choose at that address, or null
 * @param secure the address with TLS, or null
 * @param connectionsMax the limit of each port, or 0 for none
 */
public record ClientPorts(
        @Nullable InetSocketAddress plain,
        @Nullable Secure plainTls,
        @Nullable Secure secure,
        int connectionsMax) {
    /** An address with TLS. The supplier is called for each connection, so that certificates can be replaced. */
    public record Secure(
            InetSocketAddress address, Supplier<SSLContext> context, ZkServerBuilder.ClientAuth clientAuth) {}
}
