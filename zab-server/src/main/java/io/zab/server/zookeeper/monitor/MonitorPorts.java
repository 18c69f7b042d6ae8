package io.zab.server.zookeeper.monitor;

import io.zab.http.internal.http.Gate;
import io.zab.http.internal.http.HttpServer;
import io.zab.http.internal.http.LocalGate;
import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.RouteTable;
import io.zab.http.internal.json.Json;
import io.zab.micrometer.ZkMetrics;
import io.zab.server.node.NodeRuntime;
import io.zab.zookeeper.ZkServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The read-only HTTP ports that a zoo.cfg asks for. As in ZooKeeper, they need no login, but the commands that list
 * paths of the tree answer only this machine.
 *
 * @param commandPath the path of the commands, without a final slash
 * @param jvmInfo whether the metrics include the JVM's
 */
public record MonitorPorts(
        @Nullable InetSocketAddress admin,
        String commandPath,
        @Nullable InetSocketAddress metrics,
        boolean jvmInfo) {
    private static final Logger LOG = LoggerFactory.getLogger(MonitorPorts.class);
    private static final Set<String> LISTS =
            Set.of("connections", "cons", "stats", "stat", "dump", "watches", "wchc", "watches_by_path", "wchp");
    private static final Set<String> PATH_LISTS = Set.of("dump", "watches", "wchc", "watches_by_path", "wchp");

    /** Opens the ports until the runtime closes, and returns their addresses. One that is in use is logged and skipped. */
    public List<InetSocketAddress> open(ZkServer server, NodeRuntime runtime) {
        return open(server, runtime, false);
    }

    /** Like {@link #open(ZkServer, NodeRuntime)}. With {@code anonymous}, other machines may list paths too. */
    public List<InetSocketAddress> open(ZkServer server, NodeRuntime runtime, boolean anonymous) {
        List<InetSocketAddress> opened = new ArrayList<>();
        if (admin != null) {
            Gate gate = new LocalGate(
                    path -> anonymous || !PATH_LISTS.contains(commandName(path)),
                    "To serve others, start the server with --allow-anonymous or ZAB_HTTP_ALLOW_ANONYMOUS=true");
            serve("admin.serverPort", admin, commandRoutes(server, runtime), gate, runtime)
                    .ifPresent(opened::add);
        }
        if (metrics != null) {
            Supplier<String> meters = runtime.scraper(node -> new ZkMetrics(node, server));
            Route scrape = new Route(
                    "GET",
                    "/metrics",
                    Need.NOTHING,
                    (_, threads) -> answer(
                            () -> PrometheusText.of(server.report("monitor").orElseThrow(), jvmInfo, meters.get()),
                            threads));
            serve("metricsProvider.httpPort", metrics, List.of(scrape), Gate.OPEN, runtime)
                    .ifPresent(opened::add);
        }
        return opened;
    }

    private List<Route> commandRoutes(ZkServer server, NodeRuntime runtime) {
        // Building one list at a time bounds their memory, and keeps probes from waiting behind them.
        ExecutorService lists = Executors.newSingleThreadExecutor(task -> {
            return Thread.ofPlatform().daemon().name("zookeeper-commands").unstarted(task);
        });
        lists.execute(() -> {}); // Starts the thread, which a process at its limit could not do later.
        runtime.closeLast("the admin commands", Duration.ofMillis(10), lists::shutdownNow);
        return Stream.of(commandPath, commandPath + "/{name}")
                .map(path -> new Route("GET", path, Need.READ, (request, threads) -> {
                    String name = commandName(request.path());
                    return answer(() -> command(server, name), LISTS.contains(name) ? lists : threads);
                }))
                .toList();
    }

    private String commandName(String path) {
        return path.startsWith(commandPath)
                ? path.substring(commandPath.length()).replace("/", "")
                : "";
    }

    private static CompletableFuture<Response> answer(Supplier<Response> response, Executor threads) {
        return CompletableFuture.supplyAsync(response, threads)
                .exceptionally(failure -> Response.failure(failure, false));
    }

    private static Response command(ZkServer server, String name) {
        if (name.isEmpty()) {
            return Response.json(200, Json.object("commands", ZkServer.reportNames()));
        }
        Optional<Map<String, Object>> report = server.report(name);
        Map<String, @Nullable Object> values = Json.object();
        values.putAll(report.orElse(Map.of("command", name, "error", "Unknown command: " + name)));
        if (name.equals("ruok") && !values.containsKey("error")) {
            // As in ZooKeeper, this route needs a quorum. The report is a liveness check, like the word.
            values.put("error", server.report("leader").orElseThrow().get("error"));
        }
        values.putIfAbsent("error", null);
        StringBuilder text = new StringBuilder();
        appendJson(text, values, "\n");
        return Response.bytes(
                report.isPresent() ? 200 : 404,
                "application/json",
                text.append('\n').toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Uses ZooKeeper's spacing, because shell probes search for lines such as {@code "error" : null}. */
    private static void appendJson(StringBuilder text, @Nullable Object value, String indent) {
        if (!(value instanceof Map<?, ?> members)) {
            text.append(Json.write(value));
            return;
        }
        text.append('{');
        String separator = "";
        for (Map.Entry<?, ?> member : members.entrySet()) {
            text.append(separator)
                    .append(indent)
                    .append("  ")
                    .append(Json.write(member.getKey().toString()))
                    .append(" : ");
            appendJson(text, member.getValue(), indent + "  ");
            separator = ",";
        }
        text.append(indent).append('}');
    }

    private static Optional<InetSocketAddress> serve(
            String key, InetSocketAddress at, List<Route> routes, Gate gate, NodeRuntime runtime) {
        try {
            HttpServer http = HttpServer.at(new InetSocketAddress(at.getHostString(), at.getPort()));
            runtime.closeLast(key, Duration.ofMillis(400), http::close);
            RouteTable known = () -> routes;
            String unknown = "; " + key + " serves only " + routes.getFirst().path()
                    + ". For zab's commands, start the server with --http or ZAB_HTTP_ADDRESS, and use that port";
            http.serve(
                    known.or((request, _) -> CompletableFuture.completedFuture(
                            Response.error(404, "Unknown path " + request.path() + unknown))),
                    gate);
            LOG.info(
                    "serving {} at {} without a login, as {} asks",
                    routes.getFirst().path(),
                    http.address(),
                    key);
            return Optional.of(http.address());
        } catch (IOException e) {
            LOG.warn(
                    "cannot listen at {}:{}: {}. Change {}. Clients are still served",
                    at.getHostString(),
                    at.getPort(),
                    e.getMessage(),
                    key);
            return Optional.empty();
        }
    }
}
