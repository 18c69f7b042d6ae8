package io.zab.recipes.barrier;

import io.zab.recipes.internal.process.BlockingCalls;
import io.zab.recipes.lock.FencedLock;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Lets callers pass in groups of a fixed size. It can be used again at once, and occupies no memory between uses. */
public interface Barrier {
    /**
     * Arrives, and waits for the other parties. A timeout, a cancellation, an interrupt in {@code get} or the end of
     * the session withdraws the arrival, unless the barrier trips first. After a timeout, the future completes once the
     * withdrawal is committed.
     *
     * <p>If the node loses its session, the future fails with a {@code SessionLostException}. The arrival may still
     * have counted, so the other parties may have passed. Without a session, the call times out or fails with a
     * {@code NotAppliedException}. A crashed node's arrivals count until its session ends, or until the restarted node
     * opens a new session.
     *
     * @return completes with the generation, or empty after a timeout. The generation is the same for all parties of
     *     one trip and higher for each later trip; it is not consecutive. Fails like {@link FencedLock#acquire}
     */
    CompletableFuture<OptionalLong> arrive(Duration wait);

    /**
     * Like {@link #arrive}, but blocks and throws failures directly.
     *
     * @return the generation, or empty after a timeout
     * @throws InterruptedException if the thread is interrupted; the arrival is withdrawn
     */
    default OptionalLong arriveBlocking(Duration wait) throws InterruptedException {
        return BlockingCalls.call(() -> arrive(wait));
    }
}
