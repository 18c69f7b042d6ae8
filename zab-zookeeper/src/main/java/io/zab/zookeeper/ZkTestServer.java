package io.zab.zookeeper;

import io.zab.StartException;
import io.zab.Storage;
import io.zab.ZabNode;
import io.zab.transport.InMemoryNetwork;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A single in-memory ZooKeeper server for tests, with the methods of Curator's {@code TestingServer}.
 *
 * <pre>{@code
 * try (ZkTestServer server = new ZkTestServer()) {
 *     CuratorFramework client = CuratorFrameworkFactory.newClient(server.getConnectString(), retry);
 * }
 * }</pre>
 *
 * <p>It listens on 127.0.0.1. Its port, tree and sessions survive {@link #stop} and {@link #restart}. It accepts session
 * timeouts of 100 ms to 10 minutes, any number of connections and all four-letter words. It deletes empty containers
 * and expired TTL nodes every second. Thread-safe.
 */
public final class ZkTestServer implements Closeable {
    private static final String HOST = "127.0.0.1";
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private final Storage storage = Storage.inMemory();
    private final Consumer<ZkServerBuilder> customizer;
    private int port;
    private @Nullable ZabNode node;
    private @Nullable Path tempDirectory;
    private boolean closed;

    /** Starts a server on a free port. */
    public ZkTestServer() {
        this(0, true);
    }

    /** Creates a server on a free port, and starts it if asked to. */
    public ZkTestServer(boolean start) {
        this(0, start);
    }

    /** Starts a server on this port. 0 and -1 choose a free one. */
    public ZkTestServer(int port) {
        this(port, true);
    }

    /** Creates a server on this port, and starts it if asked to. 0 and -1 choose a free one. */
    public ZkTestServer(int port, boolean start) {
        this(port, start, _ -> {});
    }

    /** Starts a server on a free port. The customizer changes its settings before each start. */
    public ZkTestServer(Consumer<ZkServerBuilder> customizer) {
        this(0, true, customizer);
    }

    private ZkTestServer(int port, boolean start, Consumer<ZkServerBuilder> customizer) {
        this.port = port == -1 ? 0 : port;
        this.customizer = Objects.requireNonNull(customizer, "customizer");
        if (start) {
            start();
        }
    }

    /** Returns the port. Before the first start, it chooses one that is free now. */
    public synchronized int getPort() {
        if (port == 0) {
            try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
                port = probe.getLocalPort();
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot find a free port on " + HOST, e);
            }
        }
        return port;
    }

    /** Returns {@code 127.0.0.1:port}. */
    public String getConnectString() {
        return HOST + ":" + getPort();
    }

    /** Returns a directory that {@link #close} deletes. The server stores nothing in it. */
    public synchronized File getTempDirectory() {
        requireOpen();
        try {
            if (tempDirectory == null) {
                tempDirectory = Files.createTempDirectory("zab-zookeeper");
            }
            return tempDirectory.toFile();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the server unless it is running, and returns when it serves clients. */
    public synchronized void start() {
        requireOpen();
        if (node != null) {
            return;
        }
        ZkServerBuilder builder = ZkServer.builder()
                .bind(HOST, port)
                .sessionTimeouts(Duration.ofMillis(100), Duration.ofMinutes(10))
                .reapInterval(Duration.ofSeconds(1))
                .connectionsPerAddressMax(0)
                .fourLetterWords(List.of("*"));
        customizer.accept(builder);
        ZkServer server = builder.build();
        node = ZabNode.builder()
                .cluster("zookeeper-test")
                .id(1)
                .peers("1=localhost:1")
                .storage(storage)
                .transport(new InMemoryNetwork().transport())
                .payloadBytesAtLeast(server.payloadBytes())
                .mount(server.mount())
                .start();
        try {
            server.awaitReady(START_TIMEOUT);
            port = server.address().orElseThrow().getPort();
        } catch (InterruptedException | TimeoutException | RuntimeException e) {
            stop();
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new StartException("The test server did not start: " + e.getMessage(), e);
        }
    }

    /** Stops the server and closes its connections. It keeps its data. */
    public synchronized void stop() {
        if (node != null) {
            node.close();
            node = null;
        }
    }

    /** Stops the server if it is running, and starts it again. */
    public synchronized void restart() {
        stop();
        start();
    }

    /** Stops the server for good. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        stop();
        if (tempDirectory != null && Files.exists(tempDirectory)) {
            try (Stream<Path> files = Files.walk(tempDirectory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("The test server is closed. Use stop() to restart it later");
        }
    }
}
