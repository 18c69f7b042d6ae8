package io.zab.http.internal.port;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.zab.NodeHealth;
import io.zab.StartException;
import io.zab.ZabNode;
import io.zab.embedded.internal.Key;
import io.zab.embedded.internal.Values;
import io.zab.embedded.internal.client.ManagedClient;
import io.zab.http.internal.access.ApiSecurity;
import io.zab.http.internal.admin.BackupRoute;
import io.zab.http.internal.admin.HealthRoutes;
import io.zab.http.internal.admin.LeaderRoute;
import io.zab.http.internal.admin.MembersRoute;
import io.zab.http.internal.admin.MetricsRoute;
import io.zab.http.internal.admin.ReplicasRoute;
import io.zab.http.internal.admin.StatusRoute;
import io.zab.http.internal.admin.UpgradeRoute;
import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.PortThreads;
import io.zab.http.internal.http.Request;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.Routes;
import io.zab.http.internal.page.NodePage;
import io.zab.http.internal.page.PageRoutes;
import io.zab.http.internal.page.ZkReport;
import io.zab.http.internal.recipes.OwnershipLog;
import io.zab.http.internal.recipes.RecipeRoutes;
import io.zab.http.internal.records.RecordRoutes;
import io.zab.micrometer.RecipeMetrics;
import io.zab.recipes.Coordination;
import io.zab.recipes.Overview;
import io.zab.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP port of a node or a client. It opens before they start, and until then is live, serves the page's files and refuses all else. One
 * thread calls one of the {@code serve} methods. Any thread may close it.
 */
public final class NodePort implements AutoCloseable {
    private static final String NO_NODE = "This process is a client of " + Key.SERVERS
            + " and has no node, so it serves only probes and metrics. Use the address of a server";

    private final Values values;
    private final List<String> meteredNames;
    private final InetSocketAddress at;
    private final List<Path> backupDirectories;
    private final PortThreads threads = new PortThreads();
    private final ApiSecurity security;
    private final HttpServer server;
    private final Queue<Runnable> parts = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final long openedNanos = System.nanoTime();

    /**
     * Loads the files of the {@code zab.http.*} settings and takes the address, so that nothing else has been touched if
     * that fails.
     *
     * @throws StartException if a setting or the address cannot be used. In the second case, the cause is an {@link
     *     IOException}
     */
    public NodePort(Values values) {
        this.values = values;
        meteredNames = meteredNames(values);
        at = Addresses.listen(values);
        backupDirectories = backupDirectories(values);
        security = ApiSecurity.load(values, at, threads);
        try {
            server = HttpServer.withHttps(at, security.https(), threads, values::name);
        } catch (IOException e) {
            security.close();
            threads.awaitEnd();
            throw cannotServe(e);
        }
        server.serveSoon(HealthRoutes.starting(this::starting).or(new PageRoutes(Map.of())), this::checkWhileStarting);
    }

    /** Admits the page's files too, so that an open page reports the start and then goes on. */
    private Gate.Decision checkWhileStarting(Request request, List<Route> table) {
        if (request.path().startsWith("/health/")) {
            return Gate.Decision.ADMITTED;
        }
        return request.method().equals("GET") && table.stream().anyMatch(route -> route.matches(request.path()))
                ? security.check(request, table)
                : Gate.Decision.rejected(Response.refused(request, 503, "Try again later: " + starting()));
    }

    private static List<Path> backupDirectories(Values values) {
        List<Path> directories = Stream.concat(
                        Stream.of(Path.of(System.getProperty("java.io.tmpdir"))),
                        values.path(Key.DATA_DIR).filter(_ -> !values.flag(Key.OBSERVER, false)).stream())
                .toList();
        // An application's container may lack a temporary directory, or count it as memory.
        return values.launcher().isApplication() ? directories.reversed() : directories;
    }

    private static List<String> meteredNames(Values values) {
        List<String> names = Stream.of(values.text(Key.RECIPE_NAMES).orElse("").split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        if (names.size() > Overview.ENTRIES_MAX || names.contains(RecipeMetrics.OTHER)) {
            values.report(Key.RECIPE_NAMES + " is invalid. List at most " + Overview.ENTRIES_MAX + " names, without "
                    + RecipeMetrics.OTHER);
        }
        return names;
    }

    private String starting() {
        return "zab has been starting for " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - openedNanos) + " s";
    }

    /** Returns the address with its actual port. Valid once the port serves a node or a client. */
    public InetSocketAddress address() {
        return server.address();
    }

    public boolean isHttps() {
        return security.https() != null;
    }

