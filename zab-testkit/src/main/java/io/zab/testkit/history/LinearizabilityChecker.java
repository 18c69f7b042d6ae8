package io.zab.testkit.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks whether a history is linearizable.
 *
 * <p>A history is linearizable if some sequential order of its operations explains every response, with each operation
 * taking effect between its call and its return. An operation with an unknown outcome may take effect at any time after
 * its call, or never. Operations with no effect are ignored. Keys are checked independently, because a history is
 * linearizable exactly when the history of each key is.
 *
 * <p>The cost grows with the number of operations, and much faster with the number that overlap on one key. If
 * responses include versions, 100 concurrent clients per key take less than a second. Without versions, a dozen busy
 * clients can be too many. A key that exhausts the step budget is {@link Verdict#UNDECIDED}, which is not a pass.
 *
 * <p>This class is immutable. A check is a pure function of the history and runs on the calling thread.
 *
 * <p>Ten thousand operations on twenty keys take less than a second. If a key is undecided, use more keys or fewer
 * clients, or prune the search with {@code SequentialModel.tooLate}. If a value is unknown, such as a version that no
 * client saw, represent that in the model's state, as {@code KeyValueModel.State} does. The checker is tested against a
 * brute-force search on small histories.
 *
 * @param <S> the model's state type
 * @param <I> the request type
 * @param <O> the response type
 */
public final class LinearizabilityChecker<S, I, O> {
    private static final long BUDGET_DEFAULT = 2_000_000;

    private final SequentialModel<S, I, O> model;
    private final long budget;

    /**
     * Creates a checker with a budget of two million steps per key. In the worst case that takes a few seconds and a
     * few hundred MB.
     *
     * @param model the specification of the store
     */
    public LinearizabilityChecker(SequentialModel<S, I, O> model) {
        this(model, BUDGET_DEFAULT);
    }

    /**
     * Creates a checker with the given budget.
     *
     * @param model the specification of the store
     * @param stepsPerKey the budget per key; a step is one model call or 16 state comparisons
     * @throws IllegalArgumentException if {@code stepsPerKey} is less than 1
     */
    public LinearizabilityChecker(SequentialModel<S, I, O> model, long stepsPerKey) {
        if (stepsPerKey < 1) {
            throw new IllegalArgumentException("stepsPerKey is " + stepsPerKey + "; it must be at least 1");
        }
        this.model = model;
        this.budget = stepsPerKey;
    }

    /**
     * Checks every key of a history.
     *
     * @param history the operations, in any order
     * @return the verdict for each key
     */
    public HistoryReport check(Collection<Operation<I, O>> history) {
        Map<String, List<Operation<I, O>>> byKey = new TreeMap<>();
        for (Operation<I, O> operation : history) {
            byKey.computeIfAbsent(operation.key(), _ -> new ArrayList<>()).add(operation);
        }
        return new HistoryReport(byKey.entrySet().stream()
                .map(entry -> check(entry.getKey(), new KeyHistory<>(entry.getValue())))
                .toList());
    }

    private KeyReport check(String key, KeyHistory<I, O> history) {
        Search<S, I, O> search = new Search<>(model, history, history.levels(), budget);
        Search.End end = search.run(model.initial());
        return switch (end) {
            case FOUND -> report(key, history, search, Verdict.LINEARIZABLE, "");
            case EXCLUDED ->
                report(key, history, search, Verdict.NOT_LINEARIZABLE, Explanation.of(model, history, budget));
            case GIVEN_UP -> report(key, history, search, Verdict.UNDECIDED, gaveUp(history, search));
        };
    }

    private String gaveUp(KeyHistory<I, O> history, Search<S, I, O> search) {
        return "  gave up after " + budget + " steps, at response " + search.deepest() + " of " + history.levels()
                + ". Increase the budget or use more keys";
    }

    private static KeyReport report(
            String key, KeyHistory<?, ?> history, Search<?, ?, ?> search, Verdict verdict, String explanation) {
        return new KeyReport(key, verdict, history.operations(), history.unknown.size(), search.steps(), explanation);
    }
}
