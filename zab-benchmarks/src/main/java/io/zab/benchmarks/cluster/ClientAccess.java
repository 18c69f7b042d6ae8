package io.zab.benchmarks.cluster;

import io.zab.ZabNode;
import io.zab.benchmarks.load.Waits;
import io.zab.embedded.Zab;
import io.zab.embedded.internal.client.ClientPort;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.node.gateway.Rights;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Opens client ports, and starts their clients. Each token permits the namespace that it ends with. */
public final class ClientAccess {
    private static final String TOKEN_PREFIX = "benchmark-token-";

    private ClientAccess() {}

    /** Opens a node's port on the loopback interface. */
    public static ClientPort open(ZabMember member, @Nullable SSLContext tls) throws IOException {
        return open(member.node(), member.recipes(), new InetSocketAddress(Loopback.HOST, 0), tls);
    }

    /** Opens a node's port at an address. */
    public static ClientPort open(
            ZabNode node, Coordination recipes, InetSocketAddress address, @Nullable SSLContext tls)
            throws IOException {
        ClientPort.Tokens tokens = token ->
                new Rights(token, List.of(token.replace(TOKEN_PREFIX, "")), List.of(), Rights.DEFAULT_CONNECTIONS_MAX);
        return new ClientPort(node, recipes, address, tls == null ? null : () -> tls, () -> tokens);
    }

    /** Starts a client with the default lease. An empty {@code certificate} selects plaintext. */
    public static Zab connect(int port, String namespace, String certificate) {
        return connect(Loopback.HOST + ":" + port, namespace, certificate);
    }

    /** Starts such a client for a list of servers, as in {@code zab.servers}. */
    public static Zab connect(String servers, String namespace, String certificate) {
        Properties settings = new Properties();
        settings.setProperty("zab.servers", servers);
        settings.setProperty("zab.token", TOKEN_PREFIX + namespace);
        settings.setProperty("zab.namespace", namespace);
        settings.setProperty("zab.tls.enabled", String.valueOf(!certificate.isEmpty()));
        settings.setProperty("zab.tls.ca", certificate);
        settings.setProperty("zab.shutdown-hook", "off");
        settings.setProperty("zab.propose-timeout", Waits.LIMIT.toString());
        return Zab.start(settings);
    }
}
