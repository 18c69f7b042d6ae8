package io.zab.recipes.lock;

import io.zab.recipes.Hold;
import io.zab.recipes.internal.process.BlockingCalls;
import io.zab.recipes.internal.process.HeldWork;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cluster-wide semaphore. Requests are granted in log order, so a large request is not overtaken by smaller ones.
 * Waiting and failures are as in {@link FencedLock}. Asking for fewer than 1 or more than all permits fails with {@link
 * IllegalArgumentException}.
 */
public interface FencedSemaphore extends Revocable {
    /** Requests permits. Releasing the hold returns all of them. Cancelling the future withdraws the request. */
    CompletableFuture<Hold> acquire(int permits);

    /** Runs asynchronous work while it holds these permits, like {@link FencedLock#withHold}. */
    default <T extends @Nullable Object> CompletableFuture<T> withHold(
            int permits, Function<? super Hold, ? extends CompletionStage<T>> work) {
        return HeldWork.run(() -> acquire(permits), work);
    }

    /** Requests permits and gives up after {@code wait}, like {@link FencedLock#tryAcquire}. */
    CompletableFuture<Optional<Hold>> tryAcquire(int permits, Duration wait);

    /**
     * Blocks until the permits are granted.
     *
     * @throws InterruptedException if the thread is interrupted; the request is withdrawn
     */
    Hold acquireBlocking(int permits) throws InterruptedException;

    /**
     * Blocks until the permits are granted or {@code wait} has passed, like {@link FencedLock#tryAcquireBlocking}.
     *
     * @throws InterruptedException if the thread is interrupted; the request is withdrawn
     */
    default Optional<Hold> tryAcquireBlocking(int permits, Duration wait) throws InterruptedException {
        return BlockingCalls.call(() -> tryAcquire(permits, wait));
    }

    /** Returns a handle whose holds are lost after this time, like {@link FencedLock#withMaxHoldTime}. */
    FencedSemaphore withMaxHoldTime(Duration time);
}
