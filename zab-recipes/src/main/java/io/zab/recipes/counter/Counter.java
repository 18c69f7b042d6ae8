package io.zab.recipes.counter;

import io.zab.ZabNode;
import io.zab.recipes.LimitExceededException;
import java.util.concurrent.CompletableFuture;

/**
 * A linearizable 64-bit counter. It starts at 0, and occupies neither memory nor its name while it is 0. Writes fail
 * like {@link ZabNode#propose}.
 */
public interface Counter {
    /** Reads the value. */
    CompletableFuture<Long> get();

    /**
     * Adds to the value and completes with the sum. An overflow fails with {@link LimitExceededException}. Repeating a
     * call with an unknown outcome may add twice.
     */
    CompletableFuture<Long> addAndGet(long delta);

    /** Sets the value only if it equals {@code expected}, and completes with whether it did. */
    CompletableFuture<Boolean> compareAndSet(long expected, long value);
}
