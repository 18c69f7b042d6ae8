package io.zab.recipes.internal.state;

import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.DeleteBatch;

/**
 * Deletes a batch of an {@link Inventory}'s items for an operator. A part of mount version 4. It removes nothing but its
 * targets, and neither a leased message nor a key that was written after it was listed.
 */
public final class Deletions extends RecipeState<DeleteBatch> {

    Deletions(ReplicatedState state) {
        super(state, DeleteBatch.class);
    }

    public Inventory inventory(Category category) {
        for (RecipeState<?> part : state.parts()) {
            Inventory inventory = part.inventory();
            if (inventory != null && inventory.category() == category) {
                return inventory;
            }
        }
        throw new IllegalStateException("No part stores " + category);
    }

    @Override
    protected Result apply(DeleteBatch delete) {
        Refusal refusal = Checks.range("the number of targets", delete.targets().size(), 0, DeleteBatch.TARGETS_MAX);
        if (refusal != null) {
            return refusal;
        }
        Inventory inventory = inventory(delete.category());
        long deleted = 0;
        for (DeleteBatch.Target target : delete.targets()) {
            deleted += inventory.remover().test(target.name(), target.id()) ? 1 : 0;
        }
        return Result.of(deleted);
    }
}
