package io.zab.testkit.internal.cli;

import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.operator.Mishandled;
import io.zab.testkit.internal.run.Campaign;
import io.zab.testkit.internal.run.Failure;
import io.zab.testkit.internal.run.Lengths;
import io.zab.testkit.internal.run.Plan;
import io.zab.testkit.internal.run.Shrinker;
import io.zab.testkit.internal.run.Worlds;
import io.zab.testkit.internal.sim.Coverage;
import io.zab.testkit.internal.sim.HealTimes;
import io.zab.testkit.internal.sim.SimCluster;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs and replays simulations from the command line.
 *
 * <p>Use {@code --seed=17} for one run, {@code --seeds=1..2000} for a range, or {@code --minutes=30} for fresh seeds.
 * {@code --help} prints the list of options. A failed run prints the command that replays it.
 *
 * <p>The exit status is 0 if all invariants held, 1 if one was violated, and 2 for an invalid command line.
 */
public final class Simulate {
    /** The default number of events that a run executes with faults enabled. */
    public static final int STEPS = Plan.STEPS;

    private static final String USAGE = """
            Usage: Simulate [options]
            Seeds (default: 1..100):
              --seed=N             Run one seed.
              --seeds=FROM..TO     Run a range of seeds.
              --minutes=M          Run fresh seeds for M minutes.
              --threads=N          Seeds to run in parallel. Default: the number of cores.
            Runs:
              --peers=N            Cluster size, 1 to 7. Default: chosen by the seed.
              --steps=N|FROM..TO   Events to run with faults enabled. Default: 4000. Given a range,
                                   each seed picks a value log-uniformly.
              --until=EVENT        Stop after this event.
            Modes (a later one replaces an earlier one, but --bad-links combines with --membership or --on-disk):
              --default-timeouts   Use the production timeouts in every seed instead of one in eight.
              --beyond-budget      End each run with a loss of quorum, then restore the directories.
              --membership         Change the voters, replace observers and mix feature levels. --peers
                                   is then the initial number of voters.
              --on-disk            Let most nodes keep a database across restarts. Every third seed changes the voters.
              --bad-links          Start with three or five voters, and end with lossy, slow or cut links that stay so.
              --pacing             Inject no faults, and write more than one slow node of five receives.
              --mishandled         Simulate operator errors with data directories, instead of any other mode.
                                   Single-threaded; takes only the seed options, --failures and --trace.
            Reducing a run:
              --shrink[=SECONDS]   Search for a smaller run with the same failure. Default: 50 seconds.
              --faults=ID,..|none  Inject only these faults, such as t3,p2.1.4.
              --without=KIND,..    Omit these kinds of fault, such as KILL.
              --requests=N         Submit at most N requests.
              --reads=N            Submit at most N reads.
              --timing=N           Choose different latencies for the same seed.
            Output:
              --trace              Print every event of a single run.
              --lines=N            Trace lines to print for a failure. Default: 60.
              --failures=N         Failures to print in full. Default: 1.
              --hashes             Print the trace hash of each seed.
              --marks              Print the count of every coverage mark.
              -h, --help           Show this help.
            """;

    /** Every valid combination of modes. */
    private static final Map<Set<String>, Worlds> WORLDS = Map.of(
            Set.of(), Worlds.OWN,
            Set.of("--default-timeouts"), Worlds.DEFAULT_TIMEOUTS,
            Set.of("--beyond-budget"), Worlds.BEYOND_BUDGET,
            Set.of("--membership"), Worlds.MEMBERSHIP,
            Set.of("--on-disk"), Worlds.ON_DISK,
            Set.of("--pacing"), Worlds.PACING,
            Set.of("--bad-links"), Worlds.BAD_LINKS,
            Set.of("--bad-links", "--membership"), Worlds.BAD_LINKS_WITH_MEMBERSHIP,
            Set.of("--bad-links", "--on-disk"), Worlds.BAD_LINKS_ON_DISK);

    private static final int PEERS_MAX = 7;
    private static final long SHRINKING_SECONDS = 50;

    private final PrintStream out;
    private Plan plan = Plan.of(-1);
    private long to = -1;
    private double minutes;
    /** The options that select the mode, without those that a later one has replaced. */
    private final List<String> modes = new ArrayList<>();

