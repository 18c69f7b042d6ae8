package io.zab.recipes.internal.state.counter;

import io.zab.Codec;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.CounterCommand;
import io.zab.recipes.internal.state.Inventory;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replicated counters. A counter at 0 has no row. */
public final class CounterState extends RecipeState<CounterCommand> implements RecipeState.NameOwner {

    private final Table<String, Long> counters =
            new Table<>(Codec.strings(), Codec.longs(), (name, _) -> Charges.ofRow(name), (name, _) -> name);

    public CounterState(ReplicatedState state) {
        super(state, CounterCommand.class);
        // A counter has no index entries, and its charge is fixed by mount version 1.
        state.addOverhead(counters, -Charges.ROW_BYTES / 2);
    }

    public long valueOf(String name) {
        Long value = counters.get(name);
        return value == null ? 0 : value;
    }

    @Override
    protected Result apply(CounterCommand command) {
        String name = command.name();
        long value = valueOf(name);
        Refusal refusal = Checks.first(
                state.checkName(Kind.COUNTER, name), state.checkMemory(name, value == 0 ? Charges.ofRow(name) : 0));
        if (refusal != null) {
            return refusal;
        }
        return switch (command) {
            case CounterCommand.Add add -> add(name, value, add.delta());
            case CounterCommand.CompareAndSet swap -> {
                if (value == swap.expected()) {
                    set(name, swap.value());
                }
                yield Result.of(value == swap.expected());
            }
        };
    }

    private Result add(String name, long value, long delta) {
        if (delta > 0 ? value > Long.MAX_VALUE - delta : value < Long.MIN_VALUE - delta) {
            return Refusal.limit(Kind.COUNTER.named(name) + " is " + value + ", and adding " + delta
                    + " would overflow. Reset it with compareAndSet");
        }
        set(name, value + delta);
        return Result.of(value + delta);
    }

    private void set(String name, long value) {
        if (value == 0) {
            counters.remove(name);
        } else {
            counters.put(name, value);
        }
    }

    @Override
    public @Nullable Kind kindOf(String name) {
        return counters.get(name) == null ? null : Kind.COUNTER;
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(counters);
    }

    @Override
    protected Inventory inventory() {
        return new Inventory(
                Category.COUNTERS,
                () -> counters.items((name, _, bytes) -> new Inventory.Item(name, 0, bytes, true)),
                (name, _) -> counters.remove(name) != null);
    }
}
