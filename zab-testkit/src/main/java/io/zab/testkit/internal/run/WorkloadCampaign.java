package io.zab.testkit.internal.run;

import io.zab.testkit.internal.sim.Options;
import io.zab.testkit.internal.sim.SimCluster;
import io.zab.testkit.internal.sim.Workload;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The command line of a simulator that runs its own workload. {@code docs/internals/simulator.md} describes the options.
 *
 * @param <A> what a run can exercise
 */
public abstract class WorkloadCampaign<A extends Enum<A>> {
    /**
     * One seed's run.
     *
     * @param counts what the workload has exercised, which it fills during the run
     */
    public record Prepared<A>(Options options, Workload workload, Map<A, Long> counts) {}

    private final PrintStream out;
    private final String classPath;
    private final Map<A, Long> counts = new TreeMap<>();
    private final Map<SimCluster, Map<A, Long>> running = Collections.synchronizedMap(new WeakHashMap<>());
    private int lines = 60;
    private int tracesLeft = 3;

    /** @param classPath stands for the class path in the command that replays a failure */
    protected WorkloadCampaign(PrintStream out, String classPath) {
        this.out = out;
        this.classPath = classPath;
    }

    /** Creates the run of a plan's seed. Several threads may call it at once. */
    protected abstract Prepared<A> prepare(Plan plan);

    /** Returns what the finished runs have exercised. */
    public final Map<A, Long> counts() {
        return Collections.unmodifiableMap(counts);
    }

    /** Returns the exit status: 0 if every invariant held, and 1 otherwise. */
    public final int run(String... args) throws InterruptedException {
        Plan plan = Plan.of(new SplittableRandom().nextLong(1L << 40));
        long last = Long.MAX_VALUE - 1;
        Duration time = null;
        int threads = 1;
        for (String arg : args) {
            String name = arg.replaceAll("^--|=.*", "");
            String value = arg.substring(arg.indexOf('=') + 1);
            switch (name) {
                case "seed", "seeds" -> {
                    plan = plan.seed(Long.parseLong(value.replaceAll("\\.\\..*", "")));
                    last = Long.parseLong(value.replaceAll(".*\\.\\.", ""));
                }
                case "minutes" -> time = Duration.ofSeconds((long) (Double.parseDouble(value) * 60));
                case "threads" -> threads = Integer.parseInt(value);
                case "lines" -> lines = Integer.parseInt(value);
                case "failures" -> tracesLeft = Integer.parseInt(value);
                default -> plan = plan.with(name, value);
            }
        }
        if (time == null && last == Long.MAX_VALUE - 1) {
            time = Duration.ofMinutes(1);
        }
        out.println("first seed " + plan.seed());
        Campaign.Progress total = new Campaign(this::simulation, plan, last, time, this::onEnd).run(threads);
        out.println("exercised: " + counts.toString().toLowerCase(Locale.ROOT));
        out.printf(
                Locale.ROOT,
                "%d runs, %.0f virtual seconds, %s; %d failed%n",
                total.runs(),
                total.virtualSeconds(),
                total.speed(),
                total.failures());
        return total.failures() == 0 ? 0 : 1;
    }

    private SimCluster simulation(Plan plan, @Nullable PrintStream trace, int kept) {
        Prepared<A> run = prepare(plan);
        SimCluster simulation = new SimCluster(run.options(), run.workload(), trace, Math.max(kept, lines));
        running.put(simulation, run.counts());
        return simulation;
    }

    private void onEnd(Plan plan, SimCluster simulation, @Nullable Failure failure) {
        Objects.requireNonNull(running.remove(simulation))
                .forEach((activity, count) -> counts.merge(activity, count, Long::sum));
        if (failure != null) {
            if (tracesLeft-- > 0) {
                out.println(simulation.trace(lines));
                Throwable cause = failure.thrown().getCause();
                if (cause != null && lines > 0) {
                    cause.printStackTrace(out);
                }
            }
            out.println(failure.message() + " at event " + failure.events());
            out.println(
                    "replay with: java -cp \"" + classPath + "\" " + getClass().getName() + " " + plan.words());
        }
    }
}
