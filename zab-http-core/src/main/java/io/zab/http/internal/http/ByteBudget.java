package io.zab.http.internal.http;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A non-blocking, fair semaphore of bytes. A reservation larger than the capacity takes the whole capacity. Each
 * connection has at most one waiting reservation, which bounds the queue. Thread-safe.
 */
final class ByteBudget {
    private final long capacity;
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private long reserved;

    private record Waiter(long bytes, CompletableFuture<Reservation> granted) {}

    ByteBudget(long capacity) {
        this.capacity = capacity;
    }

    /** Reserved bytes. */
    final class Reservation {
        private long bytes;

        private Reservation(long bytes) {
            this.bytes = bytes;
            reserved += bytes;
        }

        boolean covers(long needed) {
            synchronized (ByteBudget.this) {
                return bytes >= Math.min(needed, capacity);
            }
        }

        /** Returns whether a request waits for this budget. */
        boolean isContended() {
            synchronized (ByteBudget.this) {
                return !waiters.isEmpty();
            }
        }

        /** Returns the bytes to the budget. Further calls have no effect. */
        void release() {
            synchronized (ByteBudget.this) {
                reserved -= bytes;
                bytes = 0;
            }
            grantWaiters();
        }
    }

    /** Reserves bytes if that is possible at once, and returns null otherwise. */
    synchronized @Nullable Reservation tryReserve(long bytes) {
        long needed = Math.min(bytes, capacity);
        return waiters.isEmpty() && reserved + needed <= capacity ? new Reservation(needed) : null;
    }

    /** Reserves bytes after all earlier waiters. The future fails with a timeout after {@code wait}. */
    CompletableFuture<Reservation> reserve(long bytes, Duration wait) {
        Waiter waiter = new Waiter(Math.min(bytes, capacity), new CompletableFuture<>());
        synchronized (this) {
            waiters.add(waiter);
        }
        grantWaiters();
        return waiter.granted().orTimeout(wait.toNanos(), TimeUnit.NANOSECONDS).whenComplete((_, timeout) -> {
            if (timeout != null) {
                synchronized (this) {
                    waiters.remove(waiter);
                }
                grantWaiters();
            }
        });
    }

    private void grantWaiters() {
        while (true) {
            Waiter first;
            Reservation reservation;
            synchronized (this) {
                first = waiters.peek();
                if (first == null || reserved + first.bytes() > capacity) {
                    return;
                }
                waiters.remove();
                reservation = new Reservation(first.bytes());
            }
            if (!first.granted().complete(reservation)) {
                reservation.release();
            }
        }
    }

    synchronized long reserved() {
        return reserved;
    }
}
