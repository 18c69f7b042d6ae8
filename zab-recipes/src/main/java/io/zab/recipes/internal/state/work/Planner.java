package io.zab.recipes.internal.state.work;

import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.command.WorkCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;

/**
 * Decides where work items go. It is a pure function that only the leader runs, and the state machine checks each move,
 * so it may change between releases.
 *
 * <p>Each balancing move lowers the higher of two workers' load ratios. So stable inputs lead to no further moves.
 */
public final class Planner {
    static final int MOVES_IN_FLIGHT_MAX = 16;
    private static final double TOLERANCE = 1.1;

    /**
     * An item as the planner sees it. Pieces sort by weight, heaviest first.
     *
     * @param failedOn the keys of the workers that failed to start it, oldest first
     */
    public record Piece(int weight, long id, long token, List<Long> failedOn) implements Comparable<Piece> {
        @Override
        public int compareTo(Piece other) {
            return weight != other.weight ? Integer.compare(other.weight, weight) : Long.compare(id, other.id);
        }
    }

    /**
     * A worker that accepts items.
     *
     * @param load item weight plus outside load
     * @param balanced whether it takes part in balancing
     * @param movable its items that may be moved now
     */
    public record Candidate(
            ClaimId id, long key, int capacity, long load, boolean balanced, NavigableSet<Piece> movable) {}

    private static final class Slot {
        final Candidate worker;
        long load;

        Slot(Candidate worker) {
            this.worker = worker;
            this.load = worker.load();
        }

        double ratio(long added) {
            return (double) (load + added) / worker.capacity();
        }
    }

    private final List<Slot> slots;
    private final List<Slot> balanced;
    private final List<WorkCommand.Move> moves = new ArrayList<>();
    private final Set<Long> moved = new HashSet<>();

    private Planner(List<Candidate> workers) {
        this.slots = workers.stream().map(Slot::new).toList();
        this.balanced = slots.stream().filter(slot -> slot.worker.balanced()).toList();
    }

    /** Returns at most {@code limit} moves: first placements of unowned items, then moves for balance. */
    public static List<WorkCommand.Move> plan(
            List<Candidate> workers, Collection<Piece> unowned, int movesInFlight, int limit) {
        Planner planner = new Planner(workers);
        if (!workers.isEmpty()) {
            unowned.stream().limit(limit).forEach(planner::place);
            int budget = Math.min(MOVES_IN_FLIGHT_MAX - movesInFlight, limit - planner.moves.size());
            while (budget > 0 && planner.rebalanceOnce()) {
                budget--;
            }
        }
        return planner.moves;
    }

    /** Prefers the workers that have not failed to start the item, and then the one that failed longest ago. */
    private void place(Piece piece) {
        Comparator<Slot> best = Comparator.<Slot>comparingInt(
                        slot -> piece.failedOn().indexOf(slot.worker.key()))
                .thenComparingDouble(slot -> slot.ratio(piece.weight()));
        assign(piece, Collections.min(slots, best));
    }

    private void assign(Piece piece, Slot target) {
        target.load += piece.weight();
        moved.add(piece.id());
        moves.add(new WorkCommand.Move(piece.id(), piece.token(), target.worker.id()));
    }

    private boolean rebalanceOnce() {
        double mean = balanced.stream().mapToDouble(slot -> slot.load).sum()
                / balanced.stream().mapToDouble(slot -> slot.worker.capacity()).sum();
        List<Slot> overloaded = balanced.stream()
                .filter(slot -> slot.ratio(0) > TOLERANCE * mean)
                .sorted(Comparator.<Slot>comparingDouble(slot -> slot.ratio(0)).reversed())
                .toList();
        List<Slot> targets = overloaded.isEmpty() ? List.of() : targets();
        for (Slot source : overloaded) {
            if (relieve(source, targets)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the least loaded worker of each capacity, lowest ratio first. No other one can be a better target. */
    private List<Slot> targets() {
        Set<Integer> capacities = new HashSet<>();
        List<Slot> sorted = new ArrayList<>(balanced);
        sorted.sort(Comparator.comparingDouble(slot -> slot.ratio(0)));
        List<Slot> targets = new ArrayList<>();
        for (Slot slot : sorted) {
            if (capacities.add(slot.worker.capacity())) {
                targets.add(slot);
            }
        }
        return targets;
    }

    /** Makes the move from this worker that leaves the higher of the two ratios lowest, if any move lowers it. */
    private boolean relieve(Slot source, List<Slot> targets) {
        double lowest = source.ratio(0);
        Piece chosen = null;
        Slot chosenTarget = null;
        for (Slot target : targets) {
            for (Piece piece : nearestToEqualising(source, target)) {
                double higher = Math.max(source.ratio(-piece.weight()), target.ratio(piece.weight()));
                if (higher < lowest) {
                    lowest = higher;
                    chosen = piece;
                    chosenTarget = target;
                }
            }
        }
        if (chosen == null || chosenTarget == null) {
            return false;
        }
        source.load -= chosen.weight();
        assign(chosen, chosenTarget);
        return true;
    }

    /**
     * Returns the source's items just lighter and just heavier than the weight that would make the two ratios equal.
     */
    private List<Piece> nearestToEqualising(Slot source, Slot target) {
        double ideal =
                (source.ratio(0) - target.ratio(0)) / (1.0 / source.worker.capacity() + 1.0 / target.worker.capacity());
        List<Piece> nearest = new ArrayList<>(2);
        if (ideal > 0) {
            Piece boundary = new Piece((int) ideal, Long.MIN_VALUE, 0, List.of());
            addFirstUnmoved(source.worker.movable().tailSet(boundary, true).iterator(), nearest);
            addFirstUnmoved(source.worker.movable().headSet(boundary, false).descendingIterator(), nearest);
        }
        return nearest;
    }

    private void addFirstUnmoved(Iterator<Piece> pieces, List<Piece> into) {
        while (pieces.hasNext()) {
            Piece piece = pieces.next();
            if (!moved.contains(piece.id())) {
                into.add(piece);
                return;
            }
        }
    }
}