    private boolean operatorErrors;
    private boolean trace;
    private boolean hashes;
    private Lengths lengths = new Lengths(Plan.STEPS, Plan.STEPS);
    private boolean marks;
    private @Nullable Duration shrinking;
    private int lines = 60;
    private int threads = Runtime.getRuntime().availableProcessors();
    private int failuresMax = 1;

    Simulate(PrintStream out) {
        this.out = out;
    }

    /**
     * Runs the simulations and exits the JVM with the status described above.
     *
     * @param args the command-line options
     * @throws InterruptedException if the thread is interrupted while it waits for the runs
     */
    public static void main(String[] args) throws InterruptedException {
        System.exit(new Simulate(System.out).run(args));
    }

    int run(String[] args) throws InterruptedException {
        if (List.of(args).contains("--help") || List.of(args).contains("-h")) {
            out.print(USAGE);
            return 0;
        }
        try {
            for (String arg : args) {
                parse(arg);
            }
        } catch (IllegalArgumentException e) {
            out.print("Invalid argument: " + e.getMessage() + "\n" + USAGE);
            return 2;
        }
        if (minutes > 0) {
            if (plan.seed() < 0) {
                plan = plan.seed(System.nanoTime() & 0xFFFFFFFFFFL);
            }
            to = Long.MAX_VALUE;
        }
        if (plan.seed() < 0) {
            plan = plan.seed(1);
            to = 100;
        }
        if (operatorErrors) {
            modes.forEach(mode -> reportReplaced("--mishandled", mode));
            return runOperatorErrors();
        }
        if (plan.seed() == to) {
            plan = lengths.of(plan);
            return runOne();
        }
        return runMany();
    }

    private void parse(String arg) {
        int equals = arg.indexOf('=');
        String name = equals < 0 ? arg : arg.substring(0, equals);
        String value = equals < 0 ? "" : arg.substring(equals + 1);
        switch (name) {
            case "--seeds" -> {
                int dots = value.indexOf("..");
                require(dots > 0, arg, "use FROM..TO");
                plan = plan.seed(Long.parseLong(value.substring(0, dots)));
                to = Long.parseLong(value.substring(dots + 2));
                require(plan.seed() <= to, arg, "use FROM..TO with FROM <= TO");
            }
            case "--minutes" -> minutes = Double.parseDouble(value);
            case "--steps" -> lengths = Lengths.parse(value);
            case "--lines" -> lines = Integer.parseInt(value);
            case "--threads" -> threads = Integer.parseInt(value);
            case "--failures" -> failuresMax = Integer.parseInt(value);
            case "--beyond-budget", "--default-timeouts", "--on-disk", "--bad-links", "--membership", "--pacing" ->
                choose(name);
            case "--mishandled" -> operatorErrors = true;
            case "--trace" -> trace = true;
            case "--hashes" -> hashes = true;
            case "--marks" -> marks = true;
            case "--shrink" ->
                shrinking = Duration.ofSeconds(value.isEmpty() ? SHRINKING_SECONDS : Long.parseLong(value));
            default -> {
                if (!name.startsWith("--") || value.isEmpty()) {
                    throw new IllegalArgumentException(arg);
                }
                plan = plan.with(name.substring(2), value);
                to = name.equals("--seed") ? plan.seed() : to;
            }
        }
        // A plan with 0 peers lets the seed choose.
        require(plan.peers() >= 0 && plan.peers() <= PEERS_MAX, arg, "the cluster size must be from 1 to " + PEERS_MAX);
        require(threads >= 1, arg, "it must be at least 1");
    }

    private static void require(boolean valid, String arg, String rule) {
        if (!valid) {
            throw new IllegalArgumentException(arg + "; " + rule);
        }
    }

    private void choose(String mode) {
        modes.remove(mode);
        for (String earlier : List.copyOf(modes)) {
            if (!WORLDS.containsKey(Set.of(earlier, mode))) {
                modes.remove(earlier);
                reportReplaced(mode, earlier);
            }
        }
        modes.add(mode);
    }

