package io.zab.testkit.internal.run;

import io.zab.testkit.internal.model.Violation;
import io.zab.testkit.internal.sim.Decision;
import io.zab.testkit.internal.sim.Reduction;
import io.zab.testkit.internal.sim.SimCluster;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A run that violated an invariant.
 *
 * @param plan the plan of the run
 * @param rule the violated rule, plus the origin of any underlying exception; failures with equal rules count as the
 *     same failure
 * @param thrown the violation or exception
 * @param events the number of events up to the failure
 * @param peers the cluster size
 * @param decisions the faults injected before the failure
 * @param lines the length of the full trace
 */
public record Failure(
        Plan plan, String rule, Throwable thrown, long events, int peers, List<Decision> decisions, long lines) {
    /** The default number of recent events kept for reports. */
    static final int KEPT = 1024;

    /** Runs a plan. Returns null if it passes. */
    public static @Nullable Failure of(Worlds worlds, Plan plan) {
        return of(worlds.make(plan, null, KEPT), plan);
    }

    /** Runs a plan in a simulation created for it. Returns null if it passes. */
    public static @Nullable Failure of(SimCluster world, Plan plan) {
        try {
            world.run(plan.until());
            return null;
        } catch (AssertionError | RuntimeException | StackOverflowError e) {
            // A Violation, or an assertion in application code.
            return new Failure(plan, rule(e), e, world.steps(), world.peers(), world.decisions(), world.lines());
        }
    }

    private static String rule(Throwable thrown) {
        String rule = thrown instanceof Violation violation ? violation.rule() : "thrown";
        Throwable deepest = thrown;
        while (deepest.getCause() != null) {
            deepest = deepest.getCause();
        }
        return deepest instanceof Violation ? rule : rule + " " + place(deepest);
    }

    /**
     * Returns the throwing method. All of the library's internal checks throw from {@code Invariant}, so use its
     * caller.
     */
    private static String place(Throwable thrown) {
        for (StackTraceElement frame : thrown.getStackTrace()) {
            if (!frame.getClassName().startsWith("java.")
                    && !frame.getClassName().endsWith(".Invariant")) {
                return thrown.getClass().getSimpleName() + " at " + frame.getClassName() + "." + frame.getMethodName();
            }
        }
        return thrown.getClass().getSimpleName();
    }

    /**
     * Returns a minimal plan that reproduces the failure. It stops one event later, so that end-of-run checks still
     * run.
     */
    public Plan exactly() {
        boolean usual = events < plan.steps() && events <= Plan.STEPS;
        Plan exact = plan.length(usual ? Plan.STEPS : plan.steps(), events + 1);
        Reduction left = plan.reduction();
        return left.only() == null
                ? exact
                : exact.reduced(
                        left.only(decisions.stream().map(Decision::id).collect(Collectors.toCollection(TreeSet::new))));
    }

    /** Returns the violation message. */
    public String message() {
        return thrown instanceof Violation ? String.valueOf(thrown.getMessage()) : thrown.toString();
    }

    /**
     * Replays the run and returns its options and at most {@code lines} trace lines: the last ones and the most
     * important earlier ones.
     */
    public String story(Worlds worlds, int lines) {
        SimCluster world = worlds.make(exactly(), null, 1 << 18);
        of(world, exactly());
        return world.condensedTrace(lines);
    }
}
