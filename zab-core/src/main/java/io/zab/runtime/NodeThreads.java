package io.zab.runtime;

import io.zab.concurrent.LogQueue;
import io.zab.concurrent.Waiting;
import io.zab.runtime.apply.ApplyThread;
import io.zab.runtime.log.LogThread;
import io.zab.runtime.request.CallbackThread;
import io.zab.runtime.request.Callbacks;
import io.zab.runtime.status.NodeScope;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.RuntimeMark;
import io.zab.runtime.support.StopSignal;
import io.zab.runtime.support.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Starts a node's threads and waits up to 5 s for them to end, even when called from one of them. */
final class NodeThreads {
    private static final int CHECKS_PER_LIMIT = 3;
    private static final long RETRY_NANOS = 100_000_000;

    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** After this time, a thread that is still in application code is interrupted. */
    private static final long INTERRUPT_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final Thread protocol;
    private final Thread log;
    private final Thread apply;
    private final Thread watchdog;
    private final StateMachines machines;
    private final @Nullable Thread callback;
    private final @Nullable CallbackThread callbackThread;
    private final Callbacks callbacks;
    private final NodeLog nodeLog;

    NodeThreads(
            ProtocolThread protocol,
            LogThread log,
            StateMachines machines,
            Requests requests,
            Duration stallLimit,
            NodeScope scope) {
        this.machines = machines;
        this.callbackThread = requests.thread();
        this.callbacks = requests.callbacks();
        this.nodeLog = scope.log();
        StopSignal stop = scope.stop();
        this.protocol = Threads.daemon(nodeLog.threadName("protocol"), () -> {
            try {
                protocol.run();
            } finally {
                LogQueue.SHARED.release();
            }
        });
        this.log = Threads.daemon(nodeLog.threadName("log"), () -> run(log, stop));
        this.apply = Threads.daemon(nodeLog.threadName("apply"), () -> run(machines.apply(), stop));
        this.watchdog =
                Threads.daemon(nodeLog.threadName("watchdog"), () -> watchCalls(this.protocol, stallLimit, nodeLog));
        this.callback = callbackThread == null ? null : Threads.daemon(nodeLog.threadName("callback"), callbackThread);
        if (callback != null) {
            callback.setUncaughtExceptionHandler((_, failure) -> {
                stop.fail("the callback thread", failure);
                callbacks.switchToFallback();
            });
        }
    }

    ApplyThread applyThread() {
        return machines.apply();
    }

    private static void run(Runnable body, StopSignal stop) {
        try {
            body.run();
        } finally {
            stop.onThreadExit();
        }
    }

    void start() {
        LogQueue.SHARED.retain();
        try {
            if (callback != null) {
                callback.start();
            }
            log.start();
            apply.start();
            protocol.start();
        } catch (OutOfMemoryError threadLimit) {
            LogQueue.SHARED.release();
            throw threadLimit;
        }
        try {
            watchdog.start();
        } catch (OutOfMemoryError _) {
            // The node already runs, and only loses some warnings.
        }
    }

    /** Whether the current thread is running the state machine or a callback. */
    boolean isApplicationThread() {
        return Thread.currentThread() == apply
                || callbacks.isCurrent()
                || callbacks.stages().isSpareThread();
    }

    /** Whether the caller is the {@code apply} of one of the application's state machines. */
    boolean isInApply() {
        return isApplyThread() && machines.table().isInApply();
    }

    /** Whether the current thread is the apply thread. */
    boolean isApplyThread() {
        return Thread.currentThread() == apply;
    }

    /**
     * Waits for the threads of a stopping node to end, except for the calling thread.
     *
     * @param since the {@link System#nanoTime} at which the stop was requested
     */
    void awaitEnd(long since) {
        if (isApplyThread()) {
            RuntimeMark.CLOSED_BY_THE_STATE_MACHINE.hit();
        }
        long interruptAt = since + INTERRUPT_NANOS;
        long end = since + END_NANOS;
        List<Thread> left = new ArrayList<>();
        await(protocol, interruptAt, end, left);
        if (!protocol.isAlive()) {
            await(watchdog, end, end, left);
        }
        await(log, end, end, left);
        await(apply, interruptAt, end, left);
        machines.threads().forEach(thread -> await(thread, interruptAt, end, left));
        long writersEnd = since + (INTERRUPT_NANOS + END_NANOS) / 2;
        machines.backups().writers().forEach(thread -> await(thread, writersEnd, writersEnd, left));
        // All callbacks have been posted by now, unless the state machine is hanging.
        if (callbacks.isCurrent()) {
            RuntimeMark.CLOSED_BY_A_CALLBACK.hit();
            callbacks.switchToFallback();
        } else if (!callbacks.awaitIdle(interruptAt)) {
            nodeLog.warn("application callbacks have not returned; close() stops waiting for them", null);
        }
        if (callbackThread != null && callback != null) {
            callbackThread.close();
            await(callback, interruptAt, end, left);
        }
        if (!left.isEmpty()) {
            callbacks.switchToFallback();
        }
        for (Thread thread : left) {
            nodeLog.warn(
                    "a thread did not end within " + TimeUnit.NANOSECONDS.toSeconds(END_NANOS) + " s of close(): "
                            + Waiting.at(thread),
                    null);
        }
        LogQueue.SHARED.flushAtClose();
    }

    /** Waits for a thread, interrupting it at {@code interruptAt} if that is before {@code end}. */
    private static void await(Thread thread, long interruptAt, long end, List<Thread> left) {
        if (thread == Thread.currentThread()
                || thread.getState() == Thread.State.NEW
                || Waiting.forEnd(thread, interruptAt)) {
            return;
        }
        if (interruptAt - end < 0) {
            RuntimeMark.THREAD_INTERRUPTED.hit();
            thread.interrupt();
            if (Waiting.forEnd(thread, end)) {
                return;
            }
        }
        left.add(thread);
    }

    /** Warns about rounds and listeners that do not return. It needs a thread of its own, because a listener can block any other. */
    private static void watchCalls(Thread protocol, Duration limit, NodeLog log) {
        while (protocol.isAlive()) {
            try {
                if (!Waiting.forEnd(protocol, System.nanoTime() + limit.toNanos() / CHECKS_PER_LIMIT)) {
                    String warning = "callback blocked: a call that this node waits for has not returned for over "
                            + limit.toMillis() + " ms. A MetricsListener or MountListener must return at"
                            + " once, so move long work to a thread of your own. ";
                    log.watchdog().check(CHECKS_PER_LIMIT, 0, thread -> log.warn(warning + thread, null));
                }
            } catch (OutOfMemoryError _) {
                LockSupport.parkNanos(RETRY_NANOS); // Only a warning is lost.
            }
        }
    }
}
