package io.zab.examples.tools.demo;

import io.zab.http.internal.json.Json;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All results of the failover demo.
 *
 * @param writes the result of the key-value writes
 * @param recipes the result of the lock, the work items and the queue
 */
public record DemoResult(Summary writes, RecipeSummary recipes) {
    /** Returns whether all checks passed. */
    public boolean good() {
        return writes.good() && recipes.good();
    }

    /** Formats the results as two readable lines. */
    public String text() {
        return recipes.text() + System.lineSeparator() + writes.text();
    }

    /** Formats the results as one line of JSON. */
    public String json() {
        Map<String, @Nullable Object> fields = writes.fields();
        fields.putAll(recipes.fields());
        return Json.write(fields);
    }
}
