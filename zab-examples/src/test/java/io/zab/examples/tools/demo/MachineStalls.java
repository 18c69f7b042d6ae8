package io.zab.examples.tools.demo;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Detects stalls of the whole machine, as gaps in a periodic task of this JVM. Thread-safe. */
final class MachineStalls implements AutoCloseable {
    private static final long PERIOD_MILLIS = 50;
    private static final Duration STALL = Duration.ofMillis(500);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private long lastSample = System.nanoTime();
    private int stalls;

    MachineStalls() {
        var _ = timer.scheduleWithFixedDelay(this::count, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the number of stalls so far, including one that has only just ended. */
    synchronized int count() {
        long now = System.nanoTime();
        if (now - lastSample > STALL.toNanos()) {
            stalls++;
        }
        lastSample = now;
        return stalls;
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
