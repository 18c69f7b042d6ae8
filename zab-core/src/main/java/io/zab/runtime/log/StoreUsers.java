package io.zab.runtime.log;

import io.zab.concurrent.Waiting;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Counts the threads other than the log thread that have store files open, so that closing can wait for them. */
public final class StoreUsers {
    /** The longest wait, because application code may hang. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int ALL = 1 << 16;

    private final Semaphore permits = new Semaphore(ALL);

    /** Call before opening a file. Returns false once the store is closing. Any thread. */
    public boolean enter() {
        return permits.tryAcquire();
    }

    /** Call after closing the file. */
    public void leave() {
        permits.release();
    }

    /** Rejects new users and waits a limited time for the current ones. */
    public void closeAndAwait() {
        long until = System.nanoTime() + TIMEOUT_NANOS;
        int taken = permits.drainPermits();
        int missing = ALL - taken;
        Waiting.uninterruptibly(until, left -> permits.tryAcquire(missing, left, TimeUnit.NANOSECONDS));
    }
}
