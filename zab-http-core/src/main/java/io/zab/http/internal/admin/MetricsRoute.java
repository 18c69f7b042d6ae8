package io.zab.http.internal.admin;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.zab.ZabNode;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.RouteTable;
import io.zab.micrometer.ZabMetrics;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code /metrics} in Prometheus's text format. */
public final class MetricsRoute implements RouteTable, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsRoute.class);
    private static final String PATH = "/metrics";
    private static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private final CompletableFuture<PrometheusMeterRegistry> registry;
    private final Runnable beforeScrape;
    private Predicate<Request> isRestricted = _ -> false;
    private UnaryOperator<String> filter = UnaryOperator.identity();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /**
     * Binds the meters in the background, because loading Micrometer would delay the node's first response.
     *
     * @param beforeScrape adds and removes the meters whose names come from the cluster's state
     */
    public MetricsRoute(ZabNode node, HttpServer server, Runnable beforeScrape, MeterBinder... further) {
        this(
                node.status().cluster(),
                node.status().id().toString(),
                server,
                beforeScrape,
                () -> registry(node, further));
    }

    private MetricsRoute(
            String cluster,
            String id,
            HttpServer server,
            Runnable beforeScrape,
            Supplier<PrometheusMeterRegistry> meters) {
        this.beforeScrape = beforeScrape;
        registry = CompletableFuture.supplyAsync(
                () -> bind(meters.get(), Tags.of("zab.cluster", cluster, "zab.node", id), server),
                task -> server.threads()
                        .named("zab-http-meters")
                        .newThread(task)
                        .start());
    }

    /** Returns the route of a client, which has the meters of no node. */
    public static MetricsRoute ofClient(String cluster, HttpServer server, MeterBinder recipes) {
        return new MetricsRoute(cluster, "client", server, () -> {}, () -> registry(List.of(recipes)));
    }

    private PrometheusMeterRegistry bind(PrometheusMeterRegistry registry, Tags tags, HttpServer server) {
        bindServer(registry, tags, server);
        try {
            new JvmMemoryMetrics(tags).bindTo(registry);
            JvmGcMetrics collections = new JvmGcMetrics(tags);
            var _ = closed.thenRun(collections::close);
            collections.bindTo(registry);
        } catch (LinkageError | RuntimeException e) {
            LOG.info("{} lacks meters of the JVM, which need the module jdk.management: {}", PATH, e.toString());
        }
        return registry;
    }

    /** Returns a new registry with the node's meters and the further ones. */
    public static PrometheusMeterRegistry registry(ZabNode node, MeterBinder... further) {
        return registry(Stream.concat(Stream.of(new ZabMetrics(node)), Stream.of(further))
                .toList());
    }

    private static PrometheusMeterRegistry registry(List<MeterBinder> binders) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        binders.forEach(binder -> binder.bindTo(registry));
        return registry;
    }

    private static void bindServer(MeterRegistry registry, Tags tags, HttpServer server) {
        Gauge.builder("zab.http.connections", server::connections)
                .description("Open HTTP connections")
                .tags(tags)
                .register(registry);
        Gauge.builder("zab.http.requests.inflight", server::inFlight)
                .description("HTTP requests that are not yet answered")
                .tags(tags)
                .register(registry);
        Gauge.builder("zab.http.reserved", server::bytesInFlight)
                .description("Memory reserved for HTTP request and response bodies")
                .baseUnit(BaseUnits.BYTES)
                .tags(tags)
                .register(registry);
    }

    @Override
    public boolean needsQuorum(String path) {
        return !path.equals(PATH);
    }

    @Override
    public List<Route> table() {
        return List.of(new Route("GET", PATH, Need.READ_OR_ADMIN, this::answer));
    }

    /** Passes the text through {@code filter} for the requests that {@code isRestricted} selects. Call it before serving. */
    public MetricsRoute restricted(Predicate<Request> isRestricted, UnaryOperator<String> filter) {
        this.isRestricted = isRestricted;
        this.filter = filter;
        return this;
    }

    /** Stops listening to the garbage collectors, which would otherwise keep the node reachable. */
    @Override
    public void close() {
        closed.complete(true);
    }

    private CompletableFuture<Response> answer(Request request, Executor threads) {
        boolean restricted = isRestricted.test(request);
        return registry.thenApplyAsync(
                        meters -> {
                            beforeScrape.run();
                            String text = restricted ? filter.apply(meters.scrape()) : meters.scrape();
                            return Response.bytes(200, CONTENT_TYPE, text.getBytes(StandardCharsets.UTF_8));
                        },
                        threads)
                .exceptionallyCompose(thrown -> CompletableFuture.failedFuture(
                        restricted
                                ? new IllegalStateException("The scrape has failed. The log has the cause", thrown)
                                : thrown));
    }
}
