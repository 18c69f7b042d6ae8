package io.zab.examples.tools.demo;

import io.zab.Zxid;
import io.zab.testkit.history.Completion;
import io.zab.testkit.history.KeyValueInput;
import io.zab.testkit.history.KeyValueOutput;
import io.zab.testkit.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds reads that returned an older version of a key than some client had seen before the read began.
 *
 * <p>This is a simple cross-check of the linearizability checker. It does not detect a read that wrongly finds no key.
 */
final class StaleReads {
    private StaleReads() {}

    static List<Operation<KeyValueInput<String>, KeyValueOutput<String>>> in(
            List<Operation<KeyValueInput<String>, KeyValueOutput<String>>> history) {
        List<Operation<KeyValueInput<String>, KeyValueOutput<String>>> byReturn = history.stream()
                .filter(operation -> version(operation) != null)
                .sorted(Comparator.comparingLong(Operation::returned))
                .toList();
        List<Operation<KeyValueInput<String>, KeyValueOutput<String>>> reads = byReturn.stream()
                .filter(operation -> operation.input() instanceof KeyValueInput.Get)
                .sorted(Comparator.comparingLong(Operation::called))
                .toList();
        List<Operation<KeyValueInput<String>, KeyValueOutput<String>>> stale = new ArrayList<>();
        Map<String, Zxid> newestSeen = new HashMap<>();
        int returned = 0;
        for (Operation<KeyValueInput<String>, KeyValueOutput<String>> read : reads) {
            for (; returned < byReturn.size() && byReturn.get(returned).returned() < read.called(); returned++) {
                Zxid version = version(byReturn.get(returned));
                if (version != null) {
                    newestSeen.merge(byReturn.get(returned).key(), version, (a, b) -> a.compareTo(b) > 0 ? a : b);
                }
            }
            Zxid version = version(read);
            if (version != null && version.compareTo(newestSeen.getOrDefault(read.key(), Zxid.NONE)) < 0) {
                stale.add(read);
            }
        }
        return stale;
    }

    private static @Nullable Zxid version(Operation<KeyValueInput<String>, KeyValueOutput<String>> operation) {
        if (!(operation.completion() instanceof Completion.Ok<KeyValueOutput<String>> ok)) {
            return null;
        }
        KeyValueOutput<String> output = ok.output();
        if (output instanceof KeyValueOutput.Found<String> found) {
            return found.version();
        }
        if (output instanceof KeyValueOutput.Written<String> written) {
            return written.version();
        }
        if (output instanceof KeyValueOutput.Removed<String> removed) {
            return removed.version();
        }
        return output instanceof KeyValueOutput.RefusedAt<String> refused ? refused.present() : null;
    }
}
