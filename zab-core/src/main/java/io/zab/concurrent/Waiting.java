package io.zab.concurrent;

import java.util.List;

/** Uninterruptible waits with a deadline, for {@code close()} methods that must clean up fully and still return. */
public final class Waiting {
    /** A wait with a timeout. */
    @FunctionalInterface
    public interface Timed {
        /**
         * Waits for a condition.
         *
         * @param nanos the maximum time to wait
         * @return whether the condition holds
         * @throws InterruptedException if the thread is interrupted
         */
        boolean await(long nanos) throws InterruptedException;
    }

    private Waiting() {}

    /**
     * Runs a wait until a deadline, ignoring interrupts. Restores the interrupt status before it returns.
     *
     * @param untilNanos the deadline, on the {@link System#nanoTime} clock; if it has passed, the condition is only
     *     polled
     * @param wait the wait to run
     * @return the result of {@code wait}
     */
    public static boolean uninterruptibly(long untilNanos, Timed wait) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return Blocking.await(() -> wait.await(Math.max(0, untilNanos - System.nanoTime())));
                } catch (InterruptedException _) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Waits for a thread to exit, ignoring interrupts. Restores the interrupt status before it returns.
     *
     * @param thread the thread to wait for
     * @param untilNanos the deadline, on the {@link System#nanoTime} clock
     * @return whether the thread has exited
     */
    public static boolean forEnd(Thread thread, long untilNanos) {
        return uninterruptibly(untilNanos, left -> {
            // join(0) would wait forever.
            thread.join(Math.max(1, left / 1_000_000));
            return !thread.isAlive();
        });
    }

    /** Returns a thread's name and stack trace, for the log. */
    public static String at(Thread thread) {
        return "thread " + thread.getName() + " is at " + List.of(thread.getStackTrace());
    }
}
