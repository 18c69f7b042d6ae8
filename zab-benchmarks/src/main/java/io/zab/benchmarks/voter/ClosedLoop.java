package io.zab.benchmarks.voter;

import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.HdrHistogram.AtomicHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * The load generator for all systems. One thread keeps a fixed number of requests in flight, or as many threads each wait for one. A request counts if it
 * succeeds in the measured time. Failures are counted and do not end the measurement.
 */
final class ClosedLoop {
    private static final long LATENCY_MICROS_MAX = Waits.LIMIT.toNanos() / 1_000;
    private static final int SIGNIFICANT_DIGITS = 3;

    /** Starts one request. */
    interface Operation {
        void start(Voter.Reply reply) throws Exception;
    }

    private final int inFlight;
    private final boolean blocking;
    private final Operation operation;
    private final Semaphore permits;
    private final Histogram micros = new AtomicHistogram(LATENCY_MICROS_MAX, SIGNIFICANT_DIGITS);
    private final AtomicLong errors = new AtomicLong();
    private volatile @Nullable Throwable lastFailure;
    private volatile boolean measuring;
    private volatile boolean stopped;

    ClosedLoop(int inFlight, boolean blocking, Operation operation) {
        this.blocking = blocking;
        this.inFlight = inFlight;
        this.operation = operation;
        permits = new Semaphore(inFlight);
    }

    /**
     * Runs the load once.
     *
     * @param drain how long to wait for the last requests; those still unanswered then count as errors
     * @param cpuTime returns the CPU time that the system and this load have used so far
     */
    Throughput measure(Timing timing, Duration drain, Supplier<Duration> cpuTime) throws Exception {
        List<Future<Boolean>> submitters = Stream.generate(() -> Waits.inThread("load", this::submit))
                .limit(blocking ? inFlight : 1)
                .toList();
        Thread.sleep(timing.warmUp());
        Duration cpuBefore = cpuTime.get();
        long start = System.nanoTime();
        measuring = true;
        Thread.sleep(timing.measured());
        // A system that stalls throughout gets a low rate instead of no result.
        Waits.until("a request succeeds (the last error was " + lastFailure + ")", () -> micros.getTotalCount() > 0);
        measuring = false;
        long elapsed = System.nanoTime() - start;
        Duration cpu = cpuTime.get().minus(cpuBefore);
        stopped = true;
        for (Future<Boolean> submitter : submitters) {
            Waits.get(submitter);
        }
        boolean drained = permits.tryAcquire(inFlight, drain.toNanos(), TimeUnit.NANOSECONDS);
        long unanswered = drained ? 0 : inFlight - permits.availablePermits();
        long count = micros.getTotalCount();
        Throwable failure = lastFailure;
        return new Throughput(
                count * 1e9 / elapsed,
                micros.getValueAtPercentile(50) / 1e3,
                micros.getValueAtPercentile(99.9) / 1e3,
                cpu.toNanos() / 1e3 / count,
                errors.get() + unanswered,
                failure == null ? null : failure.toString());
    }

    private boolean submit() throws InterruptedException {
        while (!stopped) {
            if (permits.tryAcquire(100, TimeUnit.MILLISECONDS)) {
                Request request = new Request();
                try {
                    operation.start(request);
                    request.awaitIfBlocking();
                } catch (Exception e) {
                    request.failed(e);
                    // A system without a leader rejects at once, and needs the CPU to elect one.
                    Thread.sleep(1);
                }
            }
        }
        return true;
    }

    private final class Request implements Voter.Reply {
        private final long start = System.nanoTime();
        private final @Nullable CountDownLatch answered = blocking ? new CountDownLatch(1) : null;

        /** Makes the thread also wait for a system that replies through a callback instead of a future. */
        void awaitIfBlocking() throws InterruptedException {
            while (answered != null && !stopped) {
                if (answered.await(100, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        }

        @Override
        public void completeWith(CompletableFuture<?> outcome, long epoch) {
            if (blocking) {
                waitFor(outcome, epoch);
            } else {
                Voter.Reply.super.completeWith(outcome, epoch);
            }
        }

        @Override
        public void succeeded(long epoch) {
            if (measuring) {
                micros.recordValue(Math.min(LATENCY_MICROS_MAX, (System.nanoTime() - start) / 1_000));
            }
            finish();
        }

        @Override
        public void failed(Throwable failure) {
            lastFailure = failure;
            errors.incrementAndGet();
            finish();
        }

        private void finish() {
            permits.release();
            if (answered != null) {
                answered.countDown();
            }
        }
    }
}
