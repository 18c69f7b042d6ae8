package io.zab.testkit.history;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The visited configurations. A configuration also counts as visited if one at the same point used a subset of its
 * unknown operations, since that one allows every continuation it does. Without this, k unknown writes would produce
 * 2^k configurations instead of k.
 */
final class VisitedConfigurations<S> {
    private final Map<Configuration.Point<S>, List<BigInteger>> usedAt = new LinkedHashMap<>(4);
    private int compared;

    /** Marks a configuration as visited and returns whether it was new. */
    boolean add(Configuration<S> configuration) {
        List<BigInteger> known = usedAt.computeIfAbsent(configuration.point(), _ -> new ArrayList<>(1));
        BigInteger used = configuration.used();
        compared = known.size();
        for (BigInteger fewer : known) {
            if (fewer.and(used).equals(fewer)) {
                return false;
            }
        }
        known.removeIf(more -> used.and(more).equals(used));
        known.add(used);
        return true;
    }

    /** Returns the number of comparisons made by the last {@link #add}. */
    int compared() {
        return compared;
    }

    Set<Configuration.Point<S>> points() {
        return usedAt.keySet();
    }

    /** Returns the unknown operations that every configuration has used. */
    BigInteger usedInAll() {
        return usedAt.values().stream()
                .flatMap(List::stream)
                .reduce(BigInteger::and)
                .orElse(BigInteger.ZERO);
    }
}
