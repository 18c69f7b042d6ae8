package io.zab.http.internal.http;

import io.zab.embedded.internal.Key;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP server of one node. No thread waits for a client or for the cluster, and the connections and the bytes in
 * flight are bounded.
 */
public final class HttpServer implements AutoCloseable {
    /** How long a connection may be idle before the server closes it. */
    public static final long IDLE_MILLIS = 30_000;

    private static final long LINGER_MAX_MILLIS = 300;
    private static final long POLL_MILLIS = 5;

    private final InetSocketAddress at;
    private final Exchanges exchanges;

    /** Jetty's classes load in the background while the caller starts the node. */
    private final CompletableFuture<Jetty> jetty;

    private final PortThreads threads;
    private @Nullable CompletableFuture<Void> listening;

    /** Guarded by {@code this}, which is held while Jetty starts. */
    private boolean closed;

    private HttpServer(
            InetSocketAddress at,
            Bounds bounds,
            @Nullable Supplier<SSLContext> https,
            PortThreads threads,
            Function<Key, String> settingNames) {
        this(
                at,
                bounds,
                https,
                threads,
                settingNames,
                task -> threads.named("zab-http-start").newThread(task).start());
    }

    HttpServer(
            InetSocketAddress at,
            Bounds bounds,
            @Nullable Supplier<SSLContext> https,
            PortThreads threads,
            Function<Key, String> settingNames,
            Executor loader) {
        this.at = at;
        this.threads = threads;
        this.exchanges = new Exchanges(bounds, threads, settingNames);
        this.jetty = CompletableFuture.supplyAsync(() -> new Jetty(at, bounds, exchanges, https, threads), loader);
    }

    /** Gives Jetty a number for which it would start the JVM's MBean server. In zab-http, the property has a private name. */
    public static void avoidMBeanServer() {
        System.getProperties().putIfAbsent("org.eclipse.jetty.util.referencesPerCacheLine", "16");
    }

    /**
     * Checks that the port is free and creates a server that does not listen yet. Otherwise a request queued before the
     * node has started could be executed long after its client gave up.
     *
     * @param address the address to listen on; port 0 picks a free port
     * @throws IOException if the address cannot be bound
     */
    public static HttpServer at(InetSocketAddress address) throws IOException {
        return at(address, Bounds.forHeap(Runtime.getRuntime().maxMemory()));
    }

    /**
     * Like {@link #at(InetSocketAddress)}, but also accepts TLS on the same port. The {@link Gate} decides about
     * requests without it.
     *
     * @param https returns the context for a new connection, without blocking; null for only plain HTTP
     * @param settingNames the names of the settings in refusals
     */
    public static HttpServer withHttps(
            InetSocketAddress address,
            @Nullable Supplier<SSLContext> https,
            PortThreads threads,
            Function<Key, String> settingNames)
            throws IOException {
        requireFree(address);
        return new HttpServer(address, Bounds.forHeap(Runtime.getRuntime().maxMemory()), https, threads, settingNames);
    }

    static HttpServer at(InetSocketAddress address, Bounds bounds) throws IOException {
        requireFree(address);
        return new HttpServer(address, bounds, null, new PortThreads(), Key::flag);
    }

    /**
     * Binds without listening. A server socket could accept and then drop a client, leaving the outcome of its write
     * unknown.
     */
    static void requireFree(InetSocketAddress address) throws IOException {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
        }
    }

    /**
     * Starts listening and serves the given routes. Other paths get 404.
     *
     * @throws IOException if the port has been taken since {@link #at}
     */
    public void serve(Routes routes) throws IOException {
        serve(routes, Gate.OPEN);
    }

    /** Like {@link #serve(Routes)}, for the requests that the gate admits. It replaces those of {@link #serveSoon}. */
    public void serve(Routes routes, Gate gate) throws IOException {
        serveSoon(routes, gate);
        try {
            Objects.requireNonNull(listening).join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof UncheckedIOException failure) {
                throw Objects.requireNonNull(failure.getCause());
            }
            throw e;
        }
    }

    /** Serves these routes as soon as Jetty has loaded, without waiting for that. {@link #serve} reports a failure. */
    public void serveSoon(Routes routes, Gate gate) {
        exchanges.serve(routes, gate);
        if (listening == null) {
            listening = jetty.thenAccept(this::listen);
        }
    }

    private synchronized void listen(Jetty loaded) {
        if (!closed) {
            exchanges.start();
            try {
                loaded.listen();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Returns the timer for the routes' periodic tasks, which must not block. It ends with this server. */
    public ScheduledExecutorService timer() {
        return exchanges.timer;
    }

    public PortThreads threads() {
        return threads;
    }

    /** Returns the listen address. Valid after {@link #serve}. */
    public InetSocketAddress address() {
        return new InetSocketAddress(at.getAddress(), jetty.join().port());
    }

    /** Returns the number of requests not yet answered. */
    public int inFlight() {
        return exchanges.count();
    }

    /** Returns the number of open connections. */
    public int connections() {
        return jetty.join().connections();
    }

    /** Returns the bytes reserved for request and response bodies. */
    public long bytesInFlight() {
        return exchanges.reservedBytes();
    }

    /**
     * Stops the server once all requests are answered and none has arrived for a moment. Call this after closing the
     * node.
     *
     * <p>Meanwhile responses carry {@code Connection: close}, so that keep-alive clients do not send on a connection
     * that is about to close. Requests still in flight after {@value #LINGER_MAX_MILLIS} ms are aborted.
     */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        exchanges.beginClosing();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LINGER_MAX_MILLIS);
        // Jetty would abandon its stop at a pending interrupt.
        boolean interrupted = Thread.interrupted();
        try {
            while (!interrupted && System.nanoTime() - end < 0 && !exchanges.isQuiet()) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
                interrupted = Thread.interrupted();
            }
            // After a refused start, Jetty may still be loading. It then holds no port, and will not listen.
            if (jetty.isDone() && !jetty.isCompletedExceptionally()) {
                jetty.join().stop();
            }
        } finally {
            exchanges.close();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
