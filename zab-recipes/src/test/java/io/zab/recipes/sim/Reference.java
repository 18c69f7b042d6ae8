package io.zab.recipes.sim;

import io.zab.MountHost;
import io.zab.Transaction;
import io.zab.concurrent.StageExecutor;
import io.zab.recipes.internal.DispatchingStages;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.RecipeHost;
import io.zab.recipes.internal.state.ReplicatedState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** An engine that applies every record once, in log order. It has no session and never restores a snapshot. */
final class Reference implements RecipeHost {
    final RecipeNode node = new RecipeNode(this);
    private final Map<Long, Object> results = new HashMap<>();

    Reference(Settings settings) {
        node.process().start(settings);
    }

    ReplicatedState state() {
        return node.state();
    }

    LogEntry apply(byte[] record, Transaction transaction) {
        Object result = node.apply(record, transaction);
        results.put(transaction.zxid().value(), result);
        return new LogEntry(transaction.zxid().value(), transaction.proposer().value(), record, result);
    }

    Object resultAt(long zxid) {
        return results.get(zxid);
    }

    @Override
    public long nanoTime() {
        return 0;
    }

    @Override
    public void propose(byte[] record, MountHost.Lane lane, Duration deadline, Completion completion) {
        throw new IllegalStateException("an engine that only applies records has proposed one");
    }

    @Override
    public void readBarrier(MountHost.Lane lane, Duration deadline, Completion completion) {
        throw new IllegalStateException("an engine that only applies records has started a read");
    }

    @Override
    public void dispatch(Runnable task) {
        throw new IllegalStateException("an engine that only applies records has a callback");
    }

    @Override
    public StageExecutor stageExecutor() {
        return new DispatchingStages(this);
    }

    @Override
    public void wakeUp() {}

    @Override
    public boolean isActive() {
        return true;
    }

    @Override
    public boolean isReachable(int peer) {
        return false;
    }
}
