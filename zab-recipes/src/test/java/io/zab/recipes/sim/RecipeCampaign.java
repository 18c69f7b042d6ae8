package io.zab.recipes.sim;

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
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.WeakHashMap;

/**
 * Runs the recipes in the simulator for a range of seeds or a number of minutes. {@code docs/internals/simulator.md}
 * describes the options. The exit status is 0 if every invariant held, 1 if one was violated and 2 on a usage error.
 */
public final class RecipeCampaign {
    /** Most seeds of the full mix end processes before a lease can run out, so odd seeds use only these faults. */
    private static final Set<Fault> SURVIVABLE = Set.of(
            Fault.PARTITION,
            Fault.ONE_WAY,
            Fault.ISOLATE,
            Fault.BREAK_LINK,
            Fault.SLOW_LINK,
            Fault.DELAY_SPIKE,
            Fault.PAUSE,
            Fault.SLOW_APPLY,
            Fault.DISK_STALL,
            Fault.HAND_OVER,
            Fault.COUP);

    private static final String USAGE = "Usage: RecipeCampaign (--seed=N [--trace] | --seeds=FROM..TO | --minutes=N)"
            + " [--threads=N] [--lines=N] [--failures=N] [--peers=N] [--leases=N] [--without=FAULT,...]"
            + " [--membership] [--upgrade] [--saturated] [--backlogs] [--prefetch] [--clients] [--load[=KIND,...]]";

    private final PrintStream out;
    private final Map<Activity, Long> counts = new EnumMap<>(Activity.class);
    private final Map<SimCluster, RecipeRun> running = Collections.synchronizedMap(new WeakHashMap<>());
    private int leases = 12;
    private boolean membership;
    private boolean upgrade;
    private boolean saturated;
    private boolean clients;
    private boolean backlogs;
    private boolean prefetch;
    /** The kinds of generated load; empty in a campaign with faults. */
    private List<LoadKind> loads = List.of();

    private int lines = 60;
    private int failuresToPrint = 3;
    private long lastTraceHash;

    RecipeCampaign(PrintStream out) {
        this.out = out;
        Arrays.stream(Activity.values()).forEach(activity -> counts.put(activity, 0L));
    }

