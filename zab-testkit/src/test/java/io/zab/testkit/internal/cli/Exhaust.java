package io.zab.testkit.internal.cli;

import io.zab.testkit.internal.exhaustive.Exploration;
import io.zab.testkit.internal.exhaustive.LinkGraphs;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Command-line model checker: explores every execution of a three-peer cluster up to a bounded number of choices.
 *
 * <p>Without options, it explores every start state to its default bounds and then checks leader election on every
 * connectivity graph. {@code --help} prints the list of options.
 *
 * <p>The exit status is 0 if all invariants held, 1 if one was violated, and 2 for an invalid command line.
 */
public final class Exhaust {
    private static final String USAGE = """
            Usage: Exhaust [options]
              --start=NAME     Explore only this start state; repeatable. Default: all, then the graphs.
              --starts         List the start states.
              --depth=N        Explore every ordering of up to N choices.
              --deviations=N   Explore every path to a quiescent state with up to N non-default choices.
              --states=N       Stop after N states for each start state and bound.
              --first          Stop at the first violation.
              --graphs         Only check leader election on every connectivity graph.
              -h, --help       Show this help.
            """;

    private static final int NEARBY_DEPTH = 5;
    private static final int NEARBY_DEVIATIONS = 1;

    private final List<String> starts = new ArrayList<>();
    private int depth = -1;
    private int deviations = -1;
    private long states = Long.MAX_VALUE;
    private long sum;
    private boolean first;
    private boolean graphsOnly;
    private boolean list;

    Exhaust() {}

    /**
     * Runs the search and exits the JVM with the status described above.
     *
     * @param args the command-line options
     */
    public static void main(String[] args) {
        System.exit(new Exhaust().run(args, System.out));
    }

    int run(String[] args, PrintStream out) {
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
        List<String> chosen = starts.isEmpty() ? Exploration.starts() : starts;
        if (list) {
            chosen.forEach(start -> out.println(start + ": " + Exploration.about(start)));
            return 0;
        }
        int broken = 0;
        if (first && !graphsOnly) {
            // Most violations are shallow, so search all start states with small bounds first.
            broken = explore(chosen, new Exploration.Bounds(NEARBY_DEPTH, NEARBY_DEVIATIONS, states), out);
        }
        if (broken == 0 && !graphsOnly) {
            broken = explore(chosen, null, out);
        }
        if (starts.isEmpty() && !(first && broken > 0)) {
            broken += graphs(out);
        }
        return broken == 0 ? 0 : 1;
    }

    private void parse(String arg) {
        int equals = arg.indexOf('=');
        String name = equals < 0 ? arg : arg.substring(0, equals);
        String value = equals < 0 ? "" : arg.substring(equals + 1);
        switch (name) {
            case "--start" -> {
                if (!Exploration.starts().contains(value)) {
                    throw new IllegalArgumentException(
                            arg + "; the start states are " + String.join(", ", Exploration.starts()));
                }
                starts.add(value);
            }
            case "--depth" -> depth = Integer.parseInt(value);
            case "--deviations" -> deviations = Integer.parseInt(value);
            case "--states" -> states = Long.parseLong(value);
            case "--first" -> first = true;
            case "--graphs" -> graphsOnly = true;
            case "--starts" -> list = true;
            default -> throw new IllegalArgumentException(arg);
        }
    }

    private Exploration.Bounds bounds(String start) {
        Exploration.Bounds usual = Exploration.bounds(start);
        return new Exploration.Bounds(
                depth < 0 ? usual.depth() : depth, deviations < 0 ? usual.deviations() : deviations, states);
    }

    private int explore(List<String> chosen, Exploration.@Nullable Bounds nearby, PrintStream out) {
        long began = System.nanoTime();
        long transitions = 0;
        long before = sum;
        int broken = 0;
        for (String start : chosen) {
            long from = System.nanoTime();
            Exploration found = Exploration.of(start, nearby == null ? bounds(start) : nearby);
            double seconds = (System.nanoTime() - from) / 1e9;
            sum += found.states();
            transitions += found.transitions();
            out.printf(Locale.ROOT, "%s; %.1f s, %,.0f states/s%n", found, seconds, found.states() / seconds);
            if (found.violation() != null) {
                broken++;
                out.printf(
                        Locale.ROOT,
                        "%s%n%s%nviolated after %d choices from %s (%s), at state %d%n",
                        found.story(),
                        found.violation().getMessage(),
                        found.length(),
                        start,
                        Exploration.about(start),
                        sum);
                if (first) {
                    break;
                }
            }
        }
        double seconds = (System.nanoTime() - began) / 1e9;
        out.printf(
                Locale.ROOT,
                "%,d distinct states, %,d transitions, %.1f s, %,.0f states/s; %d violations%n",
                sum - before,
                transitions,
                seconds,
                (sum - before) / seconds,
                broken);
        return broken;
    }

    private static int graphs(PrintStream out) {
        long began = System.nanoTime();
        int broken = 0;
        for (int size = 2; size <= 5; size++) {
            broken += report(size + " peers, two-way links", LinkGraphs.twoWay(size), out);
            broken += size == 5 ? 0 : report(size + " peers, one-way and two-way links", LinkGraphs.oneWay(size), out);
        }
        out.printf(
                Locale.ROOT, "connectivity graphs: %.1f s, %d violations%n", (System.nanoTime() - began) / 1e9, broken);
        return broken;
    }

    private static int report(String which, LinkGraphs all, PrintStream out) {
        out.printf(
                Locale.ROOT,
                "%s: %,d graphs, %,d with a peer that reaches a quorum%n",
                which,
                all.graphs(),
                all.able());
        all.objections().stream().limit(5).forEach(out::println);
        return all.objections().size();
    }
}
