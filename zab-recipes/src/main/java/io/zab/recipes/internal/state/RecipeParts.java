package io.zab.recipes.internal.state;

import io.zab.recipes.internal.state.barrier.BarrierState;
import io.zab.recipes.internal.state.config.ConfigState;
import io.zab.recipes.internal.state.counter.CounterState;
import io.zab.recipes.internal.state.job.JobState;
import io.zab.recipes.internal.state.latch.LatchState;
import io.zab.recipes.internal.state.lock.LockState;
import io.zab.recipes.internal.state.queue.QueueState;
import io.zab.recipes.internal.state.work.WorkState;

/** The replicated state with the part of each recipe. */
public record RecipeParts(
        ReplicatedState state,
        LockState locks,
        QueueState queues,
        ConfigState config,
        WorkState work,
        CounterState counters,
        LatchState latches,
        JobState jobs) {
    /** Creates an empty state. */
    public static RecipeParts create(QueueState.Listener listener) {
        ReplicatedState state = new ReplicatedState();
        state.add(new BarrierState(state));
        ConfigState config = state.add(new ConfigState(state));
        return new RecipeParts(
                state,
                state.add(new LockState(state, config)),
                state.add(new QueueState(state, listener)),
                config,
                state.add(new WorkState(state)),
                state.add(new CounterState(state)),
                state.add(new LatchState(state)),
                state.add(new JobState(state)));
    }
}
