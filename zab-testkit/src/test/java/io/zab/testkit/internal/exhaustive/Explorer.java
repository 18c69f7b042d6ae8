package io.zab.testkit.internal.exhaustive;

import io.zab.testkit.internal.model.Mix;
import io.zab.testkit.internal.model.Violation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Searches all states within a number of choices, or of deviations from the default schedule. The search is
 * breadth-first, so it finds a shortest counterexample. Each state is expanded only once.
 */
final class Explorer {
    private final PathBuilder start;
    private final TransitionSystem world;
    private final Visited visited = new Visited();
    private final Visited all;
    private final ParentLinks parents = new ParentLinks();
    private final long statesMax;
    private List<int[]> frontier = new ArrayList<>();
    private List<Integer> numbers = new ArrayList<>();
    private List<int[]> previous = List.of();
    private List<Integer> previousNumbers = List.of();
    private long transitions;
    private int depth;
    private boolean full;
    private @Nullable Found found;

    /** A violation, and the choices that lead to it from the empty cluster. */
    record Found(Violation violation, List<Integer> choices, int start) {}

    /**
     * @param all the states reached by any explorer, so that each is counted once
     * @param statesMax the number of states after which the search stops
     */
    Explorer(PathBuilder start, Visited all, long statesMax) {
        this.all = all;
        this.start = start;
        this.world = start.world();
        this.statesMax = statesMax;
        int[] first = start.state();
        visited.add(hash(first));
        all.add(hash(first));
        frontier.add(first);
        numbers.add(0);
    }

    /** Visits all states within {@code depthMax} choices. */
    void breadth(int depthMax) {
        while (depth < depthMax && !isOver()) {
            begin();
            for (int i = 0; i < previous.size() && !isStopped(); i++) {
                int[] state = previous.get(i);
                int number = previousNumbers.get(i);
                world.choices(state, choice -> follow(state, number, choice));
            }
            end();
        }
    }

    /** Visits all paths to a quiescent state with at most {@code deviationsMax} non-default choices. */
    void deviations(int deviationsMax) {
        followDefaults();
        while (depth < deviationsMax && !isOver()) {
            begin();
            for (int i = 0; i < previous.size() && !isStopped(); i++) {
                int[] state = previous.get(i);
                int number = previousNumbers.get(i);
                int defaultChoice = world.defaultChoice(state);
                world.choices(state, choice -> {
                    if (choice != defaultChoice) {
                        follow(state, number, choice);
                    }
                });
            }
            followDefaults();
            end();
        }
    }

    private void followDefaults() {
        for (int i = 0; i < frontier.size() && !isStopped(); i++) {
            int defaultChoice = world.defaultChoice(frontier.get(i));
            if (defaultChoice >= 0) {
                follow(frontier.get(i), numbers.get(i), defaultChoice);
            }
        }
    }

    private void begin() {
        previous = frontier;
        previousNumbers = numbers;
        frontier = new ArrayList<>();
        numbers = new ArrayList<>();
    }

    private void end() {
        if (!isStopped()) {
            depth++;
        }
        previous = List.of();
        previousNumbers = List.of();
    }

    private boolean isStopped() {
        return full || found != null;
    }

    private boolean isOver() {
        return isStopped() || frontier.isEmpty();
    }

    private void follow(int[] state, int number, int choice) {
        if (isStopped()) {
            return;
        }
        transitions++;
        int[] next;
        try {
            next = world.after(state, choice);
        } catch (Violation violation) {
            List<Integer> way = new ArrayList<>(start.choices());
            way.addAll(parents.to(number));
            way.add(choice);
            found = new Found(violation, way, start.choices().size());
            return;
        }
        long hash = hash(next);
        if (visited.add(hash)) {
            all.add(hash);
            frontier.add(next);
            numbers.add(parents.add(number, choice));
            full = visited.size() >= statesMax;
        }
    }

    private static long hash(int[] state) {
        long hash = 23;
        for (int part : state) {
            hash = Mix.in(hash, part);
        }
        return hash;
    }

    /** Returns the number of choices taken, including those that led to a known state. */
    long transitions() {
        return transitions;
    }

    /** Returns the number of choices or deviations that was explored completely. */
    int depth() {
        return depth;
    }

    @Nullable
    Found found() {
        return found;
    }
}
