package io.zab.recipes.lock;

/**
 * A cluster-wide lock with many readers or one writer. Readers and writers share one queue, so neither starves. A read
 * hold cannot be upgraded: a write request waits for all read holds, including the caller's own.
 */
public interface FencedReadWriteLock {
    /** Returns the shared side. */
    FencedLock read();

    /** Returns the exclusive side. */
    FencedLock write();
}
