package io.zab.recipes.internal.format.command;

import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;

/** @param queues false for a single attempt */
public record Acquire(ClaimId claim, Kind kind, String name, int capacity, int weight, boolean queues)
        implements Command {}
