package io.zab.testkit.history;

/**
 * The result of checking the operations of one key.
 *
 * @param key the key
 * @param verdict the result
 * @param operations the number of operations checked, which excludes those that had no effect
 * @param unknown how many of those have an unknown outcome
 * @param steps the budget used: one step per model call and one per 16 state comparisons
 * @param explanation a multi-line counterexample or the reason for an undecided verdict; otherwise empty
 */
public record KeyReport(String key, Verdict verdict, int operations, int unknown, long steps, String explanation) {
    @Override
    public String toString() {
        return "key \"" + key + "\": " + verdict + ", " + operations + " operations, " + unknown + " unknown, " + steps
                + " steps" + (explanation.isEmpty() ? "" : System.lineSeparator() + explanation);
    }
}
