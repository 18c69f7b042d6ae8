package io.zab.embedded;

import io.zab.StartException;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.client.ClientPort;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.node.gateway.Rights;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A server in the JVM of a test. It keeps its data in memory, and serves clients without TLS at a free loopback port.
 * Thread-safe.
 *
 * <pre>{@code
 * try (TestServer server = TestServer.start();
 *         Zab billing = Zab.start(server.clientProperties("billing"))) {
 *     billing.lock("invoices").acquireBlocking().close();
 * }
 * }</pre>
 */
public final class TestServer implements AutoCloseable {
    private final Zab zab = Zab.inMemory().onShutdown(ShutdownAction.OFF);
    private final Map<String, Rights> tokens = new ConcurrentHashMap<>();
    private InetSocketAddress address = new InetSocketAddress("127.0.0.1", 0);
    private @Nullable ClientPort port;
    private boolean closed;

    private TestServer() {}

    /** Starts a server, and returns when it is ready. */
    public static TestServer start() {
        TestServer server = new TestServer();
        try {
            server.openPort();
            return server;
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
    }

    /**
     * Returns the settings of a client for {@link Zab#start} or Spring Boot, with a new token for these namespaces and any
     * application name. The client's start waits until it is ready.
     *
     * @param namespace the client's {@code zab.namespace}. If it is empty, the token permits every name
     * @param others the further namespaces that it may use
     */
    public synchronized Properties clientProperties(String namespace, String... others) {
        List<String> namespaces = new ArrayList<>(List.of(others));
        namespaces.add(namespace.isEmpty() ? Rights.ANY : namespace);
        String token = UUID.randomUUID().toString();
        tokens.put(
                token,
                new Rights("test-" + tokens.size(), namespaces, List.of(Rights.ANY), Rights.DEFAULT_CONNECTIONS_MAX));
        Properties properties = new Properties();
        properties.setProperty(Key.SERVERS.toString(), "127.0.0.1:" + address.getPort());
        properties.setProperty(Key.TOKEN.toString(), token);
        properties.setProperty(Key.TOKEN_FILE.toString(), "");
        properties.setProperty(Key.TLS_ENABLED.toString(), "false");
        properties.setProperty(Key.NAMESPACE.toString(), namespace);
        properties.setProperty(Key.STARTUP_TIMEOUT.toString(), "1m");
        return properties;
    }

    /** Returns the server's own recipes, which take full names such as {@code billing:orders}. */
    public Coordination coordination() {
        return zab.coordination();
    }

    /** Disconnects the clients until {@link #openPort}. They lose their holds if that takes longer than their lease. */
    public synchronized void closePort() {
        if (port != null) {
            port.close();
            port = null;
        }
    }

    /**
     * Admits clients again, at the same address.
     *
     * @throws IllegalStateException if the server is closed
     */
    public synchronized void openPort() {
        if (closed) {
            throw new IllegalStateException("The server is closed. Start another one");
        }
        if (port == null) {
            ClientPort.Tokens current = tokens::get;
            try {
                port = new ClientPort(zab.node(), zab.coordination(), address, null, () -> current);
            } catch (IOException e) {
                throw new StartException("Cannot listen at " + address + ": " + e.getMessage(), e);
            }
            address = port.address();
        }
    }

    /** Stops the server and discards its data. Idempotent. */
    @Override
    public synchronized void close() {
        closed = true;
        closePort();
        zab.close();
    }
}
