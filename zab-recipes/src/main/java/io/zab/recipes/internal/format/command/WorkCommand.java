package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.work.WorkOptions;
import java.util.List;

/** The commands of the work groups. */
public sealed interface WorkCommand extends Command {
    int WEIGHT_MAX = 1_000_000;

    /** The replicated part of {@link WorkOptions}. */
    record Settings(int leaderReserve, long restNanos) {}

    /** Moves an item to a worker, if the item still has this token. */
    record Move(long item, long token, ClaimId target) {
        public static final int ENCODED_BYTES = 4 * Long.BYTES;
    }

    @Tag(1)
    record Put(String group, Settings settings, String item, int weight) implements WorkCommand {}

    @Tag(2)
    record Remove(String group, String item) implements WorkCommand {}

    /** @param key identifies the worker across the sessions of its process */
    @Tag(3)
    record Join(ClaimId claim, String group, Settings settings, long key, int capacity, int load)
            implements WorkCommand {}

    @Tag(4)
    record Report(ClaimId claim, int load, boolean draining) implements WorkCommand {}

    /** The owner has stopped an item. If it {@code failed}, the item waits a second and then prefers another worker. */
    @Tag(5)
    record Release(long item, long token, boolean failed) implements WorkCommand {}

    @Tag(6)
    record Plan(List<Move> moves) implements WorkCommand {}
}
