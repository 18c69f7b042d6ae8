package io.zab.runtime;

import io.zab.MountHost;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * How many requests, and how many bytes of them, may be outstanding. The one bound on what an application can make a node hold: every queue behind it is as
 * long as this at most.
 *
 * <p>Local reads, which ask nobody, are counted for themselves, up to the same number. Without a quorum all others end by their deadline only, and would
 * keep out the one kind that still works. Any thread.
 */
final class Permits {
    private final int requestsMax;
    private final long bytesMax;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger localReads = new AtomicInteger();
    private final AtomicInteger control = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    private final ReentrantLock lock = new ReentrantLock(true);
    private final Condition room = lock.newCondition();
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile boolean closed;

    Permits(int requestsMax, long bytesMax) {
        this.requestsMax = requestsMax;
        this.bytesMax = bytesMax;
    }

    /** Takes room for one request, if there is any. */
    boolean tryTake(int size, boolean local) {
        if (attempt(size, local)) {
            return true;
        }
        // For a moment this one has taken what somebody who waits may just have found missing, and nobody else would
        // wake that one.
        if (waiting.get() > 0) {
            wakeAll();
        }
        return false;
    }

    /** Takes a permit of the control lane, which no other request can use up. */
    boolean tryTakeControl() {
        if (control.incrementAndGet() <= MountHost.CONTROL_PERMITS) {
            return true;
        }
        control.decrementAndGet();
        return false;
    }

    void giveBackControl(int count) {
        control.addAndGet(-count);
    }

    private boolean attempt(int size, boolean local) {
        AtomicInteger taken = local ? localReads : requests;
        if (taken.incrementAndGet() <= requestsMax) {
            // What needs no bytes must not be refused for somebody who asks for too many just now.
            if (size == 0 || bytes.addAndGet(size) <= bytesMax) {
                return true;
            }
            bytes.addAndGet(-size);
        }
        taken.decrementAndGet();
        return false;
    }

    /**
     * Takes room for one request, and waits for it until {@code untilNanos} on the clock of {@link System#nanoTime}.
     *
     * @return false if there was none in time, or the node has closed
     */
    boolean take(int size, boolean local, long untilNanos) throws InterruptedException {
        if (tryTake(size, local)) {
            return true;
        }
        lock.lockInterruptibly();
        try {
            // Counted before the second look: whoever gives back later sees that somebody waits.
            waiting.incrementAndGet();
            while (!closed) {
                if (attempt(size, local)) {
                    return true;
                }
                long left = untilNanos - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                room.awaitNanos(left);
            }
            return false;
        } finally {
            waiting.decrementAndGet();
            lock.unlock();
        }
    }

    /** Gives back the room of so many requests, which held {@code size} bytes together, and of so many local reads. */
    void giveBack(int count, long size, int local) {
        requests.addAndGet(-count);
        localReads.addAndGet(-local);
        bytes.addAndGet(-size);
        if (waiting.get() > 0) {
            wakeAll();
        }
    }

    /** Lets nobody wait any longer. */
    void close() {
        closed = true;
        wakeAll();
    }

    private void wakeAll() {
        lock.lock();
        try {
            room.signalAll();
        } finally {
            lock.unlock();
        }
    }

    int requests() {
        return Math.max(0, requests.get());
    }

    int localReads() {
        return Math.max(0, localReads.get());
    }

    long bytes() {
        return Math.max(0, bytes.get());
    }

    int requestsMax() {
        return requestsMax;
    }

    long bytesMax() {
        return bytesMax;
    }
}
