package io.zab.examples.tools.bench;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.AtomicHistogram;

/** Generates load from one thread, keeping a fixed number of requests in flight. */
final class ClosedLoop {
    private static final long LATENCY_MAX_MICROS = 60_000_000;

    private final BenchCluster cluster;
    private final int outstanding;
    private final byte[] payload;
    private final Semaphore permits;
    private final AtomicHistogram micros = new AtomicHistogram(LATENCY_MAX_MICROS, 3);
    private final LongAdder committed = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final Thread thread = new Thread(this::submit, "bench-submit");
    private volatile boolean measuring;
    private volatile boolean stopped;

    ClosedLoop(BenchCluster cluster, int outstanding, byte[] payload) {
        this.cluster = cluster;
        this.outstanding = outstanding;
        this.payload = payload;
        this.permits = new Semaphore(outstanding);
    }

    void start() {
        thread.start();
    }

    /** Turns measuring on or off. Only requests that complete while it is on are recorded. */
    void measure(boolean on) {
        measuring = on;
    }

    /** Stops submitting and waits for the requests in flight. */
    void stop() throws InterruptedException {
        stopped = true;
        thread.join();
        if (!permits.tryAcquire(outstanding, 20, TimeUnit.SECONDS)) {
            errors.increment();
        }
    }

    private void submit() {
        while (!stopped) {
            permits.acquireUninterruptibly();
            long begun = System.nanoTime();
            var _ = cluster.propose(payload).whenComplete((_, thrown) -> ended(begun, thrown == null));
        }
    }

    private void ended(long begun, boolean good) {
        if (!good) {
            errors.increment();
        } else if (measuring) {
            micros.recordValue(Math.min(LATENCY_MAX_MICROS, (System.nanoTime() - begun) / 1_000));
            committed.increment();
        }
        permits.release();
    }

    long committed() {
        return committed.sum();
    }

    /** Returns the number of failed requests, including those during warm-up. */
    long errors() {
        return errors.sum();
    }

    AtomicHistogram micros() {
        return micros;
    }
}