    private void reportReplaced(String mode, String replaced) {
        out.println(mode + " replaces " + replaced + ", because these modes exclude each other.");
    }

    private Worlds worlds() {
        return Objects.requireNonNull(WORLDS.get(Set.copyOf(modes)));
    }

    private int runOperatorErrors() {
        long began = System.nanoTime();
        long runs = 0;
        long failed = 0;
        for (long seed = plan.seed();
                seed <= to && (minutes <= 0 || System.nanoTime() - began < minutes * 60e9);
                seed++, runs++) {
            Mishandled cluster = new Mishandled(seed, trace ? out : null);
            Violation broken = cluster.run();
            if (broken != null && failed++ < failuresMax) {
                out.printf(
                        "seed=%d %s%n%s%nreplay with: %s --mishandled --trace%n%n",
                        seed, cluster, broken.getMessage(), replay(seed));
                if (trace) {
                    broken.printStackTrace(out);
                }
            }
        }
        out.printf(
                "%d runs, starting at seed %d, %.1f s; %d failed%n",
                runs, plan.seed(), (System.nanoTime() - began) / 1e9, failed);
        return failed == 0 ? 0 : 1;
    }

    private int runOne() {
        SimCluster simulation = worlds().make(plan, trace ? out : null, 1024);
        Failure failure = Failure.of(simulation, plan);
        if (failure != null) {
            report(failure, simulation, trace ? 0 : lines);
            if (failure.thrown().getCause() != null) {
                failure.thrown().getCause().printStackTrace(out);
            }
            return 1;
        }
        out.printf(
                "seed %d: %d steps, trace hash %016x%n%s",
                plan.seed(), simulation.steps(), simulation.traceHash(), simulation.trace(0));
        return 0;
    }

    private void report(Failure failure, SimCluster simulation, int count) {
        if (shrinking != null) {
            out.print(Shrinker.shrink(worlds(), failure, shrinking).told(worlds(), this::replayHere));
        } else {
            out.print(simulation.trace(count) + failure.message() + " at event " + failure.events() + "\nreplay with: "
                    + replayHere(failure.exactly()) + "\n");
        }
    }

    private String replayHere(Plan one) {
        return replay(one) + modes.stream().map(mode -> " " + mode).collect(Collectors.joining());
    }

    /**
     * Returns the shell command that replays a seed with default options.
     *
     * @param seed the seed of the run
     * @return a command to run in the root of the zab source tree
     */
    public static String replay(long seed) {
        return replay(Plan.of(seed));
    }

    /**
     * Returns the shell command that replays a run.
     *
     * @param plan the seed and options of the run
     * @return a command to run in the root of the zab source tree
     */
    public static String replay(Plan plan) {
        return "java -cp \"zab-testkit/target/test-classes:zab-testkit/target/classes:zab-core/target/classes:"
                + "$(find ~/.m2 -name 'slf4j-api-2*.jar' | head -1)\" " + Simulate.class.getName() + " " + plan.words();
    }

    private int runMany() throws InterruptedException {
        Coverage coverage = new Coverage();
        HealTimes healTimes = new HealTimes();
        int[] reported = {0};
        @Nullable Duration atMost = minutes > 0 ? Duration.ofMillis((long) (minutes * 60_000)) : null;
        Campaign campaign = new Campaign(worlds(), plan, to, atMost, (one, simulation, failure) -> {
            if (hashes) {
                out.printf("seed %d trace hash %016x%n", one.seed(), simulation.traceHash());
            }
            coverage.add(simulation.coverage());
            healTimes.add(simulation.healTime());
            if (failure != null && reported[0]++ < failuresMax) {
                report(failure, simulation, lines);
                out.println();
            }
        });
        Campaign.Progress all = campaign.lengths(lengths).run(threads);
        out.printf(
                "%d runs, %d steps, %.1f s, %.0f steps/s on each of %d threads; %d failed%n",
                all.runs(), all.steps(), all.seconds(), all.steps() / all.seconds() / threads, threads, all.failures());
        out.println(all.speed());
        out.print((marks ? coverage.marks() : "") + coverage);
        out.print("recovery time after healing, in follower timeouts:\n" + healTimes);
        return all.failures() == 0 ? 0 : 1;
    }
}
