package io.zab.transport;

import io.zab.message.Message;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * One direction of an in-memory link: the urgent and ordinary messages in flight from {@link #from} to {@link #to}.
 * Guarded by the network's lock.
 *
 * <p>Due times never decrease within a direction, so reducing the delay cannot reorder messages. Among due messages,
 * urgent ones are delivered first. An ordinary message therefore never overtakes an earlier urgent one.
 */
final class MemoryLane {
    /** The limit for bytes in flight, unless four messages need more. Exceeding it breaks the link, as with any transport. */
    private static final long BYTES_MAX = 64L << 20;

    /** The estimated size of a message without its bulk data. */
    private static final int SMALL_MESSAGE_BYTES = 200;

    private record InFlight(Message message, long dueNanos) {}

    final MemoryEndpoint from;
    final MemoryEndpoint to;

    /** The link's number at each end. The two differ, so that tests catch code that confuses them. */
    final long linkOfSender;

    final long linkOfReceiver;

    /** Whether the receiver has been notified that the link is up. */
    boolean upReported;

    private final ArrayDeque<InFlight> urgent = new ArrayDeque<>();
    private final ArrayDeque<InFlight> ordinary = new ArrayDeque<>();
    private long inFlightBytes;
    private long largestBytes;
    private long lastDueNanos;
    private long heardNanos;

    MemoryLane(MemoryEndpoint from, long linkOfSender, MemoryEndpoint to, long linkOfReceiver) {
        this.from = from;
        this.linkOfSender = linkOfSender;
        this.to = to;
        this.linkOfReceiver = linkOfReceiver;
        this.lastDueNanos = Timeline.now();
        this.heardNanos = lastDueNanos;
    }

    /** Returns the arrival time of a message sent now. */
    long reserveArrivalTime(long delayNanos) {
        long due = Timeline.now() + delayNanos;
        if (due - lastDueNanos > 0) {
            lastDueNanos = due;
        }
        return lastDueNanos;
    }

    /** Resets the due time of an unused lane. Returns false if the link was announced or has messages in flight. */
    boolean resetIfUnused() {
        if (upReported || size() > 0) {
            return false;
        }
        lastDueNanos = Timeline.now();
        return true;
    }

    /** Adds a message. Returns false if the lane now exceeds its limit. */
    boolean add(Message message, long dueNanos) {
        inFlightBytes += sizeOf(message);
        largestBytes = Math.max(largestBytes, sizeOf(message));
        (message instanceof Message.Urgent ? urgent : ordinary).add(new InFlight(message, dueNanos));
        return inFlightBytes <= Math.max(BYTES_MAX, 4 * largestBytes);
    }

    /** Returns the number of messages in flight. */
    int size() {
        return urgent.size() + ordinary.size();
    }

    /** Removes and returns the next message that is due, or null if there is none. */
    @Nullable
    Message take() {
        long now = Timeline.now();
        InFlight taken = takeFrom(urgent, now);
        if (taken == null) {
            taken = takeFrom(ordinary, now);
        }
        if (taken == null) {
            return null;
        }
        inFlightBytes -= sizeOf(taken.message);
        return taken.message;
    }

    private static @Nullable InFlight takeFrom(ArrayDeque<InFlight> lane, long now) {
        InFlight first = lane.peek();
        return first != null && first.dueNanos - now <= 0 ? lane.remove() : null;
    }

    /** Returns whether to call {@link LinkListener#heard} now: at most four times per heartbeat interval. */
    boolean tryReportHeard(long heartbeatNanos) {
        long now = Timeline.now();
        if (now - heardNanos < heartbeatNanos / 4) {
            return false;
        }
        heardNanos = now;
        return true;
    }

    private static long sizeOf(Message message) {
        return SMALL_MESSAGE_BYTES + (long) message.dataBytes();
    }
}
