package io.zab.benchmarks.voter;

import io.zab.benchmarks.load.Span;
import io.zab.benchmarks.load.Waits;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;

/**
 * The latency of a load's writes, and what each costs the node that takes it.
 *
 * @param cpuMicros the time per write that {@link NodeCpu} counts
 * @param acknowledged the number of all writes, including those of the ramp
 */
public record WriteCost(double meanMillis, double p99Millis, double cpuMicros, long acknowledged) {
    /** The load outlasts the second reading of the CPU time, because a thread that has ended cannot be read. */
    private static final long OVERRUN_MILLIS = 100;

    static WriteCost measure(TimedWrites.Load load, ClosedLoop.Operation operation, LongSupplier cpuNanos)
            throws Exception {
        TimedWrites.Load longer = new TimedWrites.Load(
                load.callers(),
                load.perSecond(),
                load.payloadBytes(),
                load.rampMillis(),
                load.measuredMillis() + OVERRUN_MILLIS);
        Future<TimedWrites.Result> writes = Waits.inThread("timed-writes", () -> TimedWrites.run(longer, operation));
        Thread.sleep(load.rampMillis());
        long cpuBefore = cpuNanos.getAsLong();
        long start = Span.now();
        Thread.sleep(load.measuredMillis());
        long cpu = cpuNanos.getAsLong() - cpuBefore;
        Span period = new Span(start, Span.now());
        return of(Waits.get(writes), period, cpu);
    }

    /** Divides the CPU time of a period among the writes that ended in it. */
    static WriteCost of(TimedWrites.Result result, Span period, long cpuNanos) {
        List<Span> writes = result.measured();
        long[] micros = writes.stream().mapToLong(Span::micros).sorted().toArray();
        long ended = writes.stream()
                .filter(write -> write.end() >= period.start() && write.end() < period.end())
                .count();
        return new WriteCost(
                Arrays.stream(micros).average().orElseThrow() / 1e3,
                micros[(int) Math.ceil(0.99 * micros.length) - 1] / 1e3,
                cpuNanos / 1e3 / Math.max(1, ended),
                result.acknowledged());
    }
}
