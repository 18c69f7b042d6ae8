package io.zab.recipes.internal.process;

import io.zab.concurrent.StageExecutor;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The clocks and threads of a process that uses the recipes. No method may call back. */
public interface Platform {
    /** Returns the monotonic clock. Any thread. */
    long nanoTime();

    /** Returns the clock of this process's own leases; see {@link io.zab.concurrent.LeaseClock}. Any thread. */
    default long leaseNanoTime() {
        return nanoTime();
    }

    /** Returns the wall clock in Unix milliseconds. Only jobs and timed offers use it. Any thread. */
    default long wallMillis() {
        return 0;
    }

    /** Runs the application's code later, without the monitor. Tasks may run concurrently. */
    void dispatch(Runnable task);

    /** Like {@link #dispatch}, for a short task of the recipes that must not wait for the application's callbacks. */
    default void dispatchInternal(Runnable task) {
        dispatch(task);
    }

    /** Like {@link #dispatchInternal}, but returns false instead of waiting if the process is at its thread limit. */
    default boolean tryDispatchInternal(Runnable task) {
        dispatchInternal(task);
        return true;
    }

    /** Returns the executor for the future of a request that the calling thread makes. Any thread. */
    StageExecutor stageExecutor();

    /** Returns the number of callbacks that have not begun. Any thread. */
    default int callbackBacklog() {
        return 0;
    }

    /** Asks for an earlier {@link RecipeProcess#poll()}, because a nearer deadline was scheduled. */
    void wakeUp();

    /** Stops the node, because a failure has left the recipes' work half done. Any thread. */
    default void fail(Throwable cause) {
        throw new IllegalStateException("The recipes failed", cause);
    }

    /** Returns whether a task may wait for a record. It may not if one thread simulates the whole cluster. */
    default boolean allowsBlocking() {
        return false;
    }

    /** Waits for the latch, if {@link #allowsBlocking} permits that. An interrupt ends the wait and stays set. */
    default void await(CountDownLatch latch, long nanos) {
        try {
            var _ = allowsBlocking() && latch.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reports a rejection on another thread, so that a caller that retries from its stage can unwind its stack. */
    default void deferRejection(Runnable report) {
        dispatchInternal(report);
    }
}
