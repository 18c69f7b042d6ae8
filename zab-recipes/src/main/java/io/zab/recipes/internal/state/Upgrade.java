package io.zab.recipes.internal.state;

import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.UpgradeCommand;

/** Marks the log position from which the rules of a mount version apply; see {@link ReplicatedState#version}. */
final class Upgrade extends RecipeState<UpgradeCommand> {

    Upgrade(ReplicatedState state, int version) {
        super(state, Records.firstCodeOf(version), UpgradeCommand.class);
    }

    @Override
    protected Result apply(UpgradeCommand command) {
        return Result.TRUE;
    }
}
