package io.zab.examples.kv;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Routes that a {@link KvServer} serves beside those of the store. */
@FunctionalInterface
public interface Routes {
    /** No further routes. */
    Routes NONE = (request, threads) -> null;

    /**
     * Handles a request without blocking.
     *
     * @param threads runs slow work, which must not block the node's threads
     * @return a future that never completes exceptionally, or null if the path does not belong to these routes
     */
    @Nullable
    CompletableFuture<KvReply> handle(KvRequest request, Executor threads);
}
