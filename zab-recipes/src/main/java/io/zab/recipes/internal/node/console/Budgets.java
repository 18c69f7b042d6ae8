package io.zab.recipes.internal.node.console;

import io.zab.heap.SharedHeap;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.state.Budget;
import io.zab.recipes.internal.state.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The operator's view of the memory budget and the quotas. */
public final class Budgets {
    private static final Pattern SIZE = Pattern.compile("(\\d{1,15}) ?(B|[KMG](?:I?B)?)");

    private Budgets() {}

    /** Parses a size, or the word that removes the setting. It requires a unit, so that "512" cannot stop all writes. */
    static long parse(String text, String unset) {
        if (text.equals(unset)) {
            return Budget.UNSET;
        }
        Matcher size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
        if (size.matches()) {
            long count = Long.parseLong(size.group(1));
            int shift = 10 * "BKMG".indexOf(size.group(2).charAt(0));
            if (count <= Budget.BYTES_MAX >> shift) {
                return count << shift;
            }
        }
        throw new RefusedException(
                RefusedException.INVALID,
                "The size is " + Checks.quote(text) + ". Use a whole number with a unit, such as 64MB or 1GB, or \""
                        + unset + "\"");
    }

    /** The caller holds the monitor. */
    static Map<String, @Nullable Object> describe(RecipeNode node) {
        ReplicatedState state = node.state();
        Budget budget = state.budget();
        List<Object> quotas = new ArrayList<>();
        budget.quotas()
                .forEach(row -> quotas.add(
                        Row.object("namespace", row.key(), "used", state.usage().of(row.key()), "quota", row.value())));
        Optional<SharedHeap> records = node.heap().records();
        return Row.object(
                "used",
                state.usedBytes(),
                "budget",
                budget.configured(),
                "limit",
                budget.limit(),
                "limitingVoter",
                budget.limitingVoter(),
                "store",
                node.heap().storeBytes(),
                "records",
                records.map(Budgets::sizeOf).orElse(null),
                "recordLimit",
                records.map(SharedHeap::limitBytes)
                        .filter(bytes -> bytes < Long.MAX_VALUE)
                        .orElse(null),
                "entries",
                quotas,
                "total",
                quotas.size());
    }

    private static long sizeOf(SharedHeap records) {
        return records.maps().stream().mapToLong(map -> map.bytes().getAsLong()).sum();
    }

    /** Returns the bytes in use that give way to other data before this node is full; NaN on a client. */
    public static double evictableBytes(Coordination zab) {
        return RecipeNode.find(zab)
                .map(node ->
                        node.process().callLocked(() -> (double) node.heap().bytesEvictedInTime()))
                .orElse(Double.NaN);
    }

    /** Returns the highest share of its quota that a namespace uses; 0 without quotas, and NaN on a client. */
    public static double fullestQuota(Coordination zab) {
        return RecipeNode.find(zab)
                .map(node -> node.process().callLocked(() -> fullestQuota(node.state())))
                .orElse(Double.NaN);
    }

    static double fullestQuota(ReplicatedState state) {
        double share = 0;
        for (var row : state.budget().quotas()) {
            share = Math.max(share, state.budget().bytesOf(row.key()) / Math.max(1.0, row.value()));
        }
        return share;
    }
}
