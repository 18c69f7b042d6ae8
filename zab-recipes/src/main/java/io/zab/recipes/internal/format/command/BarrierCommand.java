package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import io.zab.recipes.internal.format.ClaimId;

/** The commands of the barriers. */
public sealed interface BarrierCommand extends Command {
    @Tag(1)
    record Arrive(ClaimId claim, String name, int parties) implements BarrierCommand {}

    /** Withdraws an arrival, unless the barrier has tripped. */
    @Tag(2)
    record Leave(ClaimId claim) implements BarrierCommand {}
}
