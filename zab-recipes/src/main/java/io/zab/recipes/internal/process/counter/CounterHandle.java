package io.zab.recipes.internal.process.counter;

import io.zab.recipes.counter.Counter;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.command.CounterCommand;
import io.zab.recipes.internal.process.RecipeProcess;
import java.util.concurrent.CompletableFuture;

/** One counter. Any thread. */
public final class CounterHandle implements Counter {
    private final RecipeProcess process;
    private final String name;

    public CounterHandle(RecipeProcess process, String name) {
        Checks.require(Checks.name("name", name));
        this.process = process;
        this.name = name;
    }

    @Override
    public CompletableFuture<Long> get() {
        return process.query(new Query.CounterValue(name), Answer::amount);
    }

    @Override
    public CompletableFuture<Long> addAndGet(long delta) {
        return process.submit(null, new CounterCommand.Add(name, delta), Long.class::cast);
    }

    @Override
    public CompletableFuture<Boolean> compareAndSet(long expected, long value) {
        return process.submit(null, new CounterCommand.CompareAndSet(name, expected, value), Boolean.class::cast);
    }
}
