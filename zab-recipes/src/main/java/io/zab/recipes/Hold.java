package io.zab.recipes;

import io.zab.NodeClosedException;
import java.util.concurrent.CompletableFuture;

/**
 * The right to use a resource: a lock, permits of a semaphore, a leadership or a work item.
 *
 * <p>A hold belongs to this handle, not to a thread. It ends when it is released. It is lost with the node's session,
 * at its maximum hold time, or by a forced release.
 * {@link #isValid()} turns false before the cluster grants the resource to another holder, unless {@linkplain
 * CoordinationOptions#releaseOnDisconnect(boolean) fast release} is enabled, or the clock has stood still, as in a
 * paused virtual machine.
 *
 * <p>A process can pause between checking {@code isValid()} and using the resource. So pass {@link #token()} to the
 * resource, and let the resource reject any token lower than the highest one it has seen.
 */
public interface Hold extends AutoCloseable {
    /**
     * Returns the fencing token. The token of an exclusive hold is higher than all earlier tokens of that resource.
     * Shared holds may have equal tokens.
     */
    long token();

    /** Returns whether the hold is still valid. It reads the clock, so it is correct after a pause of the process. False is final. */
    boolean isValid();

    /**
     * Returns a future that completes when the hold is lost. It does not complete if the hold is released first. Each
     * call returns a new future, so cancelling it does not affect other callers.
     */
    CompletableFuture<Void> lost();

    /**
     * Invalidates this hold and frees the resource. The node retries until the release is committed. Further calls
     * change nothing. Each returns a future of its own, with the same outcome.
     *
     * @return completes when the resource is free, or at once if the hold was already lost. Fails with {@link
     *     SessionLostException} or {@link NodeClosedException} if the session ends first, which frees the resource too
     */
    CompletableFuture<Void> release();

    /** Like {@link #release()}; it does not wait. */
    @Override
    void close();
}
