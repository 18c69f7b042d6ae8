package io.zab.benchmarks.voter;

import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Waits;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A load that reports when each write began and ended. Unlike {@link ClosedLoop}, it throws if a write fails. */
public final class TimedWrites {
    private static final int IN_FLIGHT_MAX = 10_000;

    /**
     * A load to run. At least one write begins after the ramp, however slow the system is.
     *
     * @param callers the threads that each wait for one write after the other, or 0 for random arrivals
     * @param perSecond the mean rate of random arrivals, which do not wait for earlier writes
     */
    public record Load(int callers, int perSecond, int payloadBytes, long rampMillis, long measuredMillis) {}

    /** The writes that began after the ramp, and the number of all writes. */
    public record Result(List<Span> measured, long acknowledged) {}

    private final Load load;
    private final ClosedLoop.Operation operation;
    private final long rampEnd;
    private final long end;
    private final Queue<Span> measured = new ConcurrentLinkedQueue<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private volatile @Nullable Throwable failure;

    private TimedWrites(Load load, ClosedLoop.Operation operation) {
        this.load = load;
        this.operation = operation;
        rampEnd = Span.now() + load.rampMillis() * 1_000;
        end = rampEnd + load.measuredMillis() * 1_000;
    }

    static Result run(Load load, ClosedLoop.Operation operation) throws Exception {
        TimedWrites writes = new TimedWrites(load, operation);
        Callable<Boolean> task = load.callers() == 0 ? writes::arriveAtRandom : writes::call;
        List<Future<Boolean>> threads = Stream.generate(() -> Waits.inThread("load", task))
                .limit(Math.max(1, load.callers()))
                .toList();
        for (Future<Boolean> thread : threads) {
            thread.get(load.rampMillis() + load.measuredMillis() + Waits.LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        }
        if (writes.failure != null) {
            throw new IllegalStateException("A write failed", writes.failure);
        }
        return new Result(List.copyOf(writes.measured), writes.acknowledged.get());
    }

    private boolean call() throws Exception {
        Semaphore answered = new Semaphore(0);
        long start;
        do {
            start = Span.now();
            operation.start(new Write(start, answered));
            acquire(answered, 1);
        } while (start < end && failure == null);
        return true;
    }

    /** A write's time runs from when it was due, so a system that blocks this thread hides no delay. */
    private boolean arriveAtRandom() throws Exception {
        Semaphore permits = new Semaphore(IN_FLIGHT_MAX);
        long due = Span.now();
        do {
            due += Math.round(ThreadLocalRandom.current().nextExponential() * 1e6 / load.perSecond());
            while (Span.now() < due) {
                LockSupport.parkNanos((due - Span.now()) * 1_000);
            }
            acquire(permits, 1);
            operation.start(new Write(due, permits));
        } while (due < end && failure == null);
        acquire(permits, IN_FLIGHT_MAX);
        return true;
    }

    private static void acquire(Semaphore answers, int count) throws InterruptedException, TimeoutException {
        if (!answers.tryAcquire(count, Waits.LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException("A write got no answer within " + Waits.LIMIT.toSeconds() + " s");
        }
    }

    private final class Write implements Voter.Reply {
        private final long start;
        private final Semaphore answered;

        Write(long start, Semaphore answered) {
            this.start = start;
            this.answered = answered;
        }

        @Override
        public void completeWith(CompletableFuture<?> outcome, long epoch) {
            if (load.callers() == 0) {
                Voter.Reply.super.completeWith(outcome, epoch);
            } else {
                waitFor(outcome, epoch);
            }
        }

        @Override
        public void succeeded(long epoch) {
            if (start >= rampEnd) {
                measured.add(new Span(start, Span.now()));
            }
            acknowledged.incrementAndGet();
            answered.release();
        }

        @Override
        public void failed(Throwable cause) {
            failure = cause;
            answered.release();
        }
    }
}
