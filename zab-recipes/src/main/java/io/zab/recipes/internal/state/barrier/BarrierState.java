package io.zab.recipes.internal.state.barrier;

import io.zab.Codec;
import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Category;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.BarrierCommand;
import io.zab.recipes.internal.state.Inventory;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated barriers. An arrival keeps its generation until its process has seen it and withdraws the claim, so the
 * result survives snapshot catch-up.
 */
public final class BarrierState extends RecipeState<BarrierCommand> implements RecipeState.NameOwner {

    /** @param generation the zxid of the record that tripped the barrier; 0 while it waits */
    private record Arrival(String name, int parties, long generation) {}

    private final Table<ClaimId, Arrival> arrivals = new Table<>(
            ClaimId.CODEC,
            Codec.records(Arrival.class),
            (_, arrival) -> 2 * Charges.ofRow(arrival.name()),
            (_, row) -> row.name());
    private final Map<String, TreeSet<ClaimId>> waiting = new HashMap<>();

    public BarrierState(ReplicatedState state) {
        super(state, BarrierCommand.class);
        state.reserveFor(arrivals);
    }

    @Override
    public View.Grant viewOf(ClaimId claim) {
        return new View.Grant(claim, generationOf(claim), false);
    }

    private long generationOf(ClaimId claim) {
        return arrivals.require(claim).generation();
    }

    @Override
    protected Result apply(BarrierCommand command) {
        return switch (command) {
            case BarrierCommand.Arrive arrive -> arrive(arrive);
            case BarrierCommand.Leave(ClaimId claim) -> leave(claim);
        };
    }

    private Result leave(ClaimId claim) {
        if (state.mayUse(claim) && arrivals.get(claim) != null && isWaiting(claim)) {
            endClaim(claim, false);
        }
        return Result.TRUE;
    }

    private Result arrive(BarrierCommand.Arrive arrive) {
        Refusal refusal = Checks.first(
                Checks.range("the number of parties", arrive.parties(), 1, Limits.PARTIES),
                state.checkClaim(arrive.claim(), Kind.BARRIER, arrive.name()),
                checkParties(arrive));
        if (refusal != null) {
            return refusal;
        }
        Arrival arrival = new Arrival(arrive.name(), arrive.parties(), 0);
        arrivals.put(arrive.claim(), arrival);
        index(arrive.claim(), arrival);
        TreeSet<ClaimId> group = Objects.requireNonNull(waiting.get(arrive.name()));
        if (group.size() == arrive.parties()) {
            waiting.remove(arrive.name());
            for (ClaimId claim : group) {
                arrivals.put(claim, new Arrival(arrive.name(), arrive.parties(), state.zxid()));
                state.markChanged(claim);
            }
        }
        return Result.TRUE;
    }

    private @Nullable Refusal checkParties(BarrierCommand.Arrive arrive) {
        TreeSet<ClaimId> group = waiting.get(arrive.name());
        int parties = group == null
                ? arrive.parties()
                : arrivals.require(group.first()).parties();
        return parties == arrive.parties()
                ? null
                : Refusal.conflict(Kind.BARRIER.named(arrive.name()) + " is in use with " + parties + " parties, not "
                        + arrive.parties() + ". Use the same number on every node");
    }

    private void index(ClaimId claim, Arrival arrival) {
        if (arrival.generation() == 0) {
            waiting.computeIfAbsent(arrival.name(), _ -> new TreeSet<>()).add(claim);
        }
        state.registerClaim(claim, this);
    }

    @Override
    protected void endClaim(ClaimId claim, boolean sessionEnded) {
        Arrival arrival = Objects.requireNonNull(arrivals.remove(claim));
        waiting.computeIfPresent(arrival.name(), (_, group) -> group.remove(claim) && group.isEmpty() ? null : group);
        state.unregisterClaim(claim);
    }

    @Override
    protected boolean isWaiting(ClaimId claim) {
        return generationOf(claim) == 0;
    }

    @Override
    public @Nullable Kind kindOf(String name) {
        return waiting.containsKey(name) ? Kind.BARRIER : null;
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(arrivals);
    }

    @Override
    protected void reindex() {
        waiting.clear();
        arrivals.rows().forEach(row -> index(row.key(), row.value()));
    }

    @Override
    protected Inventory inventory() {
        return Inventory.ofClaims(Category.BARRIERS, arrivals, Arrival::name);
    }
}
