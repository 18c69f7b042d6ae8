package io.zab.recipes.internal.process.queue;

import io.zab.MountHost;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.process.Outbox;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.process.RecipeProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Keeps a process's requests for one offer key in order while a change waits for its mount version, as it does at the
 * start. An offer that overtook a cancellation would be taken for a repeat, and its message would be lost.
 */
public final class KeyOrder {
    /** Earlier offers may wait at the later two gates. */
    private static final List<Feature> GATES = List.of(Feature.KEY_CHANGES, Feature.OFFER_KEYS, Feature.TIMED_OFFERS);

    /** The number of waiting requests, by queue and key. Guarded by the monitor. */
    private final Map<List<String>, Integer> waiting = new HashMap<>();

    private volatile boolean anyWaiting;

    /** Like {@link RecipeProcess#proposeOrWait}. An offer fails with the change that it waits behind. */
    void propose(PreparedRequest request, byte[] record, RecipeHost.Completion completion) {
        RecipeProcess process = request.process;
        boolean mustWait = request instanceof PreparedChange
                && !GATES.stream().allMatch(feature -> process.gate(feature).isOpen());
        if (!(mustWait || anyWaiting) || !process.callLocked(() -> enqueue(request, mustWait, record, completion))) {
            process.proposeOrWait(record, completion);
        }
    }

    private boolean enqueue(
            PreparedRequest request, boolean mustWait, byte[] record, RecipeHost.Completion completion) {
        RecipeProcess process = request.process;
        List<String> key = List.of(request.queue(), Objects.requireNonNullElse(request.key(), ""));
        if (!mustWait && !waiting.containsKey(key)) {
            return false;
        }
        waiting.merge(key, 1, Integer::sum);
        anyWaiting = true;
        pass(process, GATES, failure -> {
            if (failure == null) {
                process.host()
                        .propose(
                                record,
                                MountHost.Lane.DIRECT,
                                process.settings().proposeTimeout(),
                                completion);
            } else {
                completion.complete(null, failure);
            }
            waiting.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
            anyWaiting = !waiting.isEmpty();
        });
        return true;
    }

    private static void pass(RecipeProcess process, List<Feature> gates, Outbox.Waiter then) {
        process.gate(gates.getFirst()).whenOpenUnlessHeld(failure -> {
            if (failure != null || gates.size() == 1) {
                then.done(failure);
            } else {
                pass(process, gates.subList(1, gates.size()), then);
            }
        });
    }
}
