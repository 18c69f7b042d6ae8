package io.zab.recipes.internal.state.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.command.WorkCommand;
import io.zab.recipes.internal.format.command.WorkCommand.Move;
import io.zab.recipes.internal.state.work.Planner.Candidate;
import io.zab.recipes.internal.state.work.Planner.Piece;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PlannerTest {
    private static final int NO_LIMIT = Integer.MAX_VALUE;

    /** A worker whose key and session are its number. */
    private static final class Host {
        final int number;
        final int capacity;
        final TreeSet<Piece> items = new TreeSet<>();
        long outsideLoad;
        boolean balanced = true;

        Host(int number, int capacity) {
            this.number = number;
            this.capacity = capacity;
        }

        long load() {
            return outsideLoad + items.stream().mapToLong(Piece::weight).sum();
        }

        double ratio(int added) {
            return (double) (load() + added) / capacity;
        }
    }

    private final List<Host> hosts = new ArrayList<>();
    private final TreeSet<Piece> unowned = new TreeSet<>();
    private final Map<Long, Piece> pieces = new HashMap<>();

    private Piece piece(int weight, Long... failedOn) {
        long id = pieces.size() + 1L;
        pieces.put(id, new Piece(weight, id, 100 + id, List.of(failedOn)));
        return pieces.get(id);
    }

    private Host host(int capacity, int... weights) {
        Host host = new Host(hosts.size() + 1, capacity);
        for (int weight : weights) {
            host.items.add(piece(weight));
        }
        hosts.add(host);
        return host;
    }

    private static int[] ones(int count) {
        return Collections.nCopies(count, 1).stream().mapToInt(one -> one).toArray();
    }

    private List<Move> plan(int movesInFlight, int limit) {
        List<Candidate> candidates = hosts.stream()
                .map(host -> new Candidate(
                        new ClaimId(host.number, 1),
                        host.number,
                        host.capacity,
                        host.load(),
                        host.balanced,
                        host.items))
                .toList();
        return Planner.plan(candidates, unowned, movesInFlight, limit);
    }

    /** Returns the plan as "weight to worker". */
    private List<String> describePlan() {
        return plan(0, NO_LIMIT).stream()
                .map(move -> pieces.get(move.item()).weight() + " to "
                        + move.target().session())
                .toList();
    }

    /** Plans and carries out moves until there are none, checks each move, and returns how many owned items moved. */
    private int settle() {
        int moved = 0;
        for (List<Move> moves = plan(0, NO_LIMIT); !moves.isEmpty(); moves = plan(0, NO_LIMIT)) {
            assertThat(moves).extracting(Move::item).doesNotHaveDuplicates();
            for (Move move : moves) {
                Piece piece = pieces.get(move.item());
                Host target = hosts.stream()
                        .filter(host -> host.number == move.target().session())
                        .findAny()
                        .orElseThrow();
                if (unowned.remove(piece)) {
                    assertThat(hosts).noneMatch(host -> host.ratio(piece.weight()) < target.ratio(piece.weight()));
                } else {
                    Host source = hosts.stream()
                            .filter(host -> host.items.contains(piece))
                            .findAny()
                            .orElseThrow();
                    assertThat(source.ratio(0)).isGreaterThan(threshold()).isGreaterThan(target.ratio(piece.weight()));
                    source.items.remove(piece);
                    moved++;
                }
                target.items.add(piece);
            }
            assertThat(moved).as("moves without coming to rest").isLessThanOrEqualTo(2 * pieces.size());
        }
        return moved;
    }

    private double threshold() {
        double load = hosts.stream().mapToLong(Host::load).sum();
        return 1.1 * (load / hosts.stream().mapToInt(host -> host.capacity).sum());
    }

    @Test
    void plansNothingWithoutWorkers() {
        unowned.add(piece(1));
        assertThat(describePlan()).isEmpty();
    }

    @Test
    void placesTheHeaviestItemFirst() {
        host(1);
        host(1);
        unowned.addAll(List.of(piece(2), piece(3), piece(5)));
        assertThat(describePlan()).containsExactly("5 to 1", "3 to 2", "2 to 2");
    }

    @Test
    void placesByTheResultingRatioNotTheCurrentOne() {
        host(1);
        host(10).outsideLoad = 10;
        Piece piece = piece(5);
        unowned.add(piece);
        assertThat(plan(0, NO_LIMIT)).containsExactly(new Move(piece.id(), piece.token(), new ClaimId(2, 1)));
    }

    @Test
    void placesAFailedItemOnAnUntriedWorkerAndElseOnTheOneThatFailedFirst() {
        host(1);
        host(1).outsideLoad = 50;
        host(1).outsideLoad = 90;
        unowned.addAll(List.of(piece(2, 1L, 2L), piece(1, 2L, 3L, 1L)));
        assertThat(describePlan()).containsExactly("2 to 3", "1 to 2");
    }

    @Test
    void toleratesTenPercentAboveTheMean() {
        Host busy = host(1, ones(110));
        host(1, ones(90));
        assertThat(describePlan()).isEmpty();
        busy.outsideLoad = 2;
        assertThat(describePlan()).containsExactly("1 to 2");
    }

    @Test
    void makesNoMoveThatOnlyShiftsTheImbalance() {
        host(1, 5, 5);
        host(1, 5);
        assertThat(describePlan()).isEmpty();
    }

    @Test
    void movesOneFittingItemInsteadOfSeveralSmallOnes() {
        host(1, 9, 6, 1, 1, 1);
        host(1, 6);
        assertThat(describePlan()).containsExactly("6 to 2");
    }

    @Test
    void relievesTheNextWorkerIfTheBusiestHasNothingToMove() {
        host(1).outsideLoad = 12;
        host(1, 5, 5);
        host(1);
        assertThat(describePlan()).containsExactly("5 to 3");
    }

    @Test
    void workerThatIsLeftOutOfBalancingStillGetsUnownedItems() {
        host(1, ones(6));
        host(1, ones(6));
        host(1).balanced = false;
        unowned.add(piece(2));
        assertThat(describePlan()).containsExactly("2 to 3");
    }

    @Test
    void keepsWithinTheMovesInFlightAndTheLimit() {
        host(1, ones(100));
        host(1);
        assertThat(plan(0, NO_LIMIT)).hasSize(16);
        assertThat(plan(10, NO_LIMIT)).hasSize(6);
        assertThat(plan(20, NO_LIMIT)).isEmpty();
        unowned.addAll(List.of(piece(1), piece(1), piece(1)));
        assertThat(plan(16, NO_LIMIT)).hasSize(3);
        assertThat(plan(0, 2)).hasSize(2);
    }

    @Test
    void handlesExtremeWeightsCapacitiesAndLoads() {
        host(1, WorkCommand.WEIGHT_MAX, 1).outsideLoad = Integer.MAX_VALUE;
        host(WorkCommand.WEIGHT_MAX);
        assertThat(describePlan()).containsExactly("1000000 to 2", "1 to 2");
    }

    @Test
    void randomGroupsComeToRestWhereNoAllowedMoveIsLeft() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            hosts.clear();
            pieces.clear();
            int weightBound = 2 + random.nextInt(seed % 2 == 0 ? 5 : 1000);
            for (int left = 1 + random.nextInt(7); left > 0; left--) {
                int[] weights = random.ints(random.nextInt(20), 1, weightBound).toArray();
                host(1 + random.nextInt(4), weights).outsideLoad = random.nextInt(3 * weightBound);
            }
            random.ints(random.nextInt(10), 1, weightBound).forEach(weight -> unowned.add(piece(weight)));

            settle();
            assertThat(unowned).as("seed %d", seed).isEmpty();
            for (Host source : hosts) {
                if (source.ratio(0) > threshold() && !source.items.isEmpty()) {
                    int lightest = source.items.last().weight();
                    assertThat(hosts).as("seed %d", seed).noneMatch(host -> host.ratio(lightest) < source.ratio(0));
                }
            }
        }
    }

    @Test
    void withEqualWeightsAFailureMovesOnlyTheFailedWorkersItems() {
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            hosts.clear();
            for (int left = 2 + random.nextInt(6); left > 0; left--) {
                host(1 + random.nextInt(4));
            }
            for (int left = random.nextInt(80); left > 0; left--) {
                unowned.add(piece(1));
            }
            assertThat(settle()).as("seed %d", seed).isZero();
            unowned.addAll(hosts.remove(random.nextInt(hosts.size())).items);
            assertThat(settle()).as("seed %d", seed).isZero();
        }
    }

    @Test
    void newWorkerOfEqualCapacityIsTheTargetOfEveryMove() {
        for (int existing = 1; existing <= 6; existing++) {
            hosts.clear();
            for (int left = existing; left > 0; left--) {
                host(1, ones(30));
            }
            Host added = host(1);
            assertThat(settle()).isPositive().isEqualTo(added.items.size());
            assertThat(Collections.min(hosts, Comparator.comparingLong(Host::load))
                            .load())
                    .isEqualTo(added.load());
        }
    }
}
