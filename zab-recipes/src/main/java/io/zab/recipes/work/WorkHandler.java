package io.zab.recipes.work;

import io.zab.recipes.Hold;
import java.util.concurrent.CompletionStage;

/**
 * Starts and stops work items on one worker. The calls run on the callback executor. For one item they alternate and do
 * not overlap; calls for different items may.
 *
 * <p>If all workers have failed to start an item, the delay doubles from the fourth failure on, up to 30 s; a new
 * cluster leader counts from the start. If balancing had just moved the item there, the worker that failed is left out
 * of balancing for {@code restTime}.
 *
 * <p>Failures have these results:
 *
 * <ul>
 *   <li><b>A node loses its session.</b> Its holds turn invalid, then {@code stop} is called. The worker joins again by
 *       itself. If it does so before the old session ends, its items return to it with new holds.
 *   <li><b>A node closes without a drain.</b> Its holds turn invalid, then {@code stop} is called. The items move once
 *       the cluster frees them. {@code drain()} fails with {@code NodeClosedException}.
 *   <li><b>{@code stop} throws, or its stage fails.</b> The failure is logged and the item is released.
 *   <li><b>{@code stop} outlasts {@code stopTimeout}.</b> The hold is lost and the item is released, although the work
 *       may still run.
 *   <li><b>{@code start} blocks.</b> The item stays with the worker. Once it has to move, {@code stopTimeout} applies,
 *       and {@code stop} follows when {@code start} returns.
 * </ul>
 */
public interface WorkHandler {
    /**
     * Starts working on an item, and returns promptly. If it throws, {@link #stop} is not called, and the item is
     * placed again after a second, on another worker if there is one. If every worker keeps failing on it, the delay
     * grows, up to 30 seconds. Releasing the hold has the same effect.
     *
     * @param hold the ownership of the item; pass its token to whatever the work changes
     */
    void start(String item, Hold hold);

    /**
     * Stops working on an item. When the item is moved, removed or drained, its hold stays valid until the returned
     * stage completes or the {@linkplain WorkOptions#stopTimeout(Duration) stop timeout} passes. When the session is
     * lost or the node closes, the hold is already invalid. After a timeout the item may be started again, here too,
     * although the stage has not completed.
     *
     * @return completes, normally or not, when the work has stopped
     */
    CompletionStage<?> stop(String item);
}
