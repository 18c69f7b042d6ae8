package io.zab.zookeeper.internal.session;

import java.util.concurrent.TimeUnit;

/**
 * Limits the work of a node's writes in flight. A barrier waits until the committed writes are applied, so too many of
 * them end the lease and silence every client. The window therefore follows the time that barriers take. That time
 * includes no fsync, so a slow disk keeps its large batches.
 */
public final class WriteWindow {
    private static final int WORK_MIN = 256;
    private static final int WORK_INITIAL = 4096;
    private static final int WORK_MAX = 32_768;
    private static final int BYTES_PER_WORK = 2048;
    private static final long DELAY_MIN = TimeUnit.MILLISECONDS.toNanos(50);

    private final long delayMax;
    private long fastestBarrier = Long.MAX_VALUE;
    private long size = WORK_INITIAL;
    private long inFlight;
    private boolean wasFull;
    /** How often the barrier in flight has halved the window. */
    private long halvings;

    WriteWindow(Timing timing) {
        this.delayMax = Math.max(DELAY_MIN, Timing.lease(timing.sessionMin()) / 4);
    }

    /** Returns the work of a write, in units of one small operation. */
    public static int workOf(int operations, int bytes) {
        return Math.max(1, operations) + bytes / BYTES_PER_WORK;
    }

    /** Returns whether another write, of any size, may be proposed. */
    public boolean isOpen() {
        return inFlight < size;
    }

    boolean isEmpty() {
        return inFlight == 0;
    }

    public void add(int work) {
        inFlight += work;
        wasFull |= !isOpen();
    }

    public void remove(int work) {
        inFlight -= work;
    }

    /** Halves the window for each {@link #delayMax} that a barrier has waited, so that the next one is in time. */
    void onBarrierWaiting(long nanos) {
        long due = delayOf(nanos) / delayMax;
        for (; halvings < due && size > WORK_MIN; halvings++) {
            size = Math.max(WORK_MIN, size / 2);
        }
    }

    void onBarrierPassed(long nanos) {
        fastestBarrier = Math.min(fastestBarrier, nanos);
        onBarrierWaiting(nanos);
        if (delayOf(nanos) < delayMax / 2 && (wasFull || size < WORK_INITIAL)) {
            size = Math.min(WORK_MAX, size + size / 4);
        }
        wasFull = !isOpen();
        halvings = 0;
    }

    /** The network's round trip is no sign of load. */
    private long delayOf(long nanos) {
        return nanos - Math.min(fastestBarrier, delayMax);
    }
}
