package io.zab.benchmarks.support;

import io.zab.benchmarks.load.EmptySampleException;
import io.zab.benchmarks.load.Timing;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The warm-up of every system. A load runs in turns until its rate is within a tenth of both previous turns', and the JIT compilers use
 * less than a tenth of a core. The rate alone would mislead, because it stays flat while the compilers take the same share of the cores.
 */
public final class WarmUp {
    public static final int DEFAULT_SECONDS = 600;
    public static final String HELP = "The most seconds of load until a system's rate is steady.";

    private static final Duration TURN = Duration.ofSeconds(5);
    private static final double RATE_CHANGE_MAX = 0.1;
    private static final double COMPILER_CORES_MAX = 0.1;

    /** One turn of a load. */
    public interface Turn {
        double rate(Timing timing) throws Exception;
    }

    private final Duration limit;
    private final Duration turnLength;
    private final Runner runner;
    private final LongSupplier clock;
    private final LongSupplier compilerNanos;
    private final StringBuilder notes = new StringBuilder();

    public WarmUp(Duration limit, Runner runner) {
        this(limit, TURN, runner);
    }

    /** Creates a warm-up with turns of another length than the usual 5 s. */
    public WarmUp(Duration limit, Duration turnLength, Runner runner) {
        this(limit, turnLength, runner, System::nanoTime, new CompilerTime()::nanos);
    }

    WarmUp(Duration limit, Runner runner, LongSupplier clock, LongSupplier compilerNanos) {
        this(limit, TURN, runner, clock, compilerNanos);
    }

    private WarmUp(Duration limit, Duration turnLength, Runner runner, LongSupplier clock, LongSupplier compilerNanos) {
        this.limit = limit;
        this.turnLength = turnLength;
        this.runner = runner;
        this.clock = clock;
        this.compilerNanos = compilerNanos;
    }

    /** Runs at least one turn, and returns whether the rate became steady within the limit. */
    public boolean run(String subject, Turn turn) throws Exception {
        long began = clock.getAsLong();
        double previous = 0;
        double earlier = 0;
        boolean steady;
        do {
            long compiled = compilerNanos.getAsLong();
            long start = clock.getAsLong();
            double rate = rateOf(turn);
            double cores = (double) (compilerNanos.getAsLong() - compiled) / Math.max(1, clock.getAsLong() - start);
            runner.log(
                    subject,
                    "warm-up at " + Figures.number(rate) + ", compilers at " + Math.round(100 * cores) + "% of a core");
            steady = Math.max(Math.abs(rate - previous), Math.abs(rate - earlier)) < RATE_CHANGE_MAX * rate
                    && cores < COMPILER_CORES_MAX;
            earlier = previous;
            previous = rate;
        } while (!steady && clock.getAsLong() - began < limit.toNanos());
        if (!steady) {
            notes.append("\n- ").append(subject).append(": the rate never became steady. Raise --warmup\n");
        }
        return steady;
    }

    private double rateOf(Turn turn) throws Exception {
        try {
            return turn.rate(new Timing(Duration.ZERO, Collections.min(List.of(turnLength, limit))));
        } catch (EmptySampleException _) {
            return 0;
        }
    }

    /** Lists the loads that never became steady, for the end of a report. */
    public String notes() {
        return notes.toString();
    }
}
