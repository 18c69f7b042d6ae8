package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import io.zab.recipes.internal.format.Heap;

/** The commands that set the memory limits. */
public sealed interface BudgetCommand extends Command {
    @Tag(1)
    record SetBudget(long bytes) implements BudgetCommand {}

    @Tag(2)
    record SetQuota(String namespace, long bytes) implements BudgetCommand {}

    @Tag(3)
    record ReportHeap(Heap heap) implements BudgetCommand {}

    /** The peer is no longer a voter. */
    @Tag(4)
    record ForgetHeap(int peer) implements BudgetCommand {}
}
