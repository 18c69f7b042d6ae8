package io.zab.http.internal.http;

import io.zab.concurrent.RelayedLogger;
import io.zab.http.internal.json.Json;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One request and its response: reads the body, calls the routes, reserves memory for the response and writes it. The
 * steps run one after another, on different threads, and none blocks.
 */
final class Exchange {
    private static final Logger LOG = RelayedLogger.of(Exchange.class);
    private static final byte[] NO_BODY = {};
    private static final String NO_MEMORY = "This node has too many bytes in flight. Retry, or use another node";
    private static final List<String> UNSUPPORTED_IN_WRITES = List.of("Content-Range", "If-Unmodified-Since");

    private static final String PROBES = "/health/";

    /** The address from which Istio's sidecar passes on the requests of other machines. */
    private static final String SIDECAR = "127.0.0.6";

    /** What a body of unknown length holds at a time: a line of {@code /entries}, or a queue message as JSON. */
    private static final long STREAM_BYTES = 2 << 20;

    private static final Duration DISCARD_TIME_MAX = Duration.ofSeconds(2);
    private static final long DISCARD_BYTES_MAX = 16 << 20;

    /** No memory became free in time. */
    private static final class NoMemoryException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final Exchanges exchanges;
    private final org.eclipse.jetty.server.Request request;
    private final org.eclipse.jetty.server.Response response;
    private final Callback callback;
    private final ConnectionLimit connections;
    private final EndPoint endPoint;
    private final Executor threads;
    private final boolean headersOnly;
    private final BodyProgress progress = new BodyProgress();
    private final AtomicBoolean ended = new AtomicBoolean();
    private Request head;
    private Duration waited = Duration.ZERO;
    private boolean bodyUnread;
    private long discarded;
    private volatile RequestLimit.@Nullable Kind counted;
    private volatile Response.@Nullable Body routed;

    Exchange(
            Exchanges exchanges,
            org.eclipse.jetty.server.Request request,
            org.eclipse.jetty.server.Response response,
            Callback callback,
            ConnectionLimit connections) {
        this.connections = connections;
        this.exchanges = exchanges;
        this.request = request;
        this.response = response;
        this.callback = callback;
        this.endPoint = request.getConnectionMetaData().getConnection().getEndPoint();
        this.threads = request.getComponents().getExecutor();
        this.headersOnly = request.getMethod().equals("HEAD");
        HttpFields headers = request.getHeaders();
        String path = RequestHeads.targetOf(request).path();
        // HAProxy checks with OPTIONS by default, and needs the status that GET has.
        boolean checks = request.getMethod().equals("OPTIONS") && path.startsWith(PROBES);
        this.head = new Request(
                headersOnly || checks ? "GET" : request.getMethod(),
                path,
                Map.of(),
                name -> joined(headers.getValuesList(name)),
                NO_BODY,
                Duration.ZERO,
                new Request.Client(
                        org.eclipse.jetty.server.Request.getRemoteAddr(request),
                        endPoint.getRemoteSocketAddress() instanceof InetSocketAddress client
                                && client.getAddress().isLoopbackAddress()
                                && !client.getAddress().getHostAddress().equals(SIDECAR),
                        // Jetty's isSecure() would also believe a request line with an https URL.
                        endPoint instanceof SslConnection.SslEndPoint,
                        null,
                        exchanges.settingNames));
    }

    private static @Nullable String joined(List<String> values) {
        return values.isEmpty() ? null : String.join(", ", values);
    }

    void start() {
        // A request may wait for the cluster for longer than the idle timeout. Reads and writes still time out.
        request.addIdleTimeoutListener(_ -> false);
        var _ = CompletableFuture.completedFuture(head)
                .thenCompose(this::authorize)
                .thenAcceptAsync(this::send, threads)
                .exceptionally(thrown -> {
                    end(cause(thrown));
                    return null;
                });
    }

