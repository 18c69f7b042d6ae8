package io.zab.zookeeper.sim;

import io.zab.testkit.internal.run.Campaign;
import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.sim.Options;
import io.zab.testkit.internal.sim.Reduction;
import io.zab.testkit.internal.sim.Setup;
import io.zab.testkit.internal.sim.SimCluster;
import io.zab.testkit.sim.Fault;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.WeakHashMap;

/**
 * Runs the ZooKeeper server in the simulator. {@code docs/internals/simulator.md} describes the options. The exit status
 * is 0 if every invariant held, and 1 otherwise.
 */
public final class ZkCampaign {
    /** Odd seeds keep their processes running, so that leases run out in them. */
    private static final Set<Fault> SURVIVABLE = EnumSet.of(
            Fault.PARTITION,
            Fault.ONE_WAY,
            Fault.ISOLATE,
            Fault.SLOW_LINK,
            Fault.PAUSE,
            Fault.SLOW_APPLY,
            Fault.DISK_STALL,
            Fault.HAND_OVER,
            Fault.BURST);

    final Map<Activity, Long> counts = new EnumMap<>(Activity.class);

    private final PrintStream out;
    private final Map<SimCluster, ZkRun> running = Collections.synchronizedMap(new WeakHashMap<>());
    private int lines = 60;
    private int tracesLeft = 3;

    ZkCampaign(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] args) throws InterruptedException {
        System.exit(new ZkCampaign(System.out).run(args));
    }

    int run(String... args) throws InterruptedException {
        Plan plan = Plan.of(new SplittableRandom().nextLong(1L << 40));
        long last = Long.MAX_VALUE - 1;
        Duration time = Duration.ofMinutes(1);
        int threads = 1;
        for (String arg : args) {
            String name = arg.replaceAll("^--|=.*", "");
            String value = arg.substring(arg.indexOf('=') + 1);
            switch (name) {
                case "seed", "seeds" -> {
                    plan = plan.seed(Long.parseLong(value.replaceAll("\\.\\..*", "")));
                    last = Long.parseLong(value.replaceAll(".*\\.\\.", ""));
                    time = null;
                }
                case "minutes" -> time = Duration.ofSeconds((long) (Double.parseDouble(value) * 60));
                case "threads" -> threads = Integer.parseInt(value);
                case "lines" -> lines = Integer.parseInt(value);
                case "failures" -> tracesLeft = Integer.parseInt(value);
                default -> plan = plan.with(name, value);
            }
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

    private SimCluster simulation(Plan plan, PrintStream trace, int kept) {
        long seed = plan.seed();
        Setup setup = new Setup(ZkRun.PAYLOAD_BYTES, 0, seed % 2 == 0 ? null : SURVIVABLE, true, true);
        Reduction load = plan.reduction().load(0, 0);
        int peers = plan.peers() == 0 && seed % 7 != 0 ? 3 : plan.peers();
        Options options = seed % 5 == 0
                ? Options.withMembership(seed, peers, plan.steps(), load, setup)
                : new Options(seed, peers, plan.steps(), load, setup);
        ZkRun run = new ZkRun(seed);
        SimCluster simulation = new SimCluster(options, run, trace, Math.max(kept, lines));
        running.put(simulation, run);
        return simulation;
    }

    private void onEnd(Plan plan, SimCluster simulation, Failure failure) {
        running.remove(simulation).counts.forEach((activity, count) -> counts.merge(activity, count, Long::sum));
        if (failure != null) {
            if (tracesLeft-- > 0) {
                out.println(simulation.trace(lines));
                if (failure.thrown().getCause() != null && lines > 0) {
                    failure.thrown().getCause().printStackTrace(out);
                }
            }
            out.println(failure.message() + " at event " + failure.events());
            out.println("replay with: java -cp \"$ZK\" " + ZkCampaign.class.getName() + " " + plan.words());
        }
    }
}
