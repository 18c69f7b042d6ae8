package io.zab.server.page;

import com.fasterxml.jackson.jr.ob.JSON;
import io.zab.server.http.Request;
import io.zab.server.http.Response;
import io.zab.server.http.Routes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves the page at {@code /}, and its assets and data under {@code /live/}. */
public final class PageRoutes implements Routes {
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

    private final Map<String, Supplier<Response>> replies = new HashMap<>();

    /** Creates routes that serve each of {@code documents} as JSON at its path. The page loads {@link #STATE} and {@link MemberReport#PATH}. */
    public PageRoutes(Map<String, Supplier<Record>> documents) {
        documents.forEach((path, document) -> replies.put(path, () -> json(document.get())));
        replies.put("/", () -> asset("index.html"));
        replies.put("/live/uplot.js", () -> asset(UPLOT + "uPlot.iife.min.js"));
        replies.put("/live/uplot.css", () -> asset(UPLOT + "uPlot.min.css"));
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
                        "zookeeper.js")
                .forEach(name -> replies.put("/live/" + name, () -> asset(name)));
    }

    @Override
    public boolean needsQuorum(String path) {
        return !replies.containsKey(path);
    }

    @Override
    public @Nullable CompletableFuture<Response> handle(Request request, Executor threads) {
        Supplier<Response> reply = replies.get(request.path());
        if (reply == null) {
            return null;
        }
        if (!request.method().equals("GET")) {
            return CompletableFuture.completedFuture(Response.wrongMethod(request.method(), "GET"));
        }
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
        try {
            return Response.bytes(200, "application/json", Mapper.RECORDS.asBytes(document));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Loads Jackson on first use, which keeps it out of a node's start. */
    static final class Mapper {
        static final JSON RECORDS = JSON.std.with(JSON.Feature.WRITE_NULL_PROPERTIES);

        private Mapper() {}
    }
}