    public static void main(String[] args) throws InterruptedException {
        int status;
        try {
            status = new RecipeCampaign(System.out).run(args);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + USAGE);
            status = 2;
        }
        System.exit(status);
    }

    int run(String... args) throws InterruptedException {
        Plan plan = Plan.of(1);
        Long last = null;
        Duration time = null;
        int threads = 1;
        boolean trace = false;
        for (String arg : args) {
            String[] option = arg.replaceFirst("^--", "").split("=", 2);
            String value = option.length == 2 ? option[1] : "";
            switch (option[0]) {
                case "seed", "seeds" -> {
                    String[] range = value.split("\\.\\.", 2);
                    plan = plan.with("seed", range[0]);
                    last = plan.with("seed", range[range.length - 1]).seed();
                }
                case "minutes" -> time = Duration.ofMillis((long) (Double.parseDouble(value) * 60_000));
                case "threads" -> threads = Integer.parseInt(value);
                case "leases" -> leases = Integer.parseInt(value);
                case "lines" -> lines = Integer.parseInt(value);
                case "failures" -> failuresToPrint = Integer.parseInt(value);
                case "trace" -> trace = true;
                case "membership" -> membership = true;
                case "upgrade" -> upgrade = true;
                case "saturated" -> saturated = true;
                case "backlogs" -> backlogs = true;
                case "prefetch" -> prefetch = true;
                case "clients" -> clients = true;
                case "load" -> loads = LoadKind.parse(value);
                default -> plan = plan.with(option[0], value);
            }
        }
        if (last == null && time != null) {
            plan = plan.seed(new SplittableRandom().nextLong(1L << 40));
            last = Long.MAX_VALUE - 1;
            out.println("first seed " + plan.seed());
        }
        if (last == null || last < plan.seed() || threads < 1) {
            throw new IllegalArgumentException("No seeds or no threads to run with " + List.of(args));
        }
        if (trace) {
            Failure failure = Failure.of(simulation(plan, out, 1), plan);
            out.println(failure == null ? "passed" : failure.message());
            return failure == null ? 0 : 1;
        }
        Campaign.Progress total = new Campaign(this::simulation, plan, last, time, this::onEnd).run(threads);
        if (loads.isEmpty()) {
            out.println("exercised: " + counts.toString().toLowerCase(Locale.ROOT));
        }
        out.printf(
                Locale.ROOT,
                "%d runs, %.0f virtual seconds, %s; %d failed%n",
                total.runs(),
                total.virtualSeconds(),
                total.speed(),
                total.failures());
        return total.failures() == 0 ? 0 : 1;
    }

    SimCluster simulation(Plan plan, PrintStream trace, int kept) {
        if (!loads.isEmpty()) {
            LoadRun run = new LoadRun(plan.seed(), loadOf(plan));
            Options options =
                    loadOf(plan) == LoadKind.CUT_FOLLOWER ? run.options().withGradedLinks() : run.options();
            return new SimCluster(options, run, trace, kept);
        }
        Set<Fault> faults = plan.seed() % 2 == 0 ? null : SURVIVABLE;
        Setup setup = new Setup(RecipeRun.PAYLOAD_BYTES, 0, faults, true, plan.seed() % 7 == 0);
        Reduction load = plan.reduction().load(0, 0); // The recipes make their own requests and reads.
        // The cost of a run grows with the square of the cluster size, so most seeds use three peers.
        int peers = plan.peers() == 0 && plan.seed() % 5 != 0 ? 3 : plan.peers();
        RecipeRun recipes = new RecipeRun(plan.seed(), leases);
        Options options = membership
                ? Options.withMembership(plan.seed(), plan.peers(), plan.steps(), load, setup)
                : new Options(plan.seed(), peers, plan.steps(), load, setup);
        recipes.prefetches = prefetch;
        if (saturated) {
            recipes.saturateDuringTheFaults();
        }
        if (backlogs) {
            recipes.addBacklogs();
            options = plan.seed() % 8 >= 6 ? options.withDatabases() : options;
        }
        if (clients) {
            recipes.addClients();
        }
        if (upgrade) {
            recipes.upgradeDuringTheFaults();
        }
        SimCluster simulation = new SimCluster(options, recipes, trace, kept);
        running.put(simulation, recipes);
        return simulation;
    }

    private LoadKind loadOf(Plan plan) {
        return loads.get(Math.floorMod(plan.seed(), loads.size()));
    }

    private void onEnd(Plan plan, SimCluster simulation, Failure failure) {
        if (loads.isEmpty()) {
            running.remove(simulation).counts().forEach((activity, count) -> counts.merge(activity, count, Long::sum));
        }
        lastTraceHash = simulation.traceHash();
        if (failure == null) {
            return;
        }
        if (failuresToPrint-- > 0) {
            out.println(simulation.trace(lines));
            if (failure.thrown().getCause() != null && lines > 0) {
                failure.thrown().getCause().printStackTrace(out);
            }
        }
        out.println(failure.message() + " at event " + failure.events());
        out.println(replayLine(plan));
    }

    String replayLine(Plan plan) {
        return "replay with: java -cp \"$RECIPES\" " + RecipeCampaign.class.getName() + " " + plan.words()
                + " --leases=" + leases + (membership ? " --membership" : "") + (upgrade ? " --upgrade" : "")
                + (saturated ? " --saturated" : "") + (backlogs ? " --backlogs" : "") + (prefetch ? " --prefetch" : "")
                + (clients ? " --clients" : "")
                + (loads.isEmpty() ? "" : " --load=" + loadOf(plan));
    }

    Map<Activity, Long> counts() {
        return counts;
    }

    long lastTraceHash() {
        return lastTraceHash;
    }
}
