package io.zab.sqlite;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the callers that arrive during one read share the next. Thread-safe.
 *
 * <p>Invariant: a caller gets only the result of a read that began after its call. If the shared read is slow, fails or is interrupted, each
 * caller makes its own. It thus keeps its own deadline, and can wait in a callback of the node.
 */
final class SharedRead<T> {
    private final Supplier<Future<@Nullable T>> read;
    private final long waitNanos;

    // Guarded by this.
    private Group latest = new Group();

    /** Whether the latest group's read has not begun. */
    private boolean joinable;

    private final class Group {
        /** It wakes all callers at once. A latch wakes one after the other, which leaves cores idle. */
        final Phaser done = new Phaser(1);

        volatile @Nullable T result;

        @Nullable
        T await() throws InterruptedException {
            try {
                done.awaitAdvanceInterruptibly(0, waitNanos, TimeUnit.NANOSECONDS);
                return result;
            } catch (TimeoutException | RejectedExecutionException e) {
                return null; // A fork-join pool at its thread limit rejects the wait.
            }
        }
    }

    /** @param wait how long a caller waits for another caller's read */
    SharedRead(Supplier<Future<@Nullable T>> read, Duration wait) {
        this.read = read;
        this.waitNanos = wait.toNanos();
        latest.done.arrive();
    }

    @Nullable
    T get() throws InterruptedException, ExecutionException {
        Group earlier = null;
        Group own;
        synchronized (this) {
            if (!joinable) {
                earlier = latest;
                latest = new Group();
                joinable = true;
            }
            own = latest;
        }
        if (earlier == null) {
            T shared = own.await();
            return shared != null ? shared : read.get().get();
        }
        try {
            collectCallersDuring(earlier);
            own.result = read.get().get();
            return own.result;
        } finally {
            own.done.arrive();
        }
    }

    private void collectCallersDuring(Group earlier) throws InterruptedException {
        try {
            earlier.await();
        } finally {
            synchronized (this) {
                joinable = false;
            }
        }
    }
}
