package io.zab.recipes.internal.node.console;

import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Namespace;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.RecipeProcess;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Names the largest user in a refusal for lack of memory. The search reads every row, so it runs on the caller's node
 * instead of in the state machine, and its result is reused. Thread-safe.
 */
public final class LargestUser {
    private static final String OPENING = ". The largest user";

    /** Marks the refusals that smaller records or a smaller key-value store would avoid. Those count against no budget or quota. */
    private static final String HEAP_IS_FULL = ", because the heap of voter ";

    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final RecipeNode node;
    private final RecipeProcess process;
    private final Map<String, Optional<Usage>> byNamespace = new HashMap<>();
    private long searchedAt;
    private long usedThen;

    public LargestUser(RecipeNode node) {
        this.node = node;
        this.process = node.process();
    }

    /**
     * Returns the refusal with one more sentence. It adds nothing under the monitor.
     *
     * @param namespace the only one that the caller may see; empty if it sees all
     */
    public Refusal explain(Refusal refusal, String namespace) {
        return refusal.cause() != Refusal.Cause.MEMORY || Thread.holdsLock(process)
                ? refusal
                : new Refusal(refusal.cause(), refusal.message() + sentence(refusal, namespace));
    }

    /** Removes the sentence from a message, for a caller that may read nothing. */
    public static String omit(String message) {
        int start = message.indexOf(OPENING);
        return start < 0 ? message : message.substring(0, start);
    }

    private synchronized String sentence(Refusal refusal, String namespace) {
        long used = process.callLocked(node.state()::usedBytes);
        long now = process.host().nanoTime();
        if (now - searchedAt > REUSE_NANOS || Math.abs(used - usedThen) > usedThen / 16) {
            byNamespace.clear();
            searchedAt = now;
            usedThen = used;
        }
        boolean heapIsFull = refusal.message().contains(HEAP_IS_FULL);
        long records = heapIsFull ? node.heap().recordBytes() : 0;
        if (records > used) {
            return OPENING + "s in the cluster are the replicated records, with " + records + " bytes";
        }
        long store = heapIsFull ? node.heap().storeBytes() : 0;
        if (store > 0 && store > largestIn("").map(Usage::bytes).orElse(0L)) {
            return OPENING + " in the cluster is the key-value store, with " + store + " bytes. See zab usage";
        }
        return largestIn(namespace)
                .map(user -> OPENING + (namespace.isEmpty() ? " in the cluster" : " in this namespace") + " is "
                        + Checks.quote(user.name() + (user.isPrefix() ? "*" : "")) + ", with " + user.bytes()
                        + " bytes of " + user.kind() + ". See zab usage")
                .orElse("");
    }

    private Optional<Usage> largestIn(String namespace) {
        return byNamespace.computeIfAbsent(
                namespace,
                key -> Usage.under(node, new Namespace(key).prefix()).stream()
                        .max(Comparator.comparingLong(Usage::bytes)));
    }
}