    private CompletableFuture<Response> authorize(Request headers) {
        bodyUnread = request.getLength() > 0 || headers.header("Transfer-Encoding") != null;
        Gate.Decision decision = exchanges.check(headers);
        connections.markIdle(endPoint, decision.token() != null);
        if (decision.rejection() != null) {
            return CompletableFuture.completedFuture(decision.rejection());
        }
        if (decision.token() != null) {
            head = headers.withToken(decision.token());
        }
        try {
            String query = RequestHeads.targetOf(request).query();
            head = query == null ? head : head.withQuery(query);
            if (!isRead()) {
                Inputs.requireNoHeaders(head, UNSUPPORTED_IN_WRITES, ". Send the whole request without it");
            }
        } catch (IllegalArgumentException e) {
            return refuse(400, String.valueOf(e.getMessage()));
        }
        return answer(head);
    }

    private CompletableFuture<Response> answer(Request headers) {
        boolean needsQuorum = exchanges.needsQuorum(headers.path());
        boolean monitors = isRead() && !needsQuorum;
        if (monitors && headers.path().startsWith(PROBES)) {
            return exchanges.route(headers, threads);
        }
        RequestLimit.Kind kind = needsQuorum
                ? RequestLimit.Kind.DATA
                : monitors && headers.token() == null
                        ? RequestLimit.Kind.ANONYMOUS_MONITORING
                        : RequestLimit.Kind.MONITORING;
        if (!exchanges.requestLimit.tryAcquire(kind)) {
            return refuse(503, "Too many requests are waiting at this node. Retry, or use another node");
        }
        counted = kind;
        if (!connections.markBusy(endPoint)) {
            return CompletableFuture.failedFuture(new EofException("the connection has made room for another"));
        }
        int max = exchanges.bodyBytesMax(headers.path());
        // Anyone may monitor, so a body must not make such a request wait, or take the memory of writes.
        return (monitors ? CompletableFuture.completedFuture(NO_BODY) : readBody(max))
                .thenCompose(body -> exchanges.route(headers.with(body, waited), threads))
                .thenCompose(reply -> {
                    progress.hold(null);
                    return admit(reply);
                })
                .exceptionallyCompose(thrown -> {
                    progress.hold(null);
                    if (cause(thrown) instanceof BodyReader.TooLargeException) {
                        return refuse(413, "A value may have at most " + max + " bytes");
                    }
                    return cause(thrown) instanceof NoMemoryException
                            ? refuse(503, NO_MEMORY)
                            : CompletableFuture.failedFuture(thrown);
                });
    }

    private CompletableFuture<byte[]> readBody(int max) {
        return new BodyReader(
                        request,
                        progress,
                        exchanges.bounds.upload(),
                        max,
                        bytes -> reserve(exchanges.requestBudget, bytes))
                .read()
                .thenApply(body -> {
                    bodyUnread = false;
                    return body;
                });
    }

    private boolean isRead() {
        return head.method().equals("GET");
    }

    private CompletableFuture<Response> refuse(int status, String error) {
        return CompletableFuture.completedFuture(Response.refused(head, status, error));
    }

    /**
     * Reserves memory for a response. A response that waited would already occupy the memory, so the server drops it,
     * waits, and then repeats the request. A write cannot be repeated, so its route must use
     * {@link Response#deferredJson} for a large response.
     */
    private CompletableFuture<Response> admit(Response reply) {
        routed = reply.body();
        long bytes = omitsBody(reply)
                ? 0
                : reply.body().length() == 0 ? STREAM_BYTES : reply.body().length();
        if (bytes <= Bounds.UNCOUNTED_BYTES || progress.holds(bytes)) {
            return CompletableFuture.completedFuture(reply);
        }
        ByteBudget budget = exchanges.responseBudget(bytes);
        progress.hold(null);
        progress.hold(budget.tryReserve(bytes));
        if (progress.holds(bytes)) {
            return CompletableFuture.completedFuture(reply);
        }
        // The margin lets a repeated status or scrape be a little longer.
        long margin = bytes <= Bounds.SMALL_BYTES ? Bounds.UNCOUNTED_BYTES : 0;
        CompletableFuture<Void> reserved = reserve(budget, bytes + margin);
        if (isRead()) {
            releaseBody();
            return reserved.thenCompose(_ -> exchanges.route(head.with(NO_BODY, waited), threads))
                    .thenCompose(this::admit);
        }
        return reserved.handle((_, timeout) ->
                timeout == null ? reply : Response.json(503, Json.object("error", NO_MEMORY, "outcome", "unknown")));
    }

