package io.zab.server.node;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.zab.NodeStatus;
import io.zab.ZabNode;
import io.zab.embedded.internal.client.ClientPort;
import io.zab.http.internal.access.ApiSecurity;
import io.zab.recipes.Coordination;
import io.zab.server.program.CommandFailed;
import io.zab.server.program.ExitStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server's client port, with its files and its meters. */
public final class ClientService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientService.class);

    private final InetSocketAddress address;
    private final ApiSecurity security;

    /** Takes over the files. */
    public ClientService(InetSocketAddress address, ApiSecurity security) {
        this.address = address;
        this.security = security;
    }

    /** Opens the port, and hands it to the runtime. */
    public void open(NodeRuntime runtime, ZabNode node, Coordination recipes) {
        try {
            ClientPort port = new ClientPort(node, recipes, address, security.https(), security::clientTokens);
            runtime.addClientPort(port::close, registry -> bind(registry, port, security, node.status()));
            LOG.info(
                    "serving clients at {}:{}, {} TLS",
                    address.getHostString(),
                    port.address().getPort(),
                    security.https() == null ? "without" : "with");
        } catch (IOException e) {
            throw new CommandFailed(
                    ExitStatus.FAILED,
                    "Cannot serve clients at " + address + ": " + e.getMessage()
                            + ". Choose another address with --client-port");
        }
    }

    /** Registers the meters of a port. */
    public static void bind(MeterRegistry registry, ClientPort port, ApiSecurity security, NodeStatus node) {
        Tags tags = Tags.of("zab.cluster", node.cluster(), "zab.node", node.id().toString());
        Stream.of(
                        Gauge.builder("zab.clients.connections", port::connections)
                                .description("Authenticated connections of clients"),
                        Gauge.builder("zab.clients.connections.limit", port::connectionsMax)
                                .description("Most connections that this server admits"),
                        Gauge.builder("zab.clients.certificate.expiry", security::expirySeconds)
                                .description("Unix time at which the client port's certificate expires")
                                .baseUnit("seconds"),
                        Gauge.builder(
                                        "zab.clients.reload.failed",
                                        () -> security.errors().isEmpty() ? 0 : 1)
                                .description(
                                        "1 if the client port's latest keys or tokens could not be loaded, otherwise 0"))
                .forEach(gauge -> gauge.tags(tags).register(registry));
        FunctionCounter.builder("zab.clients.refused", port, ClientPort::refused)
                .description("Connections that were refused, or closed for lack of capacity")
                .tags(tags)
                .register(registry);
    }

    @Override
    public void close() {
        security.close();
    }
}
