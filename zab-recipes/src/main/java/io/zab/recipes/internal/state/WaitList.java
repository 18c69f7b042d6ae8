package io.zab.recipes.internal.state;

import io.zab.recipes.internal.format.ClaimId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The claims that wait for one resource, in the order of their requests. Those of suspected sessions are only counted,
 * so finding the next one to serve does not step over them.
 */
public final class WaitList {
    private final TreeMap<Long, ClaimId> eligible = new TreeMap<>();
    private int size;

    /** @param order the zxid of the request */
    public void add(long order, ClaimId claim, boolean isEligible) {
        size++;
        setEligible(order, claim, isEligible);
    }

    /** Updates a claim that is in the list. It keeps its position. */
    public void setEligible(long order, ClaimId claim, boolean isEligible) {
        if (isEligible) {
            eligible.put(order, claim);
        } else {
            eligible.remove(order);
        }
    }

    /** Removes a claim that is in the list. */
    public void remove(long order) {
        size--;
        eligible.remove(order);
    }

    /** Returns the first eligible claim; null if there is none. */
    public @Nullable ClaimId next() {
        Map.Entry<Long, ClaimId> first = eligible.firstEntry();
        return first == null ? null : first.getValue();
    }

    /** Returns the first eligible claim that meets the condition; null if there is none. */
    public @Nullable ClaimId next(Predicate<ClaimId> condition) {
        for (ClaimId claim : eligible.values()) {
            if (condition.test(claim)) {
                return claim;
            }
        }
        return null;
    }

    public boolean isEmpty() {
        return size == 0;
    }
}
