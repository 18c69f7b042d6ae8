package io.zab.spring.internal.send;

import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.process.queue.PreparedOffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The committed messages that one queue has not stored yet, oldest first. Guarded by the lock of {@link SendBuffer}. */
final class Backlog {
    /**
     * A round takes at most this fraction of the queue's free capacity. If other senders filled the queue during the
     * round, a later message could overtake a refused one.
     */
    private static final int CAPACITY_DIVISOR = 8;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The progress of one transaction's messages. */
    static final class Receipt {
        int open;

        @Nullable
        Throwable failure;
    }

    record Entry(long sequence, PreparedOffer offer, Backlog backlog, Receipt receipt) {}

    final ArrayDeque<Entry> entries = new ArrayDeque<>();
    long valueBytes;
    /** Why a message last had to wait; null if none had to, or if a whole round fits again. */
    @Nullable
    String obstacle;
    /** Set at shutdown, when the listeners that would free capacity have stopped. */
    boolean exceedsBounds;

    private long retryAt = System.nanoTime();

    void retryLater(String reason) {
        obstacle = reason;
        retryAt = System.nanoTime() + RETRY_NANOS;
    }

    /** Returns the oldest messages, as far as the queue is expected to accept them now. */
    List<Entry> due(int max, boolean closing) {
        if (System.nanoTime() - retryAt < 0) {
            return List.of();
        }
        List<Entry> oldest = entries.stream()
                .limit(max)
                .takeWhile(entry -> entry.offer().isSupported())
                .toList();
        if (oldest.isEmpty()) {
            retryLater(entries.getFirst().offer().describeUnsupported());
            return oldest;
        }
        var forecast = PreparedOffer.forecast(oldest.stream().map(Entry::offer).toList(), 0, 0, CAPACITY_DIVISOR);
        Refusal refusal = forecast.accepted() == 0 ? forecast.refusal() : null;
        exceedsBounds = closing
                && refusal != null
                && (refusal.cause() == Refusal.Cause.LIMIT || refusal.cause() == Refusal.Cause.MEMORY);
        if (exceedsBounds) {
            return oldest;
        }
        if (refusal != null) {
            retryLater(refusal.message());
        } else if (forecast.refusal() == null) {
            // Commits must wait for storage again, or steady senders would keep the backlog from ever emptying.
            obstacle = null;
        }
        return oldest.subList(0, forecast.accepted());
    }
}
