package io.zab.examples.kv;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Routes that a {@link KvServer} serves. Combine them with {@link #or}. */
@FunctionalInterface
public interface Routes {
    /** No further routes. */
    Routes NONE = (request, threads) -> null;

    /**
     * Handles a request without blocking. The server may repeat a {@code GET} whose response had to wait for memory.
     *
     * @param threads runs slow work, which must not block the node's threads
     * @return a future that never completes exceptionally, or null if the path does not belong to these routes
     */
    @Nullable
    CompletableFuture<KvReply> handle(KvRequest request, Executor threads);

    /** Returns the longest request body for a path. The server answers 413 to a longer one. */
    default int bodyBytesMax(String path) {
        return KvCommand.VALUE_BYTES_MAX;
    }

    /** Returns a route that answers {@code GET} and {@code HEAD} for one path. The handler must not block. */
    static Routes get(String path, Function<KvRequest, KvReply> handler) {
        return (request, threads) -> !request.path().equals(path)
                ? null
                : CompletableFuture.completedFuture(
                        request.method().equals("GET")
                                ? handler.apply(request)
                                : KvReply.wrongMethod(request.method(), "GET"));
    }

    /** Returns routes that try these first, and then {@code next}. */
    default Routes or(Routes next) {
        Routes first = this;
        return new Routes() {
            @Override
            public @Nullable CompletableFuture<KvReply> handle(KvRequest request, Executor threads) {
                CompletableFuture<KvReply> reply = first.handle(request, threads);
                return reply != null ? reply : next.handle(request, threads);
            }

            @Override
            public int bodyBytesMax(String path) {
                return Math.min(first.bodyBytesMax(path), next.bodyBytesMax(path));
            }
        };
    }
}
