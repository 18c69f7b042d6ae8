package io.zab.http.internal.http;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The memory that one request holds, and the progress of its client in sending or receiving a body. Thread-safe. */
final class BodyProgress {
    private ByteBudget.@Nullable Reservation reservation;
    private boolean running;
    private @Nullable Duration limit;
    private long startNanos;
    private long progressNanos;
    private long bytesSinceProgress;

    /** Releases the reservation held so far, and holds the given one instead. */
    void hold(ByteBudget.@Nullable Reservation next) {
        ByteBudget.Reservation previous;
        synchronized (this) {
            previous = reservation;
            reservation = next;
        }
        if (previous != null) {
            previous.release();
        }
    }

    synchronized boolean holds(long bytes) {
        return reservation != null && reservation.covers(bytes);
    }

    /** Starts waiting for the client. {@code newLimit} bounds the whole transfer, unless it is null. */
    synchronized void start(@Nullable Duration newLimit) {
        running = true;
        limit = newLimit;
        startNanos = System.nanoTime();
        progressNanos = startNanos;
    }

    /** Stops waiting for the client. */
    synchronized void stop() {
        running = false;
    }

    /** Records transferred bytes. Only a whole slice counts as progress, so that a trickle counts as a stall. */
    synchronized void advance(int bytes) {
        bytesSinceProgress += bytes;
        if (bytesSinceProgress >= Bounds.SLICE_BYTES) {
            bytesSinceProgress = 0;
            progressNanos = System.nanoTime();
        }
    }

    /** Returns whether the client exceeded the limit, or has stalled while another request waits for its memory. */
    synchronized boolean isOverdue(Duration stall) {
        long now = System.nanoTime();
        return running
                && ((limit != null && now - startNanos > limit.toNanos())
                        || (reservation != null && now - progressNanos > stall.toNanos() && reservation.isContended()));
    }
}
