package io.zab.runtime.support;

import io.zab.Reason;
import io.zab.concurrent.BlockedCalls;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the peer's rounds one at a time, and decides which thread runs each.
 *
 * <p>Waking a thread costs more than a typical round. A network or log thread that has an input therefore runs the round
 * itself if none is running. It never waits for the lock: whichever thread holds it checks the mailbox again afterwards.
 * The protocol thread runs all other rounds, including those for timers and for the application's requests.
 */
public final class RoundRunner {
    /** One round of the peer. */
    public interface Round {
        /** Delivers the inputs, and returns whether the peer now waits for the state machine to make progress. */
        boolean run(List<Input> inputs);
    }

    private static final Input WAKE_UP = peer -> {};

    private final Mailbox<Input> mailbox;
    private final StopSignal stop;
    private final BlockedCalls watchdog;
    private final ReentrantLock lock = new ReentrantLock();
    /** Null before the start and after the last round. Guarded by the lock. */
    private @Nullable Round round;

    private volatile @Nullable Thread protocolThread;
    /** Set while a queued task must run on the protocol thread. Guarded by the lock. */
    private boolean reserved;

    private volatile boolean waitsForApply = true;
    /** When the protocol thread wakes by itself. Only that thread writes it, under the lock. */
    private long wakeAtNanos = System.nanoTime();

    public RoundRunner(Mailbox<Input> mailbox, StopSignal stop, BlockedCalls watchdog) {
        this.watchdog = watchdog;
        this.mailbox = mailbox;
        this.stop = stop;
    }

    /**
     * Runs rounds until the node stops. No thread runs a round afterwards.
     *
     * @param limitWait may shorten the nanoseconds for which this thread is about to sleep
     */
    public void runUntilStopped(Round each, LongUnaryOperator limitWait) {
        protocolThread = Thread.currentThread();
        setRound(each);
        try {
            boolean running = true;
            while (running && stop.get() == null) {
                long now = System.nanoTime();
                mailbox.await(now + limitWait.applyAsLong(wakeAtNanos - now));
                lock.lock();
                try {
                    reserved = false;
                    running = runRound();
                } finally {
                    lock.unlock();
                }
            }
        } finally {
            setRound(null);
        }
    }

    /** Makes the next round run by this {@link System#nanoTime} value at the latest. Every round calls it. */
    public void runAgainBy(long dueNanos) {
        if (Thread.currentThread() == protocolThread) {
            wakeAtNanos = dueNanos;
        } else if (dueNanos - wakeAtNanos < 0) {
            deliver(WAKE_UP);
        }
    }

    private void setRound(@Nullable Round next) {
        lock.lock();
        try {
            round = next;
        } finally {
            lock.unlock();
        }
    }

    /** Queues an input for the protocol thread. Any thread. */
    public void deliver(Input input) {
        mailbox.put(input);
    }

    /** Delivers an input on this thread if possible. The caller must hold no lock and must not be an application's. */
    public void deliverHere(Input input) {
        mailbox.putWithoutWaking(input);
        if (runHere()) {
            // A listener may have set the interrupt flag, which would close the log's files.
            Thread.interrupted();
        }
    }

    /** Delivers the queued inputs on this thread. Returns false if a running round's thread will deliver them. */
    public boolean runHere() {
        if (lock.isHeldByCurrentThread() || !lock.tryLock()) {
            return false;
        }
        try {
            if (!reserved) {
                runRound();
            }
            return true;
        } finally {
            lock.unlock();
            if (!mailbox.isEmpty()) {
                mailbox.wake();
            }
        }
    }

    /** Queues a report of progress. Unless the peer waits for the state machine, it joins the next round. */
    public void deliverProgress(Input input) {
        mailbox.putWithoutWaking(input);
        if (waitsForApply) {
            mailbox.wake();
        }
    }

    /** Runs a task on the protocol thread, between two inputs. Any thread. */
    public void runOnProtocolThread(Runnable task) {
        mailbox.put(peer -> {
            if (Thread.currentThread() == protocolThread) {
                watchdog.end(true); // The task may pause the node on purpose.
                task.run();
            } else {
                reserved = true;
                runOnProtocolThread(task);
            }
        });
    }

    /** Returns false if no more rounds may run. */
    private boolean runRound() {
        Round current = round;
        if (current == null || stop.get() != null) {
            return false;
        }
        boolean watched = false;
        try {
            watched = watchdog.begin();
            List<Input> inputs = mailbox.poll();
            waitsForApply = current.run(inputs);
            inputs.clear();
            return true;
        } catch (Throwable t) {
            round = null;
            stop.stop(Reason.INVARIANT_BROKEN, "the protocol thread failed: " + t, t);
            return false;
        } finally {
            watchdog.end(watched);
        }
    }
}