    /** Waits for memory, and continues on one of Jetty's threads. */
    private CompletableFuture<Void> reserve(ByteBudget budget, long bytes) {
        Duration wait = memoryWaitMax().minus(waited);
        if (wait.isNegative()) {
            return CompletableFuture.failedFuture(new NoMemoryException());
        }
        long start = System.nanoTime();
        return budget.reserve(bytes, wait)
                .handleAsync(
                        (reservation, timeout) -> {
                            waited = waited.plusNanos(System.nanoTime() - start);
                            if (timeout != null) {
                                throw new NoMemoryException();
                            }
                            progress.hold(reservation);
                            return null;
                        },
                        threads);
    }

    private Duration memoryWaitMax() {
        try {
            return head.timeout();
        } catch (IllegalArgumentException _) {
            // The route reports the invalid timeout.
            return Duration.ofMillis(Request.TIMEOUT_DEFAULT_MILLIS);
        }
    }

    private boolean omitsBody(Response reply) {
        return headersOnly || reply.status() == 304;
    }

    private void send(Response reply) {
        response.setStatus(reply.status());
        HttpFields.Mutable headers = response.getHeaders();
        headers.put(HttpHeader.CONTENT_TYPE, reply.contentType());
        headers.put("X-Frame-Options", "DENY");
        headers.put("X-Content-Type-Options", "nosniff");
        reply.headers().forEach(headers::put);
        long length = reply.body().length();
        if (length != 0) {
            headers.put(HttpHeader.CONTENT_LENGTH, Math.max(0, length));
        }
        if (bodyUnread || exchanges.isClosing() || connections.shouldYield(endPoint)) {
            headers.put(HttpHeader.CONNECTION, "close");
        }
        try {
            // With two parts, Jetty does not announce a length of 0 for a body whose length is unknown.
            Iterator<byte[]> parts = omitsBody(reply)
                    ? List.of(NO_BODY, NO_BODY).iterator()
                    : reply.body().parts();
            progress.start(null);
            new BodyWriter(response, parts, progress, threads, Callback.from(this::sent, this::end)).iterate();
        } catch (IOException e) {
            end(e);
        }
    }

    private void sent() {
        stopCounting();
        if (bodyUnread) {
            progress.start(DISCARD_TIME_MAX);
            discardAvailable();
        } else {
            end(null);
        }
    }

    /**
     * Discards a bounded part of a rejected body. Closing at once would reset the connection, and a client that reads
     * only after it has sent everything would never see the response.
     */
    private void discardAvailable() {
        while (discarded < DISCARD_BYTES_MAX) {
            Content.Chunk chunk = request.read();
            if (chunk == null) {
                request.demand(this::discardAvailable);
                return;
            }
            discarded += chunk.remaining();
            boolean last = chunk.isLast() || Content.Chunk.isFailure(chunk);
            chunk.release();
            if (last) {
                break;
            }
        }
        endPoint.close();
        end(null);
    }

    /** Closes the connection if the client is too slow. That fails the pending read or write. */
    void abortIfOverdue() {
        if (progress.isOverdue(exchanges.bounds.stall())) {
            endPoint.close(new TimeoutException("the client is too slow"));
        }
    }

    private void end(@Nullable Throwable failure) {
        if (ended.getAndSet(true)) {
            return;
        }
        progress.stop();
        progress.hold(null);
        releaseBody();
        stopCounting();
        exchanges.end(this);
        if (failure == null) {
            callback.succeeded();
            return;
        }
        if (failure instanceof OutOfMemoryError error) {
            Exchanges.reportFatal(error);
        }
        LOG.debug("could not finish a request from {}", endPoint.getRemoteSocketAddress(), failure);
        endPoint.close(failure);
        // Jetty logs any other exception as a warning.
        callback.failed(new EofException(failure));
    }

    private void stopCounting() {
        RequestLimit.Kind kind = counted;
        counted = null;
        if (kind != null) {
            connections.markIdle(endPoint, false);
            exchanges.requestLimit.release(kind);
        }
    }

    private void releaseBody() {
        Response.Body body = routed;
        routed = null;
        if (body != null) {
            body.release();
        }
    }

    private static Throwable cause(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }
}
