package io.zab.examples.kv;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.zab.ZabNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of one node, built on the JDK's server. Its threads read requests and write responses, but never wait
 * for the cluster.
 */
public final class KvServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KvServer.class);
    private static final int THREADS_MAX = 32;

    static {
        // The JDK's server writes headers and body separately. With Nagle's algorithm the body would wait 40 ms for a
        // delayed ACK.
        setUnlessSet("sun.net.httpserver.nodelay", "true");
        // In seconds. Without a limit, a client that vanishes mid-request would hold a thread forever.
        setUnlessSet("sun.net.httpserver.maxReqTime", "10");
    }

    private static void setUnlessSet(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    private static final long LINGER_MAX_MILLIS = 300;
    private static final long QUIET_MILLIS = 50;
    private static final long POLL_MILLIS = 5;

    private final AtomicInteger inFlight = new AtomicInteger();
    private volatile boolean closing;
    private volatile boolean asked;
    private volatile long askedNanos;
    private final HttpServer http;
    private final InetSocketAddress at;
    private final ExecutorService threads;

    private KvServer(HttpServer http, InetSocketAddress at) {
        this.at = at;
        this.http = http;
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                THREADS_MAX, THREADS_MAX, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "kv-http");
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        this.threads = pool;
        http.setExecutor(pool);
    }

    /**
     * Checks that the port is free and creates a server that does not listen yet. Otherwise a request queued before the
     * node has started could be executed long after its client gave up.
     *
     * @param address the address to listen on; port 0 picks a free port
     * @throws IOException if the address cannot be bound
     */
    public static KvServer at(InetSocketAddress address) throws IOException {
        requireFree(address);
        return new KvServer(HttpServer.create(), address);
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
     * Starts listening and serving requests.
     *
     * @throws IOException if the port has been taken since {@link #at}
     */
    public void serve(ZabNode node, KvStore store) throws IOException {
        serve(node, store, Routes.NONE);
    }

    /**
     * Like {@link #serve(ZabNode, KvStore)}, with further routes beside those of the store.
     *
     * @throws IOException if the port has been taken since {@link #at}
     */
    public void serve(ZabNode node, KvStore store, Routes further) throws IOException {
        http.bind(at, 0);
        KvApi api = new KvApi(node, store, further, threads);
        http.createContext("/", exchange -> handle(api, exchange));
        http.start();
    }

    /** Returns the listen address. Valid after {@link #serve}. */
    public InetSocketAddress address() {
        return http.getAddress();
    }

    private void handle(KvApi api, HttpExchange exchange) throws IOException {
        inFlight.incrementAndGet();
        askedNanos = System.nanoTime();
        asked = true;
        try {
            KvRequest request = read(exchange);
            CompletableFuture<Void> unused = api.handle(request)
                    .thenAcceptAsync(reply -> send(exchange, reply), threads)
                    .exceptionally(thrown -> {
                        LOG.debug("could not respond to {} {}", request.method(), request.path(), thrown);
                        exchange.close();
                        return null;
                    })
                    .thenRun(inFlight::decrementAndGet);
        } catch (IOException | RuntimeException e) {
            // For example, the client disconnected mid-request. The JDK's server closes the connection.
            inFlight.decrementAndGet();
            throw e;
        }
    }

    private static KvRequest read(HttpExchange exchange) throws IOException {
        return new KvRequest(
                exchange.getRequestMethod(),
                exchange.getRequestURI().getRawPath(),
                KvRequest.parseQuery(exchange.getRequestURI().getRawQuery()),
                exchange.getRequestHeaders().getFirst("If-Match"),
                exchange.getRequestHeaders().getFirst("If-None-Match"),
                body(exchange.getRequestBody()));
    }

    /** Returns the number of requests not yet answered. */
    int inFlight() {
        return inFlight.get();
    }

    /**
     * Reads the body, keeping at most one byte more than the limit. The rest is drained, because otherwise the client
     * might not receive the response.
     */
    private static byte[] body(InputStream in) throws IOException {
        byte[] body = in.readNBytes(KvCommand.VALUE_BYTES_MAX + 1);
        if (body.length > KvCommand.VALUE_BYTES_MAX) {
            // Avoid skip(): in the JDK's server it reads the underlying socket and waits for bytes that never come.
            in.transferTo(OutputStream.nullOutputStream());
        }
        return body;
    }

    private boolean hadRecentRequest() {
        return asked && System.nanoTime() - askedNanos < TimeUnit.MILLISECONDS.toNanos(QUIET_MILLIS);
    }

    private void send(HttpExchange exchange, KvReply reply) {
        try (exchange) {
            if (closing) {
                exchange.getResponseHeaders().set("Connection", "close");
            }
            exchange.getResponseHeaders().set("Content-Type", reply.contentType());
            reply.headers()
                    .forEach((name, value) -> exchange.getResponseHeaders().set(name, value));
            if (exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(reply.status(), -1);
            } else {
                exchange.sendResponseHeaders(reply.status(), reply.body().length());
                reply.body().writeTo(exchange.getResponseBody());
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("the client of {} disconnected", exchange.getRequestURI(), e);
        }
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
        closing = true;
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LINGER_MAX_MILLIS);
        try {
            while (System.nanoTime() - end < 0 && (inFlight.get() > 0 || hadRecentRequest())) {
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        http.stop(0);
        threads.shutdownNow();
    }
}
