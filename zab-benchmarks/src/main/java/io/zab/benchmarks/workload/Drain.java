package io.zab.benchmarks.workload;

import io.zab.benchmarks.cluster.Broker;
import io.zab.benchmarks.load.Sample;
import io.zab.benchmarks.load.Timing;
import io.zab.benchmarks.load.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** One consumer empties a backlog. Fails unless its handler gets every message once and in order. */
public final class Drain {
    private static final int FILL_BATCH = 500;

    private final Broker broker;
    private final boolean prefetch;
    private final int length;
    private final Payloads payloads;

    private Drain(Broker broker, boolean prefetch, int length, int bytes) {
        this.broker = broker;
        this.prefetch = prefetch;
        this.length = length;
        this.payloads = new Payloads(bytes);
    }

    /** Fills and empties the queue in whole rounds. Only the time of emptying counts towards the rate. */
    public static Sample measure(Broker broker, boolean prefetch, int length, int bytes, Timing timing)
            throws Exception {
        Drain drain = new Drain(broker, prefetch, length, bytes);
        if (!timing.warmUp().isZero()) {
            drain.repeat(timing.warmUp());
        }
        return new Sample(drain.repeat(timing.measured()), Double.NaN, Double.NaN);
    }

    /** Runs at least one round, and returns the messages per second. */
    private double repeat(Duration time) throws Exception {
        long end = System.nanoTime() + time.toNanos();
        long messages = 0;
        long nanos = 0;
        do {
            fill();
            nanos += empty();
            messages += length;
        } while (System.nanoTime() - end < 0);
        return messages * 1e9 / nanos;
    }

    private void fill() throws Exception {
        for (int first = 0; first < length; first += FILL_BATCH) {
            List<CompletableFuture<?>> offers = new ArrayList<>();
            for (int number = first; number < Math.min(length, first + FILL_BATCH); number++) {
                offers.add(broker.offer(payloads.numbered(number)));
            }
            Waits.get(CompletableFuture.allOf(offers.toArray(CompletableFuture<?>[]::new)));
        }
    }

    /** Returns the nanoseconds from the consumer's start until its handler has the last message. */
    private long empty() throws Exception {
        AtomicLong handled = new AtomicLong();
        CompletableFuture<Long> end = new CompletableFuture<>();
        long start = System.nanoTime();
        AutoCloseable consumer = broker.consume(prefetch, message -> {
            try {
                long expected = handled.getAndIncrement();
                long number = payloads.numberOf(message);
                if (number != expected) {
                    throw new IllegalStateException("Message " + number + " arrived instead of " + expected);
                }
                if (number == length - 1) {
                    end.complete(System.nanoTime());
                }
            } catch (IllegalStateException e) {
                end.completeExceptionally(e);
            }
        });
        try (consumer) {
            Waits.get(end);
        }
        Waits.until("every message is acknowledged", () -> broker.queueLength() == 0);
        if (handled.get() != length) {
            throw new IllegalStateException("The handler got " + handled + " of " + length + " messages");
        }
        return Waits.get(end) - start;
    }
}
