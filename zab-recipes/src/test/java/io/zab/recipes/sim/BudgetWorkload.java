package io.zab.recipes.sim;

import io.zab.recipes.internal.format.Heap;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.node.HeapMonitor;
import io.zab.recipes.internal.state.Budget;
import io.zab.recipes.internal.state.ReplicatedState;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Fills and drains three namespaces while the budget, the quotas and the heaps change. The locks beside it must work. */
final class BudgetWorkload implements RecipeWorkload {
    private static final List<String> NAMESPACES = List.of("a", "b", "c");

    private final RecipeRun run;
    private final Map<String, Long> before = new TreeMap<>();

    BudgetWorkload(RecipeRun run) {
        this.run = run;
    }

    @Override
    public void onStart(SimNode node) {
        node.heapBytes = run.random.nextLong(40_000, 200_000);
    }

    @Override
    public void act(SimNode node) {
        var client = node.server().process();
        String namespace = run.pick(NAMESPACES);
        if (run.oneIn(5)) {
            long bytes = run.oneIn(3) ? Budget.UNSET : run.random.nextLong(20_000);
            BudgetCommand command = run.oneIn(2)
                    ? new BudgetCommand.SetBudget(bytes)
                    : new BudgetCommand.SetQuota(namespace, bytes > 0 ? bytes / 4 : bytes);
            run.expect(node, client.submit(null, command, result -> result), _ -> {});
        }
        boolean drains = run.oneIn(3);
        for (int i = run.random.nextInt(10); i >= 0; i--) {
            String key = namespace + ":" + i;
            if (drains) {
                run.expect(node, node.zab().config().delete(key), _ -> {});
            } else {
                run.expect(node, node.zab().config().put(key, new byte[run.random.nextInt(150)]), _ -> {});
            }
        }
    }

    @Override
    public void afterRecord(LogEntry entry) {
        ReplicatedState state = run.reference().state();
        Budget budget = state.budget();
        if (entry.result() instanceof Refusal refusal && refusal.cause() == Refusal.Cause.MEMORY) {
            run.count(Activity.MEMORY_REFUSALS);
            run.check(entry.bytes()[0] == 4, "LocksWorkWhenFull", "%s", refusal);
        }
        for (String namespace : NAMESPACES) {
            long used = state.usage().of(namespace);
            if (used > before.getOrDefault(namespace, 0L)) {
                Long quota = budget.quotaOf(namespace);
                long limit =
                        Math.min(budget.configured(), budget.smallestHeap().capacity() - Math.min(0, state.overhead()));
                run.check(
                        (quota == null || used <= quota) && (state.usedBytes() <= limit || used <= limit / 16),
                        "GrowthWithinLimits",
                        "%s grew to %d of %d bytes, with quota %s and limit %d",
                        namespace,
                        used,
                        state.usedBytes(),
                        quota,
                        limit);
            }
            before.put(namespace, used);
        }
    }

    @Override
    public String settle() {
        ReplicatedState state = run.reference().state();
        for (SimNode node : run.openNodes()) {
            HeapMonitor monitor = node.server().heap();
            long capacity = monitor.freeBytes() + state.footprint();
            // A state that once was several times the estimate has shown that more fits. Its rows keep that credit.
            long credit = capacity - node.heapBytes / 8;
            if (credit < 0 || credit > Arrays.stream(state.allowances()).sum()) {
                return node + " has a capacity of " + capacity + " bytes in a heap of " + node.heapBytes;
            }
            Heap heap = state.budget().heaps().get((long) node.id());
            boolean matters = heap != null || capacity < state.budget().configured();
            if (monitor.outOfServiceReason().isPresent()
                    ? !Heap.TOO_SMALL.equals(heap)
                    : matters && (heap == null || heap.capacity() != capacity)) {
                return node + " has a capacity of " + capacity + " bytes, but has reported " + heap;
            }
        }
        return null;
    }
}
