package io.zab.recipes.work;

import io.zab.NodeClosedException;
import io.zab.recipes.NameConflictException;
import java.util.concurrent.CompletableFuture;

/** One member of a {@link WorkGroup}. */
public interface Worker extends AutoCloseable {
    /**
     * Returns a future that completes when the worker has first joined. It fails if the group rejects the worker, for
     * example with a {@link NameConflictException}, or if the worker or the node ends first. While the recipes' memory
     * is full, it fails with a {@code LimitExceededException}, but the worker keeps trying until it is closed. Call this
     * method again to wait for the next attempt.
     */
    CompletableFuture<Void> joined();

    /**
     * Reports load from outside this group, in units of item weight. It is written to the log only if it has changed by
     * at least 20%, and at most every 10 seconds, so it may be called often. After a drain or a close it has no effect.
     *
     * @throws IllegalArgumentException if the load is negative
     */
    void reportLoad(int load);

    /**
     * Stops all items, hands them to the other workers, and leaves the group. Call it, or {@code
     * finishBackgroundWork}, before closing the node. Further
     * calls change nothing. Each returns a future of its own, with the same outcome.
     *
     * <p>If the worker has a grace period, the group keeps the items for it instead. To leave for good, also call {@link
     * WorkGroup#retire}.
     *
     * @return completes when every item is stopped and released, or stopped after the session was lost. Without
     *     items, it completes within a second. Fails with {@link NodeClosedException} if the node closes first
     */
    CompletableFuture<Void> drain();

    /** Like {@link #drain()}; it does not wait. */
    @Override
    void close();
}
