package io.zab.recipes.internal.process.queue;

import io.zab.concurrent.Wakeups;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A cached thread pool that needs no thread switch per task. Each queued task has a free thread, but for brief tasks only
 * one is woken, and it wakes the next before it runs a task. So one thread runs a whole batch, and a task that blocks
 * delays no other. Thread-safe.
 */
final class HandlerPool implements Executor {
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ThreadFactory factory;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    /** The free threads that sleep, the latest first. */
    private final Deque<Thread> asleep = new ArrayDeque<>();
    /** The free threads that will look for a task before they sleep. */
    private final Set<Thread> awake = new HashSet<>();

    private volatile boolean brief;
    private boolean released;

    HandlerPool(ThreadFactory factory) {
        this.factory = factory;
    }

    void setTasksBrief(boolean areBrief) {
        brief = areBrief;
    }

    /** Starts a thread if none is free, which waits for the operating system. So the caller must not hold the recipes' monitor. */
    @Override
    public void execute(Runnable task) {
        if (!offer(task)) {
            factory.newThread(() -> work(task)).start();
        }
    }

    /** Gives the task to a free thread, and returns false if there is none. */
    synchronized boolean offer(Runnable task) {
        if (tasks.size() >= asleep.size() + awake.size()) {
            return false;
        }
        tasks.add(task);
        Thread next = recruit();
        if (next != null) {
            Wakeups.wake(next);
        }
        return true;
    }

    /** Called by a task that will return without blocking, so that its thread can run a task that it submits. */
    synchronized void onTaskEnding() {
        awake.add(Thread.currentThread());
    }

    /** Returns the thread to wake, if one is needed. */
    private @Nullable Thread recruit() {
        if (awake.size() >= (brief ? Math.min(1, tasks.size()) : tasks.size())) {
            return null;
        }
        Thread next = asleep.pop();
        awake.add(next);
        return next;
    }

    private void work(Runnable first) {
        Thread self = Thread.currentThread();
        for (Runnable task = first; task != null; task = awaitTask(self)) {
            Thread.interrupted();
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                // The thread must go on, because a queued task may count on it.
                self.getUncaughtExceptionHandler().uncaughtException(self, e);
            }
        }
    }

    /** Returns null if the thread should end. */
    private @Nullable Runnable awaitTask(Thread self) {
        long until = System.nanoTime() + IDLE_NANOS;
        for (boolean slept = false; ; slept = true) {
            Runnable task;
            Thread next;
            synchronized (this) {
                if (!awake.remove(self) && slept) {
                    asleep.removeLastOccurrence(self);
                }
                task = tasks.poll();
                next = recruit();
                if (task == null && (released || System.nanoTime() - until >= 0)) {
                    return null;
                } else if (task == null) {
                    asleep.push(self);
                }
            }
            if (task != null) {
                LockSupport.unpark(next);
                return task;
            }
            Thread.interrupted();
            LockSupport.parkNanos(this, until - System.nanoTime());
        }
    }

    /** Lets each thread end as soon as no task is left for it. */
    synchronized void release() {
        released = true;
        asleep.forEach(LockSupport::unpark);
    }
}