    /**
     * Serves a node with the recipes. An operator names them in full, whatever the application's namespace.
     *
     * @param store the routes of a server's key-value store, or null
     * @param meters what to publish besides the meters of the node, the recipes and this port
     */
    public void serveRecipes(
            ServedNode served, Coordination own, OwnershipLog ownership, @Nullable Routes store, MeterBinder meters) {
        ZabNode node = served.node();
        Coordination zab = own.inNamespace("");
        RecipeRoutes recipes = new RecipeRoutes(node, zab, ownership, server.timer());
        Set<String> listed = meteredNames.stream().map(own::fullName).collect(Collectors.toSet());
        RecipeMetrics recipeMeters = new RecipeMetrics(node, zab, listed);
        MetricsRoute metrics = metrics(served, recipeMeters::discoverNames, recipeMeters, meters);
        serveNode(
                served,
                !values.flag(Key.STANDALONE, false) && values.flag(Key.DYNAMIC_MEMBERSHIP, true),
                new NodePage(node, zab),
                metrics.restricted(
                                security::hidesDataFrom,
                                text -> OpenAnswers.scrape(
                                        text,
                                        listed,
                                        String.valueOf(node.admin().clusterId())))
                        .or(store == null ? recipes : store.or(recipes)),
                new UnknownPathRoute(store != null, true));
    }

    /** Serves a node that has a ZooKeeper server instead of the recipes. */
    public void serveZookeeper(ServedNode served, Supplier<ZkReport> report, MeterBinder meters) {
        serveNode(
                served,
                true,
                new NodePage(served.node(), report),
                metrics(served, () -> {}, meters),
                new UnknownPathRoute(false, false));
    }

    private MetricsRoute metrics(ServedNode served, Runnable beforeScrape, MeterBinder... further) {
        ZabNode node = served.node();
        MeterBinder[] all = Stream.concat(
                        Stream.of(further), Stream.of(served.meters(), security.meters(node.status())))
                .toArray(MeterBinder[]::new);
        MetricsRoute metrics = new MetricsRoute(node, server, beforeScrape, all);
        parts.add(metrics::close);
        return metrics;
    }

    private void serveNode(ServedNode served, boolean dynamic, NodePage page, Routes further, UnknownPathRoute last) {
        ZabNode node = served.node();
        NettyTransport links = served.links();
        parts.add(page::close);
        page.sampleOn(server.timer());
        serve(
                StatusRoute.of(node, links == null ? null : links::security, security::status)
                        .or(probes(node::health))
                        .or(BackupRoute.of(node, backupDirectories))
                        .or(new MembersRoute(node, dynamic))
                        .or(new LeaderRoute(node))
                        .or(new ReplicasRoute(node))
                        .or(new UpgradeRoute(node))
                        .or(new RecordRoutes(node))
                        .or(page.routes())
                        .or(further)
                        .or(last),
                last.explaining(security));
    }

    /** Serves the probes and the meters of a client. It stays ready while its servers are away, as all clients would fail at once. */
    void serveClient(ManagedClient client) {
        // A client has series only for the names that the user has listed.
        MetricsRoute metrics = MetricsRoute.ofClient(
                client.cluster(), server, new RecipeMetrics(client.coordination(), meteredNames, client.cluster()));
        parts.add(metrics::close);
        Routes probes = probes(() -> {
            NodeHealth health = client.health();
            return new NodeHealth(health.live(), client.startupCheck(), health.safeToRestart());
        });
        serve(
                probes.or(metrics.restricted(security::hidesDataFrom, text -> text)),
                (request, table) -> table.stream().anyMatch(route -> route.matches(request.path()))
                        ? security.check(request, table)
                        : Gate.Decision.rejected(Response.refused(request, 409, NO_NODE)));
    }

    private Routes probes(Supplier<NodeHealth> health) {
        return HealthRoutes.started(
                request -> security.hidesDataFrom(request) ? OpenAnswers.health(health.get()) : health.get());
    }

    private void serve(Routes routes, Gate gate) {
        try {
            server.serve(routes, gate);
        } catch (IOException e) {
            throw cannotServe(e);
        }
    }

    private StartException cannotServe(IOException e) {
        return new StartException(
                "Cannot serve HTTP at " + at + ": " + e.getMessage() + ". Choose another address with "
                        + values.name(Key.HTTP_ADDRESS),
                e);
    }

    /** Drains the connections for up to 300 ms, and frees the address. Call it after the node has closed. Idempotent. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try {
                server.close();
            } finally {
                security.close();
                parts.forEach(Runnable::run);
            }
        }
    }

    /** Waits for the threads of a closed port. A server leaves them to the exit of its process. */
    void awaitThreads() {
        threads.awaitEnd();
    }
}
