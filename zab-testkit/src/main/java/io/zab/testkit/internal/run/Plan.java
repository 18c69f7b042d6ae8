package io.zab.testkit.internal.run;

import io.zab.testkit.internal.sim.Reduction;
import io.zab.testkit.sim.Fault;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The seed and options that identify one run. {@link #words} formats them as a command line.
 *
 * @param peers the cluster size, or 0 to let the seed choose
 * @param steps the number of events with faults enabled
 * @param until the event at which the run stops, or {@link Long#MAX_VALUE} for no limit
 * @param reduction the parts of the run to omit
 */
public record Plan(long seed, int peers, int steps, long until, Reduction reduction) {
    /** The default number of events with faults enabled. */
    public static final int STEPS = 4000;

    /** Returns the default plan for a seed. */
    public static Plan of(long seed) {
        return new Plan(seed, 0, STEPS, Long.MAX_VALUE, Reduction.NONE);
    }

    /** Returns a copy with another seed. */
    public Plan seed(long other) {
        return new Plan(other, peers, steps, until, reduction);
    }

    /** Returns a copy with this cluster size. */
    public Plan peers(int number) {
        return new Plan(seed, number, steps, until, reduction);
    }

    /**
     * Returns a copy that runs {@code underFaults} events with faults enabled and at most {@code last} events in total.
     */
    public Plan length(int underFaults, long last) {
        return new Plan(seed, peers, underFaults, last, reduction);
    }

    /** Returns a copy with this reduction. */
    public Plan reduced(Reduction what) {
        return new Plan(seed, peers, steps, until, what);
    }

    /** Parses the output of {@link #words}. The leading dashes are optional. */
    public static Plan parse(String words) {
        Plan plan = of(0);
        for (String word : words.strip().split("\\s+")) {
            String bare = word.startsWith("--") ? word.substring(2) : word;
            int equals = bare.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException(word + " in \"" + words + "\" is not of the form name=value");
            }
            plan = plan.with(bare.substring(0, equals), bare.substring(equals + 1));
        }
        return plan;
    }

    /**
     * Returns a copy with one option set.
     *
     * @throws IllegalArgumentException if the option is unknown or its value is invalid
     */
    public Plan with(String name, String value) {
        try {
            return withWord(name, value);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    name + " must be a whole number, and not too large, but was \"" + value + "\"", e);
        }
    }

    private Plan withWord(String name, String value) {
        return switch (name) {
            case "seed" -> seed(Long.parseLong(value));
            case "peers" -> peers(Integer.parseInt(value));
            case "steps" -> length(Integer.parseInt(value), until);
            case "until" -> length(steps, Long.parseLong(value));
            case "faults" -> reduced(reduction.only(ids(value)));
            case "without" -> reduced(reduction.without(kinds(value)));
            case "requests" -> reduced(reduction.load(Integer.parseInt(value), reduction.readsMax()));
            case "reads" -> reduced(reduction.load(reduction.requestsMax(), Integer.parseInt(value)));
            case "timing" -> reduced(reduction.timing(Long.parseLong(value)));
            default -> throw new IllegalArgumentException("unknown option " + name);
        };
    }

    private static Set<String> ids(String value) {
        Set<String> ids = new TreeSet<>(Arrays.asList(value.split(",")));
        ids.remove("");
        ids.remove("none");
        return ids;
    }

    private static Set<Fault> kinds(String value) {
        Set<Fault> kinds = EnumSet.noneOf(Fault.class);
        for (String kind : value.split(",")) {
            try {
                kinds.add(Fault.valueOf(kind));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "unknown fault " + kind + "; the faults are " + EnumSet.allOf(Fault.class), e);
            }
        }
        return kinds;
    }

    /** Formats the plan as options, such as {@code --seed=17 --peers=3 --faults=t3,p2.1.4}. */
    public String words() {
        List<String> words = new ArrayList<>();
        words.add("--seed=" + seed);
        if (peers != 0) {
            words.add("--peers=" + peers);
        }
        if (steps != STEPS) {
            words.add("--steps=" + steps);
        }
        if (reduction.requestsMax() != Integer.MAX_VALUE) {
            words.add("--requests=" + reduction.requestsMax());
        }
        if (reduction.readsMax() != Integer.MAX_VALUE) {
            words.add("--reads=" + reduction.readsMax());
        }
        if (!reduction.without().isEmpty()) {
            words.add(
                    "--without=" + reduction.without().stream().map(Fault::name).collect(Collectors.joining(",")));
        }
        Set<String> only = reduction.only();
        if (only != null) {
            words.add("--faults=" + (only.isEmpty() ? "none" : String.join(",", only)));
        }
        if (reduction.timing() != 0) {
            words.add("--timing=" + reduction.timing());
        }
        if (until != Long.MAX_VALUE) {
            words.add("--until=" + until);
        }
        return String.join(" ", words);
    }

    @Override
    public String toString() {
        return words();
    }
}
