package io.zab.recipes.lock;

/**
 * A cluster-wide lock with many readers or one writer. Readers and writers share one queue, so neither starves. A read
 * hold cannot be upgraded: a write request waits for all read holds, including the caller's own. Nor can a write
 * hold be downgraded: a read request waits for the caller's own write hold. Through {@link FencedLock#asLock()},
 * both are refused: {@code tryLock} returns false and {@code lock()} throws {@link IllegalMonitorStateException}.
 */
public interface FencedReadWriteLock extends Revocable {
    /** Returns the shared side. */
    FencedLock read();

    /** Returns the exclusive side. */
    FencedLock write();
}
