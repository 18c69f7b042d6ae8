package io.zab.recipes.internal.state;

import io.zab.Codec;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Refusal;
import java.util.List;

/**
 * Deletes a batch of an {@link Inventory}'s items for an operator. A part of mount version 4. It removes nothing but its
 * targets, and neither a leased message nor a key that was written after it was listed.
 */
public final class Deletions extends RecipeState<Deletions.Delete> {
    /** Keeps the apply thread from spending long on one record. */
    public static final int TARGETS_MAX = 1_000;

    public record Target(String name, long id) {}

    /** Its result is the number of deleted targets. */
    public record Delete(Inventory.Category category, List<Target> targets) {}

    Deletions(ReplicatedState state) {
        super(state, 92, Codec.records(Delete.class));
    }

    public Inventory inventory(Inventory.Category category) {
        for (RecipeState<?> part : state.parts()) {
            Inventory inventory = part.inventory();
            if (inventory != null && inventory.category() == category) {
                return inventory;
            }
        }
        throw new IllegalStateException("No part stores " + category);
    }

    @Override
    protected Object apply(Delete delete) {
        Refusal refusal = Checks.range("the number of targets", delete.targets().size(), 0, TARGETS_MAX);
        if (refusal != null) {
            return refusal;
        }
        Inventory inventory = inventory(delete.category());
        long deleted = 0;
        for (Target target : delete.targets()) {
            deleted += inventory.remover().test(target.name(), target.id()) ? 1 : 0;
        }
        return deleted;
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of();
    }
}
