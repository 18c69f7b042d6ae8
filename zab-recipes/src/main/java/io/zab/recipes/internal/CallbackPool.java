package io.zab.recipes.internal;

import io.zab.recipes.Coordination;
import io.zab.transport.Waiting;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the application's callbacks. One thread is enough while they return promptly. While they block, more are added,
 * so a blocked callback delays the others, such as the report of a lost hold, only briefly.
 *
 * <p>An application's own executor is called from these threads, so it may block, reject or run a task directly. The
 * queue is bounded by the limits on operations, claims and work items.
 */
final class CallbackPool {
    static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);
    private static final int THREADS_MAX = 256;
    private static final long IDLE_SECONDS = 10;
    private static final long CLOSE_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CLOSE_POLL_MILLIS = 1;

    private final @Nullable Executor executor;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    /** The tasks that the application's executor has received and not begun. */
    private final Set<Task> handedOver = ConcurrentHashMap.newKeySet();

    private final ThreadPoolExecutor pool;
    private volatile String name = "zab-recipes-callback";

    private final class Task implements Runnable {
        final long queuedAt = System.nanoTime();
        private final Runnable callback;

        Task(Runnable callback) {
            this.callback = callback;
        }

        @Override
        public void run() {
            if (executor == null) {
                call();
                return;
            }
            handedOver.add(this);
            try {
                executor.execute(this::callUnlessBegun);
            } catch (RuntimeException | Error rejected) {
                callUnlessBegun(); // No future may hang because the application has shut its executor down.
            }
        }

        void callUnlessBegun() {
            if (handedOver.remove(this)) {
                call();
            }
        }

        private void call() {
            try {
                callback.run();
            } catch (Throwable t) {
                LOG.warn("A recipe callback threw an exception", t);
            }
        }
    }

    CallbackPool(@Nullable Executor executor) {
        this.executor = executor;
        this.pool = new ThreadPoolExecutor(
                1, THREADS_MAX, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), this::newThread);
    }

    void name(String threadName) {
        name = threadName;
    }

    private Thread newThread(Runnable body) {
        threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        threads.add(thread);
        return thread;
    }

    void execute(Runnable callback) {
        pool.execute(new Task(callback));
    }

    /** Doubles the threads if the oldest callback has waited too long. The timer thread calls this regularly. */
    void growIfStalled() {
        int size = pool.getPoolSize();
        if (pool.getQueue().peek() instanceof Task oldest && System.nanoTime() - oldest.queuedAt >= STALL_NANOS) {
            if (pool.getActiveCount() >= size) {
                pool.setCorePoolSize(Math.min(THREADS_MAX, Math.max(1, 2 * size)));
            }
        } else if (pool.getCorePoolSize() > 1) {
            pool.setCorePoolSize(1);
        }
    }

    /**
     * Lets every thread end as soon as it is idle, and waits up to a second for the callbacks. A callback that the
     * application's executor has not started by then runs in this pool, because the application may shut its executor
     * down next. Callbacks submitted after this call still run.
     */
    void close() {
        pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        pool.allowCoreThreadTimeOut(true);
        // The timer thread has ended, so from now on no callback may have to wait for a blocked one.
        pool.setCorePoolSize(THREADS_MAX);
        long until = System.nanoTime() + CLOSE_STEP_NANOS;
        awaitThreads(until);
        Waiting.uninterruptibly(until, this::awaitExecutor);
        handedOver.forEach(task -> pool.execute(task::callUnlessBegun));
        awaitThreads(until + CLOSE_STEP_NANOS);
    }

    private void awaitThreads(long until) {
        for (Thread thread : List.copyOf(threads)) {
            if (!thread.equals(Thread.currentThread())) {
                Waiting.forEnd(thread, until);
            }
        }
    }

    private boolean awaitExecutor(long nanos) throws InterruptedException {
        long until = System.nanoTime() + nanos;
        while (!handedOver.isEmpty() && until - System.nanoTime() > 0) {
            Thread.sleep(CLOSE_POLL_MILLIS);
        }
        return handedOver.isEmpty();
    }
}
