package io.zab.testkit.internal.exhaustive;

import io.zab.testkit.internal.model.Violation;
import java.util.ArrayList;
import java.util.List;

/** Builds the sequence of choices that leads to a start state. */
final class PathBuilder {
    private static final int AT_MOST = 5_000;

    private final TransitionSystem world;
    private final List<Integer> choices = new ArrayList<>();
    private int[] state;

    PathBuilder(TransitionSystem world) {
        this.world = world;
        this.state = world.initial();
    }

    TransitionSystem world() {
        return world;
    }

    int[] state() {
        return state.clone();
    }

    List<Integer> choices() {
        return choices;
    }

    /** Takes one choice. */
    PathBuilder take(Choice.Kind kind, int a, int b, int n) {
        return take(Choice.of(kind, a, b, n));
    }

    PathBuilder take(int choice) {
        try {
            state = world.after(state, choice);
        } catch (Violation violation) {
            throw new ViolationAtStart(violation, this, choice);
        }
        choices.add(choice);
        return this;
    }

    /** Thrown if an invariant fails on the way to the start state. */
    static final class ViolationAtStart extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final transient Violation violation;
        private final transient List<Integer> choices;

        ViolationAtStart(Violation violation, PathBuilder path, int last) {
            super(violation);
            this.violation = violation;
            this.choices = new ArrayList<>(path.choices);
            this.choices.add(last);
        }

        Violation violation() {
            return violation;
        }

        List<Integer> choices() {
            return choices;
        }
    }

    /** Sets how many faults or requests of this kind are allowed from here. */
    PathBuilder allow(Budget what, int count) {
        int at = world.at().budget();
        state[at] = what.with(state[at], count);
        return this;
    }

    /** Starts and connects all processes. */
    PathBuilder allUp() {
        for (int id = 1; id <= world.size(); id++) {
            take(Choice.Kind.START, id, 0, 0);
        }
        for (int a = 1; a <= world.size(); a++) {
            for (int b = a + 1; b <= world.size(); b++) {
                take(Choice.Kind.LINK, a, b, 0);
            }
        }
        return this;
    }

    /** Delivers all messages in flight from a to b. */
    PathBuilder deliverAll(int a, int b) {
        while (state[world.at().queue(a, b)] != 0) {
            take(Choice.Kind.DELIVER, a, b, 0);
        }
        return this;
    }

    /** Follows the default schedule until the cluster is quiescent. */
    PathBuilder settle() {
        return settleWithout(0);
    }

    /** Like {@link #settle}, but {@code peer} takes no steps, and messages to it stay queued. */
    PathBuilder settleWithout(int peer) {
        for (int i = 0; i < AT_MOST; i++) {
            int next = world.defaultChoice(state, peer);
            if (next < 0) {
                return this;
            }
            take(next);
        }
        throw new IllegalStateException("the cluster does not become quiescent");
    }

    /** Returns the established leader, or 0. */
    int leader() {
        for (int id = 1; id <= world.size(); id++) {
            if (world.facts(state, id).established()) {
                return id;
            }
        }
        return 0;
    }
}
