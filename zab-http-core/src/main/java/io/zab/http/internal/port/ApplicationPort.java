package io.zab.http.internal.port;

import static io.zab.embedded.internal.ZabLog.LOG;

import io.zab.StartException;
import io.zab.embedded.internal.Backend;
import io.zab.embedded.internal.HttpPort;
import io.zab.embedded.internal.ManagedNode;
import io.zab.embedded.internal.OneRelease;
import io.zab.embedded.internal.PropertyException;
import io.zab.embedded.internal.Values;
import io.zab.embedded.internal.client.ManagedClient;
import io.zab.http.internal.recipes.OwnershipLog;
import io.zab.transport.netty.NettyTransport;
import java.net.InetSocketAddress;

/** The port of a node or a client that {@code Zab} or Spring Boot starts. */
public final class ApplicationPort implements HttpPort {
    /** The service that zab-embedded looks for. */
    public static final class Provider implements HttpPort.Provider {
        @Override
        public HttpPort open(Values values) {
            OneRelease.require();
            try {
                return new ApplicationPort(new NodePort(values));
            } catch (StartException e) {
                throw aboutSettings(e);
            }
        }
    }

    private final NodePort port;

    private ApplicationPort(NodePort port) {
        this.port = port;
    }

    @Override
    public void serve(Backend backend) {
        try {
            if (backend instanceof ManagedNode managed) {
                NettyTransport links = managed.transport() instanceof NettyTransport netty ? netty : null;
                port.serveRecipes(
                        new ServedNode(managed.node(), links, managed.backups()),
                        managed.coordination(),
                        OwnershipLog.disabled(),
                        null,
                        _ -> {});
            } else {
                port.serveClient((ManagedClient) backend);
            }
        } catch (StartException e) {
            throw aboutSettings(e);
        }
        InetSocketAddress address = port.address();
        String host = address.getHostString();
        LOG.info(
                "zab serves its operator's port at {}://{}:{}",
                port.isHttps() ? "https" : "http",
                host.contains(":") ? "[" + host + "]" : host,
                address.getPort());
    }

    /** Spring Boot reports this type without a stack trace. */
    private static PropertyException aboutSettings(StartException failure) {
        return failure instanceof PropertyException known
                ? known
                : new PropertyException(String.valueOf(failure.getMessage()), failure);
    }

    @Override
    public void close() {
        try {
            port.close();
        } finally {
            port.awaitThreads();
        }
    }
}
