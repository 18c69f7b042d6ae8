package io.zab.http.internal.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Routes that a {@link HttpServer} serves. Combine them with {@link #or}. */
@FunctionalInterface
public interface Routes {
    /** The longest request body, unless a route sets another limit. */
    int BODY_BYTES_MAX = 1 << 20;

    /** No routes. */
    Routes NONE = (_, _) -> null;

    /**
     * Handles a request without blocking. The server may repeat a {@code GET} whose response had to wait for memory.
     *
     * @param threads runs slow work, which must not block the node's threads
     * @return a future that never completes exceptionally, or null if the path does not belong to these routes
     */
    @Nullable
    CompletableFuture<Response> handle(Request request, Executor threads);

    /** Returns the declared routes. A node with tokens serves no others. */
    default List<Route> table() {
        return List.of();
    }

    /** Returns the longest request body for a path. The server answers 413 to a longer one. */
    default int bodyBytesMax(String path) {
        return BODY_BYTES_MAX;
    }

    /**
     * Returns whether a request for a path may wait for the cluster. An overloaded server rejects such requests first,
     * so that monitoring still works. Routes return true for a path that is not theirs.
     */
    default boolean needsQuorum(String path) {
        return true;
    }

    /** Returns a route that answers {@code GET} and {@code HEAD} for one path. The handler must not block. */
    static Routes get(String path, Need need, Function<Request, Response> handler) {
        List<Route> table = List.of(new Route(
                "GET", path, need, (request, _) -> CompletableFuture.completedFuture(handler.apply(request))));
        return new RouteTable() {
            @Override
            public List<Route> table() {
                return table;
            }

            @Override
            public boolean needsQuorum(String requested) {
                return !requested.equals(path);
            }
        };
    }

    /** Returns routes that try these first, and then {@code next}. */
    default Routes or(Routes next) {
        Routes first = this;
        List<Route> both =
                Stream.concat(table().stream(), next.table().stream()).toList();
        return new Routes() {
            @Override
            public List<Route> table() {
                return both;
            }

            @Override
            public @Nullable CompletableFuture<Response> handle(Request request, Executor threads) {
                CompletableFuture<Response> reply = first.handle(request, threads);
                return reply != null ? reply : next.handle(request, threads);
            }

            @Override
            public int bodyBytesMax(String path) {
                int own = first.bodyBytesMax(path);
                return own == BODY_BYTES_MAX ? next.bodyBytesMax(path) : own;
            }

            @Override
            public boolean needsQuorum(String path) {
                return first.needsQuorum(path) && next.needsQuorum(path);
            }
        };
    }
}
