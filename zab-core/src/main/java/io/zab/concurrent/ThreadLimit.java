package io.zab.concurrent;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts threads in a process that may be at its limit on threads. The JVM reports that limit as an {@link OutOfMemoryError}, but
 * unlike a full heap it strikes only where a thread starts, and often passes within seconds.
 *
 * <p>An instance spaces out the attempts of a caller that retries, because the JVM prints a warning for each. Thread-safe.
 */
public final class ThreadLimit {
    /** The cause, as a clause for messages. */
    public static final String REACHED = "this process cannot start a thread";

    public static final String ADVICE = "Raise its limit on threads (ulimit -u or pids.max), or use fewer";

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private volatile long retryAtNanos;
    private volatile boolean reached;

    /** Like {@link #tryStart}, but returns false without an attempt shortly after one has failed. */
    public boolean attempt(Runnable start) {
        if (reached && System.nanoTime() - retryAtNanos < 0) {
            return false;
        }
        boolean started = tryStart(start);
        if (!started) {
            retryAtNanos = System.nanoTime() + RETRY_NANOS;
            reached = true;
        } else if (reached) {
            reached = false;
        }
        return started;
    }

    /** Returns whether a failure reports a missing thread. Only the message shows that, in HotSpot's or OpenJ9's words. */
    public static boolean isCause(@Nullable Throwable failure) {
        String message = failure instanceof OutOfMemoryError ? failure.getMessage() : null;
        return message != null && (message.contains("native thread") || message.contains("Failed to create a thread"));
    }

    /** Runs an action that starts threads, and returns false if it has reached the limit. */
    public static boolean tryStart(Runnable start) {
        try {
            start.run();
            return true;
        } catch (OutOfMemoryError e) {
            if (!isCause(e)) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Like {@code execute} on a pool with only core threads, but at the limit the task waits for one of the pool's threads.
     *
     * @return false if the pool has none, and so has not taken the task
     */
    public static boolean tryExecute(ThreadPoolExecutor pool, Runnable task) {
        // If execute throws, the task may or may not be queued.
        if (pool.isShutdown() || !pool.getQueue().offer(task)) {
            throw new RejectedExecutionException("The pool is full or has shut down");
        }
        return tryStart(pool::prestartCoreThread) || pool.getPoolSize() > 0 || !pool.remove(task);
    }
}
