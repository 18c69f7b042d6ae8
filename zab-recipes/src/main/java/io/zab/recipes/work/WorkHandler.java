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
