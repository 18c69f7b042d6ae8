package io.zab.runtime;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A multi-producer, single-consumer queue whose consumer takes all items at once. The consumer parks when it is empty,
 * and only the first item of a burst wakes it. It is unbounded; producers are limited by permits, flow-control windows
 * and one reply per request.
 *
 * <p>It is a lock-free stack. A put is one compare-and-set of the head; a take swaps out the whole stack and reverses
 * it.
 */
final class Mailbox<T> {
    /** A sentinel on top of the stack: the consumer is parked and must be woken, or the mailbox is closed. */
    private enum Mark {
        SLEEPING,
        CLOSED
    }

    private record Node<T>(
            @Nullable T item, @Nullable Mark mark, @Nullable Node<T> next) {}

    private final AtomicReference<@Nullable Node<T>> head = new AtomicReference<>();
    private final Node<T> sleeping = new Node<>(null, Mark.SLEEPING, null);
    private final ArrayList<T> taken = new ArrayList<>();
    private volatile @Nullable Thread consumer;
    private boolean ended;

    /**
     * Adds an item without blocking.
     *
     * @return false if the mailbox is closed and the item was not added
     */
    boolean put(T item) {
        while (true) {
            Node<T> top = head.get();
            if (top != null && top.mark == Mark.CLOSED) {
                return false;
            }
            boolean asleep = top != null && top.mark == Mark.SLEEPING;
            if (head.compareAndSet(top, new Node<>(item, null, asleep ? null : top))) {
                if (asleep) {
                    LockSupport.unpark(consumer);
                }
                return true;
            }
        }
    }

    /** Rejects further items and wakes the consumer. Queued items can still be taken. Any thread; idempotent. */
    void close() {
        while (true) {
            Node<T> top = head.get();
            if (top != null && top.mark == Mark.CLOSED) {
                return;
            }
            boolean asleep = top != null && top.mark == Mark.SLEEPING;
            if (head.compareAndSet(top, new Node<>(null, Mark.CLOSED, asleep ? null : top))) {
                if (asleep) {
                    LockSupport.unpark(consumer);
                }
                return;
            }
        }
    }

    /**
     * Takes all items in order, waiting for one until {@code untilNanos}, a {@link System#nanoTime} value. Returns an
     * empty list on timeout, or if the mailbox is closed and drained. The list is valid until the next call. Consumer
     * only.
     */
    List<T> take(long untilNanos) {
        consumer = Thread.currentThread();
        while (true) {
            List<T> all = poll();
            if (!all.isEmpty() || ended) {
                return all;
            }
            long left = untilNanos - System.nanoTime();
            if (left <= 0) {
                return all;
            }
            if (head.compareAndSet(null, sleeping)) {
                LockSupport.parkNanos(this, left);
                // Remove the sentinel after a timeout, interrupt or spurious wakeup. These threads ignore interrupts,
                // and a pending one would keep the next park from blocking.
                head.compareAndSet(sleeping, null);
                Thread.interrupted();
            }
        }
    }

    /** Like {@link #take(long)}, without a timeout. Consumer only. */
    List<T> take() {
        while (true) {
            List<T> all = take(System.nanoTime() + Long.MAX_VALUE / 2);
            if (!all.isEmpty() || ended) {
                return all;
            }
        }
    }

    /** Like {@link #take(long)}, without waiting. Consumer only. */
    List<T> poll() {
        taken.clear();
        Node<T> top = head.get();
        while (top != null
                && !head.compareAndSet(top, top.mark == Mark.CLOSED ? new Node<>(null, Mark.CLOSED, null) : null)) {
            top = head.get();
        }
        for (Node<T> node = top; node != null; node = node.next) {
            if (node.item != null) {
                taken.add(node.item);
            } else if (node.mark == Mark.CLOSED) {
                ended = true;
            }
        }
        Collections.reverse(taken);
        return taken;
    }

    /** Whether the consumer has seen the close, and has therefore taken the last items. Consumer only. */
    boolean ended() {
        return ended;
    }
}
