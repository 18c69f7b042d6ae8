package io.zab.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Makes 20 writes per second, whether or not the earlier ones were answered. One write of each second needs several
 * packets. A write's time runs from when it was due, so a system that blocks the caller hides no delay.
 */
public final class PacedWrites {
    /** The time within which a write counts as prompt. */
    public static final Duration PROMPT = Duration.ofMillis(100);

    private static final int PER_SECOND = 20;
    private static final long PERIOD_MICROS = 1_000_000 / PER_SECOND;
    private static final int SMALL_BYTES = 100;
    private static final int LARGE_BYTES = 4_000;

    /** The load ends after four hours, which is longer than the options allow a measurement to last. */
    private static final int WRITES_MAX = 4 * 3_600 * PER_SECOND;

    private static final long UNANSWERED = 0;
    private static final long FAILED = -1;

    /** Starts one write. */
    public interface Operation {
        CompletableFuture<?> start(byte[] payload) throws Exception;
    }

    /** The writes that were due in a period. The rest of them have succeeded, but not promptly. */
    public record Tally(int due, int prompt, int failed, int unanswered) {
        public double promptPercent() {
            return 100.0 * prompt / due;
        }
    }

    private final long start;

    /** When each write succeeded, or {@link #UNANSWERED} or {@link #FAILED}. */
    private final AtomicLongArray outcomes = new AtomicLongArray(WRITES_MAX);

    PacedWrites(long start) {
        this.start = start;
    }

    /** Starts the load on a daemon thread. */
    public static PacedWrites start(Operation operation) {
        PacedWrites writes = new PacedWrites(Span.now());
        var _ = Waits.inThread("paced-writes", () -> writes.run(operation));
        return writes;
    }

    private boolean run(Operation operation) {
        for (int write = 0; write < WRITES_MAX; write++) {
            while (Span.now() < due(write)) {
                LockSupport.parkNanos((due(write) - Span.now()) * 1_000);
            }
            int index = write;
            try {
                var _ = operation
                        .start(new byte[write % PER_SECOND == 0 ? LARGE_BYTES : SMALL_BYTES])
                        .whenComplete((_, failure) -> record(index, failure == null, Span.now()));
            } catch (Exception _) {
                record(index, false, Span.now());
            }
        }
        return true;
    }

    private long due(int write) {
        return start + write * PERIOD_MICROS;
    }

    void record(int write, boolean succeeded, long now) {
        outcomes.set(write, succeeded ? now : FAILED);
    }

    /** Returns the longest part of a period in which no write succeeded, in microseconds. */
    public long longestOutage(Span period) {
        long[] successes = IntStream.iterate(0, write -> write < WRITES_MAX && due(write) < period.end(), i -> i + 1)
                .mapToLong(outcomes::get)
                .filter(outcome -> outcome > period.start() && outcome < period.end())
                .sorted()
                .toArray();
        long longest = 0;
        long previous = period.start();
        for (long success : successes) {
            longest = Math.max(longest, success - previous);
            previous = success;
        }
        return Math.max(longest, period.end() - previous);
    }

    /** Counts the writes that were due in a period, which should have ended at least {@link #PROMPT} ago. */
    public Tally tally(Span period) {
        int due = 0;
        int prompt = 0;
        int failed = 0;
        int unanswered = 0;
        for (int write = 0; write < WRITES_MAX && due(write) < period.end(); write++) {
            if (due(write) < period.start()) {
                continue;
            }
            due++;
            long outcome = outcomes.get(write);
            if (outcome == UNANSWERED) {
                unanswered++;
            } else if (outcome == FAILED) {
                failed++;
            } else if (outcome - due(write) <= PROMPT.toNanos() / 1_000) {
                prompt++;
            }
        }
        return new Tally(due, prompt, failed, unanswered);
    }
}
