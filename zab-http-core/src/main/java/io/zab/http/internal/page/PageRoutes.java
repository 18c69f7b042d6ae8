package io.zab.http.internal.page;

import io.zab.http.internal.http.Need;
import io.zab.http.internal.http.Response;
import io.zab.http.internal.http.Route;
import io.zab.http.internal.http.RouteTable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import tools.jackson.jr.ob.JSON;

/** Serves the page at {@code /}, and its assets and data under {@code /live/}. */
public final class PageRoutes implements RouteTable {
    /** The path of the {@link PageState}. */
    public static final String STATE = "/live/state";

    /** Allows only the page's own files, forbids assigning markup from scripts, and forbids framing the buttons. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    private final List<Route> table = new ArrayList<>();

    /** Creates routes that serve each of {@code documents} as JSON at its path. The page loads {@link #STATE} and {@link MemberReport#PATH}. */
    public PageRoutes(Map<String, Supplier<Record>> documents) {
        documents.forEach((path, document) -> add(path, Need.READ_OR_ADMIN, () -> json(document.get())));
        // The page's files hold no data, and it needs them to ask for a token.
        add("/", Need.NOTHING, () -> asset("index.html"));
        add("/live/uplot.js", Need.NOTHING, () -> asset(UPLOT + "uPlot.iife.min.js"));
        add("/live/uplot.css", Need.NOTHING, () -> asset(UPLOT + "uPlot.min.css"));
        List.of(
                        "icon.svg",
                        "page.css",
                        "page.js",
                        "dom.js",
                        "token.js",
                        "nodes.js",
                        "members.js",
                        "charts.js",
                        "failover.js",
                        "recipes.js",
                        "console.js",
                        "actions.js",
                        "focus.js",
                        "views.js",
                        "memory.js",
                        "dialog.js",
                        "records.js",
                        "entries.js",
                        "json.js",
                        "diff.js",
                        "zookeeper.js")
                .forEach(name -> add("/live/" + name, Need.NOTHING, () -> asset(name)));
    }

    @Override
    public boolean needsQuorum(String path) {
        return table.stream().noneMatch(route -> route.matches(path));
    }

    @Override
    public List<Route> table() {
        return table;
    }

    private void add(String path, Need need, Supplier<Response> reply) {
        table.add(new Route("GET", path, need, (_, threads) -> serve(reply, threads)));
    }

    private static CompletableFuture<Response> serve(Supplier<Response> reply, Executor threads) {
        return CompletableFuture.supplyAsync(reply, threads)
                .exceptionally(thrown -> Response.failure(thrown, false))
                .thenApply(built -> built.withHeader("Cache-Control", "no-store")
                        .withHeader("Content-Security-Policy", POLICY)
                        .withHeader("X-Content-Type-Options", "nosniff")
                        .withHeader("Cross-Origin-Resource-Policy", "same-origin"));
    }

    private static Response asset(String resource) {
        String type = Objects.requireNonNull(TYPES.get(resource.substring(resource.lastIndexOf('.') + 1)));
        try (InputStream in = PageRoutes.class.getResourceAsStream(resource)) {
            return in == null
                    ? Response.error(500, "The class path lacks the resource " + resource)
                    : Response.bytes(200, type, in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Response json(Record document) {
        return Response.bytes(200, "application/json", Mapper.RECORDS.asBytes(document));
    }

    /** Loads Jackson on first use, which keeps it out of a node's start. */
    static final class Mapper {
        static final JSON RECORDS = JSON.std.with(JSON.Feature.WRITE_NULL_PROPERTIES);

        private Mapper() {}
    }
}
