package io.zab.runtime.request;

import io.zab.concurrent.StageExecutor;
import io.zab.concurrent.ThreadLimit;
import io.zab.concurrent.ZabFuture;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.Threads;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** The node's {@link Callbacks} as its futures see them. It keeps a callback from waiting for itself. Thread-safe. */
public final class CallbackStages extends StageExecutor {
    private final Callbacks callbacks;
    private final NodeLog log;
    /** Bounded by the node's permits. */
    private final Queue<ZabFuture<?>> watched = new ConcurrentLinkedQueue<>();

    private final AtomicInteger watchedCount = new AtomicInteger();
    private final ThreadLimit threadLimit = new ThreadLimit();

    /** Set while futures are watched, but no thread takes them. */
    private volatile boolean lacksSpare;

    CallbackStages(Callbacks callbacks, NodeLog log) {
        this.callbacks = callbacks;
        this.log = log;
    }

    @Override
    public void execute(Runnable completion) {
        callbacks.post(completion);
    }

    /** Returns whether {@link CallbackWatch} would wake the threads that wait for a new request. */
    boolean wakesWaitersOnDelay() {
        return callbacks.watch().isActive();
    }

    @Override
    protected boolean isOrdered() {
        return true;
    }

    @Override
    protected boolean isOccupiedByCaller() {
        return callbacks.isCurrent() || isSpareThread();
    }

    @Override
    protected String spareThreadName() {
        return log.threadName("callback-spare");
    }

    /**
     * Watches a future whose request was made by the callback that is still running. That callback may wait for it in a
     * way that zab cannot see, such as {@code allOf} or a latch. One spare thread then completes such futures in order.
     */
    void watch(ZabFuture<?> future) {
        watched.add(future);
        if (watchedCount.getAndIncrement() == 0) {
            startSpare();
        }
    }

    private void startSpare() {
        boolean started = false;
        try {
            started = threadLimit.attempt(
                    () -> Threads.daemon(spareThreadName(), this::awaitWatched).start());
        } finally {
            if (!started) {
                lacksSpare = true;
            }
        }
    }

    /** Starts the spare thread if that has failed, and a watched future still needs it. Once per round. */
    public void retrySpare() {
        if (!lacksSpare) {
            return;
        }
        lacksSpare = false;
        while (watched.element().isDone()) {
            var _ = watched.remove();
            if (watchedCount.decrementAndGet() == 0) {
                return;
            }
        }
        startSpare();
    }

    private void awaitWatched() {
        do {
            try {
                completeOnStall(watched.remove());
            } catch (OutOfMemoryError _) {
                // The executor still completes this future, and the others need this thread.
            }
        } while (watchedCount.decrementAndGet() > 0);
    }
}
