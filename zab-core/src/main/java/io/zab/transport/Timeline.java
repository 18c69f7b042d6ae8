package io.zab.transport;

import io.zab.concurrent.RelayedLogger;
import io.zab.concurrent.Waiting;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The single thread of an {@link InMemoryNetwork}. Runs tasks in order of due time, then of submission. The thread runs
 * while it is {@linkplain #retain() retained}.
 */
final class Timeline {
    private static final Logger LOG = RelayedLogger.of(Timeline.class);

    private record Task(long dueNanos, long number, Runnable run) {
        // Compare by difference, because nanoTime may wrap.
        static final Comparator<Task> ORDER = (a, b) -> {
            int byTime = Long.signum(a.dueNanos - b.dueNanos);
            return byTime != 0 ? byTime : Long.compare(a.number, b.number);
        };
    }

    private final PriorityQueue<Task> tasks = new PriorityQueue<>(Task.ORDER);
    private @Nullable Thread thread;
    private int users;
    private long numbers;

    /** Returns the current time on the clock that {@link #at} uses. */
    static long now() {
        return System.nanoTime();
    }

    /** Adds a user. The first user starts the thread. */
    synchronized void retain() {
        if (users == 0) {
            Thread started =
                    Thread.ofPlatform().daemon().name("zab-in-memory-network").start(this::loop);
            thread = started;
        }
        users++; // Only now, because the start can fail.
    }

    /**
     * Removes a user. The last user stops the thread, discards the pending tasks and waits for the thread to exit, at
     * most until {@code untilNanos}.
     */
    void release(long untilNanos) {
        Thread ended;
        synchronized (this) {
            if (--users > 0) {
                return;
            }
            ended = thread;
            thread = null;
            tasks.clear();
            notifyAll();
        }
        if (ended != null && ended != Thread.currentThread() && !Waiting.forEnd(ended, untilNanos)) {
            LOG.warn("The in-memory network's thread is still running a task after close(); {}", Waiting.at(ended));
        }
    }

    /** Returns the thread's stack trace, for the log. */
    synchronized String stackTrace() {
        return thread == null ? "its thread has ended" : Waiting.at(thread);
    }

    /** Schedules {@code task} for the given time. Does nothing if the timeline has no users. */
    synchronized void at(long dueNanos, Runnable task) {
        if (thread != null) {
            tasks.add(new Task(dueNanos, numbers++, task));
            notifyAll();
        }
    }

    /** Schedules {@code task} to run after the tasks that are already due. */
    void soon(Runnable task) {
        at(now(), task);
    }

    /** Returns whether the caller runs on this timeline's thread. */
    synchronized boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    private void loop() {
        for (Runnable task = next(); task != null; task = next()) {
            try {
                task.run();
            } catch (Throwable e) {
                // One peer's bug must not stop the network for all peers.
                LOG.error("A task of the in-memory network failed", e);
            }
        }
    }

    private synchronized @Nullable Runnable next() {
        while (thread == Thread.currentThread()) {
            Task first = tasks.peek();
            long wait = first == null ? Long.MAX_VALUE : first.dueNanos - now();
            if (first != null && wait <= 0) {
                tasks.remove();
                return first.run;
            }
            try {
                if (first == null) {
                    wait();
                } else {
                    TimeUnit.NANOSECONDS.timedWait(this, wait);
                }
            } catch (InterruptedException e) {
                // This class never interrupts the thread; only release() stops it.
                LOG.warn("Ignoring an interrupt of the in-memory network's thread", e);
            }
        }
        return null;
    }
}
