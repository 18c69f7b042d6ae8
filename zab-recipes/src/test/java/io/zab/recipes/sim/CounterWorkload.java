package io.zab.recipes.sim;

import io.zab.NotAppliedException;
import io.zab.recipes.counter.Counter;
import io.zab.testkit.history.Completion;
import io.zab.testkit.history.HistoryReport;
import io.zab.testkit.history.LinearizabilityChecker;
import io.zab.testkit.history.Operation;
import io.zab.testkit.history.SequentialModel;
import io.zab.testkit.history.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Records reads, additions and compare-and-sets of counters, and checks that the history is linearizable. */
final class CounterWorkload implements RecipeWorkload {
    /** Keeps the search for a linearization short. */
    private static final int OPERATIONS_PER_COUNTER = 24;

    /**
     * Adds {@code delta}, which is 0 for a read. With an expected value, it adds only if the counter has that value.
     */
    private record Input(long delta, Long expected) {
        long applyTo(long value) {
            return expected == null || expected == value ? value + delta : value;
        }
    }

    private static final SequentialModel<Long, Input, Object> MODEL = new SequentialModel<>() {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public Long step(Long value, Input input, Object output) {
            Object correct = input.expected() == null
                    ? input.applyTo(value)
                    : input.expected().equals(value);
            return correct.equals(output) ? input.applyTo(value) : null;
        }

        @Override
        public Long stepUnseen(Long value, Input input) {
            return input.applyTo(value) == value ? null : input.applyTo(value);
        }
    };

    private final RecipeRun run;
    private final List<Operation<Input, Object>> history = new ArrayList<>();
    private final Map<String, Long> lastSeen = new HashMap<>();

    CounterWorkload(RecipeRun run) {
        this.run = run;
    }

    @Override
    public void act(SimNode node) {
        int index = history.size();
        String name = "counter" + index / OPERATIONS_PER_COUNTER;
        Counter counter = node.zab().counter(name);
        long delta = run.oneIn(3) ? 0 : run.random.nextLong(-1000, 1000);
        Long expected = delta != 0 && run.oneIn(3) ? lastSeen.getOrDefault(name, 0L) : null;
        Input input = new Input(delta, expected);
        long called = run.now();
        history.add(new Operation<>(node.id(), name, input, new Completion.Unknown<>(), called, Long.MAX_VALUE));
        Consumer<Completion<Object>> end =
                how -> history.set(index, new Operation<>(node.id(), name, input, how, called, run.now()));
        CompletableFuture<?> future = delta == 0
                ? counter.get()
                : expected == null ? counter.addAndGet(delta) : counter.compareAndSet(expected, expected + delta);
        run.expect(
                node,
                future,
                output -> {
                    end.accept(new Completion.Ok<>(output));
                    if (output instanceof Long value) {
                        lastSeen.put(name, value);
                    }
                },
                failure -> {
                    if (failure instanceof NotAppliedException) {
                        end.accept(new Completion.NoEffect<>());
                    }
                });
    }

    @Override
    public String settle() {
        return null;
    }

    @Override
    public void checkHistory() {
        HistoryReport report = new LinearizabilityChecker<>(MODEL).check(history);
        run.check(report.verdict() != Verdict.NOT_LINEARIZABLE, "Linearizable", "%s", report);
        if (report.verdict() == Verdict.LINEARIZABLE && !lastSeen.isEmpty()) {
            run.count(Activity.COUNTER_HISTORIES);
        }
    }
}
