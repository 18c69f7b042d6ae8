package io.zab.micrometer;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Chooses the events to time: all of them up to {@link #PER_SECOND}, and about that many at higher rates. The choice is
 * random, so that it does not favour the first requests of a batch. Thread-safe.
 */
final class Sampler {
    static final long PER_SECOND = 5_000;

    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LongSupplier events;
    private final AtomicBoolean starting = new AtomicBoolean();
    private volatile long windowStart;
    private volatile int oneIn = 1;
    private long eventsAtStart;

    /** @param events the number of events so far */
    Sampler(LongSupplier events, long nanos) {
        this.events = events;
        this.windowStart = nanos;
    }

    /** Returns whether to time the event that began at {@code nanos}. Reads no clock. */
    boolean takes(long nanos) {
        // One caller starts the window, and no other waits for it.
        if (nanos - windowStart >= WINDOW_NANOS && starting.compareAndSet(false, true)) {
            try {
                startWindow(nanos);
            } finally {
                starting.set(false);
            }
        }
        int bound = oneIn;
        return bound == 1 || ThreadLocalRandom.current().nextInt(bound) == 0;
    }

    private void startWindow(long nanos) {
        long elapsed = nanos - windowStart;
        if (elapsed >= WINDOW_NANOS) {
            long count = events.getAsLong();
            double perSecond = (count - eventsAtStart) * 1e9 / elapsed;
            oneIn = Math.max(1, (int) Math.ceil(perSecond / PER_SECOND));
            eventsAtStart = count;
            windowStart = nanos;
        }
    }
}
