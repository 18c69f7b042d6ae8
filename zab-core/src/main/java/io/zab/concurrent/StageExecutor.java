package io.zab.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Completes {@link ZabFuture}s, and so runs the application's dependent stages. Application code can block it, so it
 * also tells waiting threads when they must not rely on it. Thread-safe.
 */
public abstract class StageExecutor implements Executor {
    /** How often a waiting thread checks for a stall while its outcome is queued. */
    static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final long STALL_NANOS = 10 * PROBE_NANOS;

    private final AtomicLong progress = new AtomicLong();
    private volatile long stalledAtProgress = -1;

    // Guarded by this.
    private long probedProgress = -1;
    private long probedAtNanos;
    private long unchangedNanos;

    /** Returns whether futures must complete in the order of their outcomes while the executor makes progress. */
    protected abstract boolean isOrdered();

    /** Returns whether the calling thread occupies this executor, so that it could wait for itself. */
    protected abstract boolean isOccupiedByCaller();

    /** Returns the name for a thread that completes a future during a stall. */
    protected abstract String spareThreadName();

    /** Records that the executor has started a callback. */
    public final void recordProgress() {
        progress.incrementAndGet();
    }

    /** Returns a number that changes whenever the executor starts a callback. */
    public final long progress() {
        return progress.get();
    }

    /** Returns whether a stall has been detected and has not ended. */
    final boolean isKnownStalled() {
        return isOccupiedByCaller() || stalledAtProgress == progress.get();
    }

    /** Returns whether the executor is stalled. To be called regularly, and only while it has a task queued. */
    final boolean probeStall() {
        if (isKnownStalled()) {
            return true;
        }
        synchronized (this) {
            long current = progress.get();
            long now = System.nanoTime();
            // A pause of the whole process is not a stall of the executor, so a long gap counts little.
            unchangedNanos =
                    current == probedProgress ? unchangedNanos + Math.min(now - probedAtNanos, 2 * PROBE_NANOS) : 0;
            probedProgress = current;
            probedAtNanos = now;
            if (unchangedNanos < STALL_NANOS) {
                return false;
            }
            stalledAtProgress = current;
            return true;
        }
    }

    /** Runs one completion on a new thread. Only waiting threads call this, which bounds the number of threads. */
    final void executeOnSpareThread(Runnable completion) {
        Thread spare = new Thread(completion, spareThreadName());
        spare.setDaemon(true);
        try {
            spare.start();
        } catch (OutOfMemoryError noThread) {
            execute(completion);
        }
    }
}
