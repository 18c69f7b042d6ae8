package io.zab.spring.internal.send;

import io.zab.recipes.internal.process.queue.PreparedChange;
import io.zab.recipes.internal.process.queue.PreparedRequest;
import java.util.HashMap;
import java.util.Map;

/** Counts the offers and the changes of one queue by their keys. Not thread-safe. */
final class KeyUses {
    private final Map<String, Integer> offers = new HashMap<>();
    private final Map<String, Integer> changes = new HashMap<>();

    void count(PreparedRequest request, int difference) {
        String key = request.key();
        if (key != null) {
            (request instanceof PreparedChange ? changes : offers)
                    .merge(key, difference, (a, b) -> a + b == 0 ? null : a + b);
        }
    }

    /** Returns whether the request must not overtake the counted ones: they share a key, and one side changes it. */
    boolean mustPrecede(PreparedRequest request) {
        String key = request.key();
        return key != null
                && (changes.containsKey(key) || (request instanceof PreparedChange && offers.containsKey(key)));
    }
}
