package io.zab.recipes.internal.state;

import io.zab.Codec;
import java.util.List;

/** Marks the log position from which the rules of a mount version apply; see {@link ReplicatedState#version}. */
final class Upgrade extends RecipeState<Upgrade.Command> {
    record Command() {}

    Upgrade(ReplicatedState state, int code) {
        super(state, code, Codec.records(Command.class));
    }

    @Override
    protected Object apply(Command command) {
        return true;
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of();
    }
}
