package io.zab.recipes.config;

import java.util.concurrent.CompletableFuture;

/** An ephemeral key that its node writes again in each new session, and whenever the key is absent. */
public interface Registration extends AutoCloseable {
    /**
     * Returns a future that completes with the revision of the first write. Failed writes are retried every second. The
     * future fails if the registration or the node is closed first, or if the value exceeds the node's payload limit.
     * A write that is in flight at the close still completes the future if it succeeds.
     * While the recipes' memory is full, it fails with a {@code LimitExceededException}, but the retries go on until
     * the registration is closed. Call this method again to wait for the next one.
     */
    CompletableFuture<Long> registered();

    /**
     * Changes the registered value, and completes with the revision of a write that has it or a later one. If that write
     * fails, the future fails with an {@link io.zab.OutcomeUnknownException}, and the registration keeps trying. A value
     * that is too large changes nothing.
     */
    CompletableFuture<Long> update(byte[] value);

    /** Deletes the key, without waiting, unless another session has taken it. Further calls change nothing. */
    @Override
    void close();
}
