package io.zab.testkit.internal.exhaustive;

import io.zab.testkit.internal.model.Violation;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of exploring a three-peer cluster from one start state. Two searches run: every ordering up to a depth,
 * and every path to a quiescent state with a bounded number of deviations from the default schedule.
 *
 * @param start the name of the start state
 * @param depth all states within this many choices were visited
 * @param deviations all paths with up to this many non-default choices were visited
 * @param states the number of distinct cluster states, including the model's state
 * @param transitions the number of choices taken
 * @param members the number of distinct states of single peers
 * @param ghosts the number of distinct states of the model
 * @param violation the violation found, or null
 * @param length the number of choices from the start state to the violation
 * @param story a trace of those choices; empty if there is no violation
 */
public record Exploration(
        String start,
        int depth,
        int deviations,
        int states,
        long transitions,
        int members,
        int ghosts,
        @Nullable Violation violation,
        int length,
        String story) {

    /**
     * The limits of an exploration.
     *
     * @param depth the maximum number of choices in the breadth-first search
     * @param deviations the maximum number of non-default choices on a path to a quiescent state
     * @param statesMax each of the two searches stops after this many states
     */
    public record Bounds(int depth, int deviations, long statesMax) {}

    /** Returns the names of all start states. */
    public static List<String> starts() {
        return Arrays.stream(StartState.values()).map(StartState::name).toList();
    }

    /** Describes a start state and the faults and requests allowed from it. */
    public static String about(String start) {
        return StartState.valueOf(start).description();
    }

    /** Returns the default bounds of a start state, which CI uses. */
    public static Bounds bounds(String start) {
        return StartState.valueOf(start).bounds();
    }

    /**
     * Explores from one start state, stopping at the first violation.
     *
     * @throws IllegalArgumentException if there is no such start state
     */
    public static Exploration of(String start, Bounds bounds) {
        TransitionSystem world = new TransitionSystem(StartState.valueOf(start).cluster());
        PathBuilder path;
        try {
            path = StartState.valueOf(start).lead(world);
        } catch (PathBuilder.ViolationAtStart early) {
            Explorer.Found found = new Explorer.Found(early.violation(), early.choices(), 0);
            return result(start, world, 0, 0, new Visited(), early.choices().size(), found);
        }
        Visited all = new Visited();
        Explorer breadth = new Explorer(path, all, bounds.statesMax());
        breadth.breadth(bounds.depth());
        Explorer.Found found = breadth.found();
        if (found != null) {
            return result(start, world, breadth.depth(), 0, all, breadth.transitions(), found);
        }
        Explorer ends = new Explorer(path, all, bounds.statesMax());
        ends.deviations(bounds.deviations());
        return result(
                start,
                world,
                breadth.depth(),
                ends.depth(),
                all,
                breadth.transitions() + ends.transitions(),
                ends.found());
    }

    private static Exploration result(
            String start,
            TransitionSystem world,
            int depth,
            int deviations,
            Visited all,
            long transitions,
            Explorer.@Nullable Found found) {
        return new Exploration(
                start,
                depth,
                deviations,
                all.size(),
                transitions,
                world.members().count(),
                world.checker().count(),
                found == null ? null : found.violation(),
                found == null ? 0 : found.choices().size() - found.start(),
                found == null ? "" : TraceFormatter.of(world.cluster(), found.choices(), found.start()));
    }

    /** Returns a one-line summary. */
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%-12s depth %2d, %d deviations: %,9d states, %,9d transitions; %,d peer states, %,d model states",
                start,
                depth,
                deviations,
                states,
                transitions,
                members,
                ghosts);
    }
}
