package io.zab.recipes.internal.state.work;

import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.command.WorkCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The part of one plan that concerns items with a home; see {@link WorkExtension}. */
public final class Returns {
    /** The moves that give named workers their items back. */
    public final List<WorkCommand.Move> moves = new ArrayList<>();
    /** The unowned items that any worker may get. Each collection is sorted. */
    public final List<Collection<Planner.Piece>> unreserved = new ArrayList<>();
    /** Whether an item is kept for a worker or on its way to it. The loads are misleading then, so balancing waits. */
    public boolean pending;

    private final WorkState work;
    private final String group;

    /** @param excluded the workers for which no running item is stopped */
    public Returns(WorkState work, String group, GroupIndex index, Set<ClaimId> excluded, int limit) {
        this.work = work;
        this.group = group;
        unreserved.add(index.placeable);
        index.parked.forEach((home, pieces) -> {
            if (work.extension().isAwaited(group, home)) {
                pending = true;
                add(pieces, workerNamed(home, _ -> true), limit);
            } else {
                unreserved.add(pieces);
            }
        });
        int lentLimit = Math.min(limit, moves.size() + Planner.MOVES_IN_FLIGHT_MAX - index.movesInFlight);
        index.lent.forEach((home, pieces) -> {
            ClaimId target = workerNamed(home, claim -> !excluded.contains(claim));
            pending |= !target.isNone();
            add(pieces, target, lentLimit);
        });
    }

    private ClaimId workerNamed(String name, Predicate<ClaimId> condition) {
        return work.extension().claimsOf(group, name).stream()
                .filter(claim -> work.acceptsItems(claim) && condition.test(claim))
                .findFirst()
                .orElse(ClaimId.NONE);
    }

    private void add(Collection<Planner.Piece> pieces, ClaimId target, int limit) {
        if (!target.isNone()) {
            pieces.stream()
                    .limit(Math.max(0, limit - moves.size()))
                    .forEach(piece -> moves.add(new WorkCommand.Move(piece.id(), piece.token(), target)));
        }
    }
}
