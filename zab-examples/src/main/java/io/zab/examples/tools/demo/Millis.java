package io.zab.examples.tools.demo;

import io.zab.http.internal.json.Json;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Summarises durations by their median and maximum.
 *
 * @param values the durations in milliseconds; may be empty
 */
record Millis(List<Long> values) {
    /** Formats them as {@code median/max}. */
    String text() {
        return values.isEmpty() ? "-/-" : median() + "/" + max();
    }

    Map<String, @Nullable Object> json() {
        return Json.object("median", median(), "max", max());
    }

    @Nullable
    Long median() {
        if (values.isEmpty()) {
            return null;
        }
        List<Long> sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }

    private @Nullable Long max() {
        return values.stream().max(Long::compare).orElse(null);
    }
}
