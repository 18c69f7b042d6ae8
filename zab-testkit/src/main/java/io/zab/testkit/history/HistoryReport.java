package io.zab.testkit.history;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The result of checking a history.
 *
 * @param keys one report per key, sorted by key
 */
public record HistoryReport(List<KeyReport> keys) {
    public HistoryReport {
        keys = List.copyOf(keys);
    }

    /**
     * Returns the verdict for the whole history.
     *
     * @return {@link Verdict#NOT_LINEARIZABLE} if any key has that verdict, otherwise {@link Verdict#UNDECIDED} if any
     *     key has that one, otherwise {@link Verdict#LINEARIZABLE}
     */
    public Verdict verdict() {
        if (count(Verdict.NOT_LINEARIZABLE) > 0) {
            return Verdict.NOT_LINEARIZABLE;
        }
        return count(Verdict.UNDECIDED) > 0 ? Verdict.UNDECIDED : Verdict.LINEARIZABLE;
    }

    /** Returns the number of keys with the given verdict. */
    public int count(Verdict verdict) {
        return (int) keys.stream().filter(key -> key.verdict() == verdict).count();
    }

    /** Returns the number of operations checked. */
    public int operations() {
        return keys.stream().mapToInt(KeyReport::operations).sum();
    }

    /** Returns the number of checked operations with an unknown outcome. */
    public int unknown() {
        return keys.stream().mapToInt(KeyReport::unknown).sum();
    }

    /**
     * Asserts that the history is linearizable.
     *
     * @throws AssertionError if it is not linearizable or is undecided; the message explains the first three such keys
     */
    public void requireLinearizable() {
        if (verdict() != Verdict.LINEARIZABLE) {
            throw new AssertionError(toString());
        }
    }

    @Override
    public String toString() {
        String nl = System.lineSeparator();
        return verdict() + ": " + keys.size() + " keys, " + operations() + " operations, " + unknown() + " unknown; "
                + count(Verdict.NOT_LINEARIZABLE) + " keys not linearizable, " + count(Verdict.UNDECIDED) + " undecided"
                + keys.stream()
                        .filter(key -> key.verdict() != Verdict.LINEARIZABLE)
                        .limit(3)
                        .map(key -> nl + key)
                        .collect(Collectors.joining());
    }
}
