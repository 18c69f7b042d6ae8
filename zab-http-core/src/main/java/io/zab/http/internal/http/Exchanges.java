package io.zab.http.internal.http;

import io.zab.concurrent.RelayedLogger;
import io.zab.concurrent.ThreadLimit;
import io.zab.embedded.internal.Key;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;

/** Tracks the requests in flight and holds what they share: the routes and the memory budgets. Thread-safe. */
final class Exchanges {
    /** How long a thread that a request has started waits for the next one. */
    static final int SPARE_THREAD_MILLIS = 2_000;

    private static final Logger LOG = RelayedLogger.of(Exchanges.class);
    private static final int WORKERS = 4;
    private static final long IDLE_SWEEP_MILLIS = 1_000;
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    final Bounds bounds;
    final Function<Key, String> settingNames;
    final RequestLimit requestLimit;
    final ByteBudget requestBudget;
    private final ByteBudget smallResponseBudget;
    private final ByteBudget largeResponseBudget;

    private final Set<Exchange> inFlight = ConcurrentHashMap.newKeySet();

    /** Runs the timeouts of Jetty and of the routes, none of which may block. */
    final ScheduledThreadPoolExecutor timer;

    /** Few threads build large responses, which bounds the memory that no budget has counted yet. */
    private final ThreadPoolExecutor workers;

    private volatile Routes routes = Routes.NONE;
    private volatile Gate gate = Gate.OPEN;
    private volatile boolean closing;
    private volatile long lastRequestNanos = System.nanoTime() - QUIET_NANOS;

    Exchanges(Bounds bounds, PortThreads threads, Function<Key, String> settingNames) {
        this.settingNames = settingNames;
        timer = new ScheduledThreadPoolExecutor(1, threads.named("zab-http-timer"));
        timer.setRemoveOnCancelPolicy(true);
        workers = new ThreadPoolExecutor(
                WORKERS,
                WORKERS,
                SPARE_THREAD_MILLIS,
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                threads.named("zab-http-work"));
        workers.allowCoreThreadTimeOut(true);
        this.bounds = bounds;
        this.requestLimit = new RequestLimit(bounds);
        this.requestBudget = new ByteBudget(bounds.budgetBytes());
        this.smallResponseBudget = new ByteBudget(bounds.budgetBytes());
        this.largeResponseBudget = new ByteBudget(bounds.budgetBytes());
    }

    /** Passes a full heap's error to the uncaught exception handler. Jetty and futures would only log it or swallow it. */
    static void reportFatal(OutOfMemoryError error) {
        if (ThreadLimit.isCause(error)) {
            LOG.warn("a request has failed, because {}. {}", ThreadLimit.REACHED, ThreadLimit.ADVICE);
            return;
        }
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
    }

    /** The routes come first, so that a gate never admits a request to the routes that it replaces. */
    void serve(Routes served, Gate guard) {
        routes = served;
        gate = guard;
    }

    /** Starts the timer's thread, which a process at its limit could not do for the first connection. */
    void start() {
        // A request that begins during a long gap cannot be overdue before its end.
        Periodic.sweep(
                timer,
                Math.max(
                        Periodic.BUSY_GAP_MILLIS,
                        Math.min(IDLE_SWEEP_MILLIS, bounds.stall().toMillis())),
                inFlight::isEmpty,
                List.of(() -> inFlight.forEach(Exchange::abortIfOverdue)),
                LOG,
                "could not end an overdue request");
    }

    void begin(
            org.eclipse.jetty.server.Request request,
            org.eclipse.jetty.server.Response response,
            Callback callback,
            ConnectionLimit limit) {
        lastRequestNanos = System.nanoTime();
        Exchange exchange = new Exchange(this, request, response, callback, limit);
        inFlight.add(exchange);
        exchange.start();
    }

    void end(Exchange exchange) {
        inFlight.remove(exchange);
    }

    boolean needsQuorum(String path) {
        return routes.needsQuorum(path);
    }

    Gate.Decision check(Request request) {
        return gate.check(request, routes.table());
    }

    int bodyBytesMax(String path) {
        return routes.bodyBytesMax(path);
    }

    /** Passes a request to the routes. The future never completes exceptionally. */
    CompletableFuture<Response> route(Request request, Executor fallback) {
        boolean write = !request.method().equals("GET");
        try {
            CompletableFuture<Response> reply = routes.handle(request, task -> {
                // No request may need a new thread, because the process may have reached its limit.
                if (!ThreadLimit.tryExecute(workers, task)) {
                    fallback.execute(task);
                }
            });
            return reply == null
                    ? CompletableFuture.completedFuture(Response.error(404, "Unknown path " + request.path()))
                    : reply.exceptionally(thrown -> unexpected(thrown, write));
        } catch (RuntimeException e) {
            return CompletableFuture.completedFuture(unexpected(e, write));
        }
    }

    private static Response unexpected(Throwable thrown, boolean write) {
        LOG.warn("a route failed", thrown instanceof CompletionException ? thrown.getCause() : thrown);
        return Response.failure(thrown, write);
    }

    ByteBudget responseBudget(long bytes) {
        return bytes <= Bounds.SMALL_BYTES ? smallResponseBudget : largeResponseBudget;
    }

    int count() {
        return inFlight.size();
    }

    long reservedBytes() {
        return requestBudget.reserved() + smallResponseBudget.reserved() + largeResponseBudget.reserved();
    }

    /** Makes each further response close its connection. */
    void beginClosing() {
        closing = true;
    }

    boolean isClosing() {
        return closing;
    }

    /** Returns whether all requests are answered and none has arrived for a moment. */
    boolean isQuiet() {
        return inFlight.isEmpty() && System.nanoTime() - lastRequestNanos >= QUIET_NANOS;
    }

    void close() {
        timer.shutdownNow();
        workers.shutdownNow();
    }
}
