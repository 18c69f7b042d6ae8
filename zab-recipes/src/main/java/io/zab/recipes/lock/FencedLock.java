package io.zab.recipes.lock;

import io.zab.NodeClosedException;
import io.zab.NotAppliedException;
import io.zab.recipes.Hold;
import io.zab.recipes.SessionLostException;
import io.zab.recipes.internal.process.BlockingCalls;
import io.zab.recipes.internal.process.HeldWork;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cluster-wide lock whose holds carry a fencing token.
 *
 * <p>Requests are granted in log order. The waiters of a node that seems to have failed are passed over, but keep their
 * place. A hold is not reentrant: a second request waits for the first hold, even on the same thread.
 *
 * <p>A request fails with {@link SessionLostException} if the node loses its session, with {@link NodeClosedException}
 * if the node closes, and with another {@link NotAppliedException} if it is rejected or the node has no session within
 * its propose timeout. A request that fails, or is cancelled, interrupted or timed out before its grant, never
 * leaves the lock held. A timeout or cancellation after the grant changes nothing, so asynchronous code should use
 * {@link #withHold}.
 *
 * <p>A request that finds no session within the propose timeout, usually because there is no quorum, fails with a
 * {@code DeadlinePassedException}. You can request the lock again right after you release it: the request is never
 * refused just because your own release is still in flight.
 */
public interface FencedLock extends Revocable {
    /** Requests the lock. Cancelling the future, or an interrupt in its {@code get}, withdraws the request. */
    CompletableFuture<Hold> acquire();

    /**
     * Requests the lock, starts the work once it is granted, and releases it when the work's stage ends or the function
     * throws. Use this instead of {@link #acquire} in asynchronous code with timeouts or cancellation.
     *
     * <p>{@code cancel} or {@code orTimeout} on the returned future withdraws a request that still waits, and the work then
     * never starts. Work that has started is not stopped, and keeps the lock until its stage ends. So return a stage that
     * ends only with the work, and put a timeout on the future that this method returns.
     *
     * <p>If you nest calls, put the timeout only on the outermost one. An inner call's future is the outer call's work, so
     * its timeout would release the outer lock while the work still runs.
     *
     * <p>Once the outer lock is granted, the outer timeout only ends the caller's wait: the inner request stays, and
     * its work still runs.
     *
     * @param work runs on the callback executor, or on the calling thread if the lock is already granted. It should not block
     * @return completes like the work's stage, or fails like {@link #acquire}
     */
    default <T extends @Nullable Object> CompletableFuture<T> withHold(
            Function<? super Hold, ? extends CompletionStage<T>> work) {
        return HeldWork.run(this::acquire, work);
    }

    /**
     * Requests the lock and gives up after {@code wait}. A wait of zero makes one attempt without queueing, and ends
     * with the cluster's answer or one of the failures described above. Any other wait shorter than a second is
     * extended, up to a second, until the cluster has answered the first attempt.
     *
     * @return completes with the hold, or empty if the lock was not granted in time
     */
    CompletableFuture<Optional<Hold>> tryAcquire(Duration wait);

    /**
     * Blocks until the lock is granted. It throws the failures described above directly.
     *
     * @throws InterruptedException if the thread is interrupted; the request is withdrawn
     */
    Hold acquireBlocking() throws InterruptedException;

    /**
     * Blocks until the lock is granted or {@code wait} has passed, as in {@link #tryAcquire}. It throws the failures
     * described above directly.
     *
     * @return the hold, or empty if the lock was not granted in time
     * @throws InterruptedException if the thread is interrupted; the request is withdrawn
     */
    default Optional<Hold> tryAcquireBlocking(Duration wait) throws InterruptedException {
        return BlockingCalls.call(() -> tryAcquire(wait));
    }

    /**
     * Returns a reentrant view in which a thread owns the lock. All views of one name on one node share that ownership,
     * and are equal.
     *
     * <p>Without a quorum the lock is not available: {@code lock()} keeps waiting, a timed {@code tryLock} returns
     * false after its time, and {@code tryLock()} returns false after a second. Waits end with
     * {@link NodeClosedException} if the node closes.
     *
     * <p>{@code unlock()} returns when the release is committed, or after the node's propose timeout. If the hold was
     * lost, it gives up ownership and then throws {@link SessionLostException}. The view has no conditions and exposes
     * no token.
     *
     * <p>{@code lock()} and {@code lockInterruptibly()} also keep waiting when the session is lost, the node is
     * overloaded, or an upgrade that they need is held back.
     */
    Lock asLock();

    /**
     * Returns a handle of the same lock whose holds are lost after this time. The time counts from when this node learns
     * of the grant. The lock passes on when the holder closes the lost hold, or a second later. The holder's code is not
     * stopped, so check the token.
     *
     * @throws IllegalArgumentException if the time is shorter than a millisecond or longer than a year
     */
    FencedLock withMaxHoldTime(Duration time);
}
