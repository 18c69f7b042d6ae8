package io.zab.testkit.history;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Searches for an order of one key's operations that explains every response.
 *
 * <p>The algorithm is Wing and Gong's backtracking search with Lowe's two optimizations. First, operations are
 * linearized just in time: the search moves from one return (a <em>level</em>) to the next, and only chooses which open
 * operations precede the returning one, and in what order. Second, each configuration is visited only once, because the
 * rest of the search depends on nothing else.
 *
 * <p>The search is depth-first and tries the shortest orders first, so a linearizable history rarely needs
 * backtracking. {@link #settle} prunes most of the remaining branches.
 */
final class Search<S, I, O> {
    enum End {
        /** A valid order exists. */
        FOUND,
        /** No valid order exists. */
        EXCLUDED,
        /** The budget is exhausted. */
        GIVEN_UP
    }

    /**
     * Comparisons that cost as much as one model call. They must count against the budget, or a history with many
     * unknown operations could take unbounded time.
     */
    private static final int COMPARED_IN_A_STEP = 16;

    private final SequentialModel<S, I, O> model;
    private final KeyHistory<I, O> history;
    private final int levels;
    private final int lookAhead;
    private final long budget;
    private final List<VisitedConfigurations<S>> seen = new ArrayList<>();
    private final Deque<Frame> stack = new ArrayDeque<>();
    private int deepest;
    private long steps;

    /**
     * @param levels the number of returns to explain; operations that return later are optional
     * @param budget the maximum number of steps
     */
    Search(SequentialModel<S, I, O> model, KeyHistory<I, O> history, int levels, long budget) {
        this(model, history, levels, levels, budget);
    }

    /**
     * @param lookAhead the number of levels whose operations are pruned early with {@link SequentialModel#tooLate}; a
     *     lower value explores more configurations
     */
    Search(SequentialModel<S, I, O> model, KeyHistory<I, O> history, int levels, int lookAhead, long budget) {
        this.model = model;
        this.history = history;
        this.levels = levels;
        this.lookAhead = lookAhead;
        this.budget = budget;
    }

    End run(S initial) {
        if (enter(0, Configuration.of(initial, BigInteger.ZERO, BigInteger.ZERO))) {
            return End.FOUND;
        }
        while (!stack.isEmpty()) {
            Frame frame = stack.peek();
            Configuration<S> next = frame.next();
            if (steps > budget) {
                return End.GIVEN_UP;
            }
            if (next == null) {
                stack.pop();
            } else if (enter(frame.level + 1, next)) {
                return End.FOUND;
            }
        }
        return End.EXCLUDED;
    }

    private boolean isNew(VisitedConfigurations<S> among, Configuration<S> configuration) {
        boolean isNew = among.add(configuration);
        steps += among.compared() / COMPARED_IN_A_STEP;
        return isNew;
    }

    /** Returns the deepest level reached. */
    int deepest() {
        return deepest;
    }

    long steps() {
        return steps;
    }

    /**
     * Returns the configurations possible just before this level's return. Valid up to {@link #deepest}, unless the
     * search gave up.
     */
    VisitedConfigurations<S> before(int level) {
        return seen.get(level);
    }

    /** Advances a configuration past the returns of all operations already linearized. Returns true if none remain. */
    private boolean enter(int first, Configuration<S> configuration) {
        Configuration<S> now = configuration;
        for (int level = first; level < levels; level++) {
            if (level == seen.size()) {
                seen.add(new VisitedConfigurations<>());
            }
            deepest = Math.max(deepest, level);
            Configuration<S> settled = settle(level, now);
            if (settled == null || !isNew(seen.get(level), settled)) {
                return false;
            }
            int slot = history.slot[level];
            if (!settled.done().testBit(slot)) {
                stack.push(new Frame(level, settled));
                return false;
            }
            now = Configuration.of(settled.state(), settled.done().clearBit(slot), settled.used());
        }
        return true;
    }

    /**
     * Linearizes every open read-only operation that matches the current state; doing so now never excludes a valid
     * order. Returns null if a required response has become impossible.
     */
    private @Nullable Configuration<S> settle(int level, Configuration<S> configuration) {
        S state = configuration.state();
        BigInteger done = configuration.done();
        for (int i : history.open.get(level)) {
            if (done.testBit(history.slot[i])) {
                continue;
            }
            I input = history.answered.get(i).input();
            O output = output(history.answered.get(i));
            if (i < lookAhead && model.tooLate(state, input, output)) {
                return null;
            }
            if (model.changesNothing(input, output)) {
                steps++;
                if (state.equals(model.step(state, input, output))) {
                    done = done.setBit(history.slot[i]);
                }
            }
        }
        return done.equals(configuration.done()) ? configuration : Configuration.of(state, done, configuration.used());
    }

    /** Enumerates the sequences of open operations that end with the operation of one level. */
    private final class Frame {
        private final int level;
        private final VisitedConfigurations<S> tried = new VisitedConfigurations<>();
        private final Deque<Configuration<S>> found = new ArrayDeque<>(2);
        private Deque<Configuration<S>> waiting = new ArrayDeque<>(2);
        // Configurations that use one more unknown operation. They are tried after all that use fewer.
        private Deque<Configuration<S>> costlier = new ArrayDeque<>(2);

        Frame(int level, Configuration<S> from) {
            this.level = level;
            waiting.add(from);
            tried.add(from);
        }

        @Nullable
        Configuration<S> next() {
            while (found.isEmpty() && steps <= budget) {
                if (waiting.isEmpty()) {
                    Deque<Configuration<S>> empty = waiting;
                    waiting = costlier;
                    costlier = empty;
                }
                Configuration<S> from = waiting.poll();
                if (from == null) {
                    return null;
                }
                extend(from);
            }
            return found.poll();
        }

        private void extend(Configuration<S> from) {
            for (int i : history.open.get(level)) {
                if (from.done().testBit(history.slot[i])) {
                    continue;
                }
                Operation<I, O> operation = history.answered.get(i);
                S state = model.step(from.state(), operation.input(), output(operation));
                steps++;
                if (state == null) {
                    continue;
                }
                if (i == level) {
                    found.add(Configuration.of(state, from.done(), from.used()));
                } else {
                    scheduleNext(waiting, Configuration.of(state, from.done().setBit(history.slot[i]), from.used()));
                }
            }
            for (int i = 0; i < history.unknownOpen[level]; i++) {
                int alike = history.alike[i];
                if (from.used().testBit(i) || (alike >= 0 && !from.used().testBit(alike))) {
                    continue;
                }
                S state = model.stepUnseen(from.state(), history.unknown.get(i).input());
                steps++;
                if (state != null && !state.equals(from.state())) {
                    scheduleNext(
                            costlier,
                            Configuration.of(state, from.done(), from.used().setBit(i)));
                }
            }
        }

        private void scheduleNext(Deque<Configuration<S>> where, Configuration<S> configuration) {
            Configuration<S> settled = settle(level, configuration);
            if (settled == null || !isNew(tried, settled)) {
                return;
            }
            int slot = history.slot[level];
            if (settled.done().testBit(slot)) {
                found.add(Configuration.of(settled.state(), settled.done().clearBit(slot), settled.used()));
            } else {
                where.add(settled);
            }
        }
    }

    private static <O> O output(Operation<?, O> operation) {
        if (operation.completion() instanceof Completion.Ok<O> ok) {
            return ok.output();
        }
        throw new IllegalStateException("Not answered: " + operation);
    }
}
