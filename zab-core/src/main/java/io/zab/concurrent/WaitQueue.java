package io.zab.concurrent;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Callers that wait for a resource. Its owner wakes only the first of them, and takes no lock for that. Virtual threads queue
 * apart, because the first of them may have no carrier. Thread-safe.
 */
public final class WaitQueue {
    /** The place of the first caller. */
    public static final class Turn implements AutoCloseable {
        private final ReentrantLock lock = new ReentrantLock();
        private volatile @Nullable Thread first;

        private Turn() {}

        /** Waits for {@link #wakeFirst}. It may return for no reason. */
        public void park(long nanos) throws InterruptedException {
            LockSupport.parkNanos(this, nanos);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }

        /** Passes the turn on. */
        @Override
        public void close() {
            first = null;
            lock.unlock();
        }
    }

    private final Turn platform = new Turn();
    private final Turn virtual = new Turn();

    /** Waits until the caller is first, and returns null on timeout. The caller checks the resource before it parks. */
    public @Nullable Turn awaitTurn(long nanos) throws InterruptedException {
        Turn turn = Thread.currentThread().isVirtual() ? virtual : platform;
        if (!turn.lock.tryLock(nanos, TimeUnit.NANOSECONDS)) {
            return null;
        }
        turn.first = Thread.currentThread();
        return turn;
    }

    /** Call this after the resource has changed. */
    public void wakeFirst() {
        LockSupport.unpark(platform.first);
        LockSupport.unpark(virtual.first);
    }
}
