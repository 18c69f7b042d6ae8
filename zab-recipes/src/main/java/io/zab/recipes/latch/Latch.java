package io.zab.recipes.latch;

import io.zab.ZabNode;
import io.zab.recipes.internal.process.BlockingCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Opens when enough distinct participants have counted down, and stays open until it is deleted. */
public interface Latch {
    /**
     * Counts a participant. Each participant counts once, so it is safe to repeat. It fails like
     * {@link ZabNode#propose}.
     */
    CompletableFuture<Void> countDown(String participant);

    /**
     * Waits until the latch is open, and completes with false if it is not open after {@code wait}. A wait shorter than
     * a second is extended, up to a second, until the cluster has answered. A zero wait is a single read, and fails
     * like one.
     */
    CompletableFuture<Boolean> await(Duration wait);

    /**
     * Like {@link #await}, but blocks and throws failures directly.
     *
     * @return whether the latch is open
     * @throws InterruptedException if the thread is interrupted
     */
    default boolean awaitBlocking(Duration wait) throws InterruptedException {
        return BlockingCalls.call(() -> await(wait));
    }

    /** Reads how many participants are still missing. */
    CompletableFuture<Integer> remaining();

    /** Forgets all participants, which closes the latch and frees its name. Completes with false if it had none. */
    CompletableFuture<Boolean> delete();
}
