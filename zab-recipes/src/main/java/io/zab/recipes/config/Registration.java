package io.zab.recipes.config;

import java.util.concurrent.CompletableFuture;

/** An ephemeral key that its node writes again in each new session. */
public interface Registration extends AutoCloseable {
    /**
     * Returns a future that completes with the revision of the first write. Failed writes are retried every second. The
     * future fails if the registration or the node is closed first, or if the value exceeds the node's payload limit.
     * A write that is in flight at the close still completes the future if it succeeds.
     * While the recipes' memory is full, it fails with a {@code LimitExceededException}, but the retries go on until
     * the registration is closed. Call this method again to wait for the next one.
     */
    CompletableFuture<Long> registered();

    /** Deletes the key, without waiting, unless any other write has replaced it. Further calls change nothing. */
    @Override
    void close();
}
