package io.zab.benchmarks.load;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * A closed loop: each of a fixed number of clients starts its next operation when the previous one has completed. An
 * operation counts if it completes in the measured time. The first failure fails the measurement.
 */
public final class Load {
    private static final int SIGNIFICANT_DIGITS = 3;

    /** One operation of a client that has its own thread. */
    public interface Blocking {
        void run(int client) throws Exception;
    }

    /** Starts one operation of a client that has no thread. */
    public interface Async {
        CompletableFuture<?> start(int client) throws Exception;
    }

    private final Histogram latencies = new ConcurrentHistogram(SIGNIFICANT_DIGITS);
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private final AtomicInteger running;
    private final long from;
    private final long until;

    private Load(int clients, Timing timing) {
        running = new AtomicInteger(clients);
        from = System.nanoTime() + timing.warmUp().toNanos();
        until = from + timing.measured().toNanos();
    }

    /** Measures an operation with one thread per client. Returns when every started operation has completed. */
    public static Sample blocking(int clients, Timing timing, Blocking operation) throws Exception {
        Load load = new Load(clients, timing);
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            IntStream.range(0, clients).forEach(client -> threads.execute(() -> load.loop(client, operation)));
            return load.await();
        } finally {
            threads.shutdownNow();
        }
    }

    /** Measures an operation whose completion starts the next. Returns when every started operation has completed. */
    public static Sample async(int clients, Timing timing, Async operation) throws Exception {
        Load load = new Load(clients, timing);
        for (int client = 0; client < clients; client++) {
            load.chain(client, operation);
        }
        return load.await();
    }

    private void loop(int client, Blocking operation) {
        try {
            long start;
            do {
                start = System.nanoTime();
                operation.run(client);
            } while (recordAndContinue(start));
        } catch (Exception e) {
            finished.completeExceptionally(e);
        }
    }

    private void chain(int client, Async operation) {
        long start = System.nanoTime();
        try {
            var _ = operation.start(client).whenComplete((_, failure) -> {
                if (failure != null) {
                    finished.completeExceptionally(failure);
                } else if (recordAndContinue(start)) {
                    chain(client, operation);
                }
            });
        } catch (Exception e) {
            finished.completeExceptionally(e);
        }
    }

    /** Records a completed operation, and returns whether its client should start another. */
    private boolean recordAndContinue(long start) {
        long now = System.nanoTime();
        if (now - until >= 0) {
            if (running.decrementAndGet() == 0) {
                finished.complete(true);
            }
            return false;
        }
        if (now - from >= 0) {
            latencies.recordValue(now - start);
        }
        return !finished.isDone();
    }

    private Sample await() throws Exception {
        try {
            finished.get(until - System.nanoTime() + Waits.LIMIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            throw new TimeoutException(running + " operations were still incomplete " + Waits.LIMIT.toSeconds()
                    + " s after the measured time");
        }
        return Sample.of(latencies, until - from);
    }
}
