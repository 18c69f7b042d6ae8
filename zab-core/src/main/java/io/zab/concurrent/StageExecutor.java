package io.zab.concurrent;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Completes {@link ZabFuture}s, and so runs the application's dependent stages. Application code can block it, so it
 * also tells waiting threads when they must not rely on it. Thread-safe.
 */
public abstract class StageExecutor implements Executor {
    /** How often a waiting thread checks for a stall while its outcome is queued. */
    static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final AtomicLong progress = new AtomicLong();
    // Every request asks for this. A thread-local variable would give each virtual thread a map to look into.
    private final Set<Thread> spareThreads = ConcurrentHashMap.newKeySet();
    private final ThreadLimit threadLimit = new ThreadLimit();
    private volatile long stalledAtProgress = -1;

    // Guarded by this.
    private final StallClock stall = new StallClock(10 * PROBE_NANOS, 2 * PROBE_NANOS);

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
        return Pinned.callLocked(this, () -> {
            long current = progress.get();
            if (stall.advance(true, current, System.nanoTime())) {
                stalledAtProgress = current;
            }
            return stall.isStalled();
        });
    }

    /** Returns whether the calling thread runs stages in place of this executor. */
    public final boolean isSpareThread() {
        return !spareThreads.isEmpty() && spareThreads.contains(Thread.currentThread());
    }

    /** Waits until the future's stored completion has been taken, and runs it on this thread if the executor stalls. */
    protected final void completeOnStall(ZabFuture<?> future) {
        while (future.request().hasCompletion()) {
            if (probeStall()) {
                runAsSpare(future::runCompletion);
            } else {
                Thread.interrupted(); // An earlier stage may have set it, and parking would then return at once.
                LockSupport.parkNanos(this, PROBE_NANOS);
            }
        }
    }

    private void runAsSpare(Runnable completion) {
        spareThreads.add(Thread.currentThread());
        try {
            completion.run();
        } finally {
            spareThreads.remove(Thread.currentThread());
        }
    }

    /**
     * Runs the request's completion on a new thread, which ends with the future's stages. Only a waiting thread calls this. At the
     * thread limit the completion stays with the request, so that the caller's next probe tries again.
     */
    final void completeOnSpareThread(Request request) {
        CompletableFuture<@Nullable Runnable> claimed = new CompletableFuture<>();
        boolean started = threadLimit.attempt(() -> {
            Thread spare = new Thread(
                    () -> {
                        Runnable completion = claimed.join();
                        if (completion != null) {
                            runAsSpare(completion);
                        }
                    },
                    spareThreadName());
            spare.setDaemon(true);
            spare.start();
        });
        if (started) {
            claimed.complete(request.claimCompletion());
        }
    }
}
