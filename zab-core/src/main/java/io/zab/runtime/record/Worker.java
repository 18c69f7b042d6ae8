package io.zab.runtime.record;

import io.zab.concurrent.Waiting;
import io.zab.concurrent.Wakeups;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** A platform thread of a record, which repeats one step whenever it is woken, also by its node's status. Waking it takes no lock. */
public final class Worker {
    /** A step's result if it need not run again until the worker is woken. */
    static final long IDLE = Long.MAX_VALUE;

    private final class Runner extends Thread {
        /** Confined to this thread. */
        boolean inUpdate;

        Runner(String name) {
            super(name);
            setDaemon(true);
        }

        @Override
        public void run() {
            loop();
        }
    }

    final ApplicationCalls calls;
    private final RecordHost host;
    private final LongSupplier step;
    private final Runner thread;
    private final Runnable unpark;
    private final AtomicBoolean started = new AtomicBoolean();
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile boolean closed;

    /**
     * @param stall says what has stalled, with "%s" for how long, and the consequence
     * @param step returns the nanoseconds after which it is to run again, or {@link #IDLE}
     */
    Worker(RecordHost host, String role, String stall, LongSupplier step) {
        this.host = host;
        this.step = step;
        this.thread = new Runner(host.scope().log().threadName(role));
        this.unpark = () -> LockSupport.unpark(thread);
        this.calls = new ApplicationCalls(host, thread, stall);
        host.scope().board().onChange(this::wake);
    }

    /** Returns whether the caller is the function of an update, of any record in this process. */
    public static boolean isInUpdate() {
        return Thread.currentThread() instanceof Runner runner && runner.inUpdate;
    }

    void setInUpdate(boolean inUpdate) {
        thread.inUpdate = inUpdate;
    }

    /** Starts the thread unless it runs. If that throws, a later call tries again. */
    void start() {
        if (!started.get() && started.compareAndSet(false, true)) {
            try {
                thread.start();
            } catch (OutOfMemoryError e) {
                started.set(false);
                throw e;
            }
        }
    }

    void wake() {
        if (!woken.get() && woken.compareAndSet(false, true)) {
            Wakeups.run(unpark);
        }
    }

    private void loop() {
        try {
            while (!closed) {
                woken.set(false);
                long wait = step.getAsLong();
                if (wait == IDLE && !woken.get() && !closed) {
                    LockSupport.park(this);
                } else if (wait > 0 && !woken.get() && !closed) {
                    LockSupport.parkNanos(this, wait);
                }
                Thread.interrupted();
            }
        } catch (Throwable t) {
            host.fail(t);
        }
    }

    /** Pauses within a step, which then runs again. Nothing but {@link #close} ends the pause early. */
    void rest(long nanos) {
        woken.set(true);
        long until = System.nanoTime() + nanos;
        for (long left = nanos; left > 0 && !closed; left = until - System.nanoTime()) {
            LockSupport.parkNanos(this, left);
            Thread.interrupted();
        }
    }

    boolean isCurrent() {
        return thread.equals(Thread.currentThread());
    }

    /** Ends the thread after its step, and interrupts a call of the application. */
    void close() {
        closed = true;
        if (!isCurrent()) {
            thread.interrupt();
        }
    }

    void awaitEnd(long untilNanos) {
        if (!isCurrent()) {
            Waiting.forEnd(thread, untilNanos);
        }
    }
}
