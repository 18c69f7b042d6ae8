package io.zab.testkit.internal.run;

import java.util.SplittableRandom;

/**
 * A range from which each seed picks its number of steps log-uniformly. Most bugs appear early or depend on the mix of
 * faults, and short runs cover more mixes in the same time. Long runs still occur.
 *
 * @param from the minimum number of steps
 * @param to the maximum number of steps
 */
public record Lengths(int from, int to) {
    /** Parses a range such as {@code 300..8000}, or a single number. */
    public static Lengths parse(String words) {
        int dots = words.indexOf("..");
        int from = Integer.parseInt(dots < 0 ? words : words.substring(0, dots));
        int to = dots < 0 ? from : Integer.parseInt(words.substring(dots + 2));
        if (from < 0 || to < from) {
            throw new IllegalArgumentException("steps must be N or FROM..TO with 0 <= FROM <= TO, but was " + words);
        }
        return new Lengths(from, to);
    }

    /** Returns the plan with the number of steps that its seed picks. */
    public Plan of(Plan plan) {
        double share = new SplittableRandom(plan.seed()).nextDouble();
        long steps = Math.round(Math.exp(Math.log(from + 1.0) * (1 - share) + Math.log(to + 1.0) * share) - 1);
        return plan.length((int) steps, plan.until());
    }
}
