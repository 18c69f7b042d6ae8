package io.zab.testkit.internal.run;

import io.zab.testkit.internal.sim.Decision;
import io.zab.testkit.internal.sim.Reduction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a smaller run that fails in the same way. It tries fewer peers, fewer requests, omitting kinds of fault,
 * omitting single faults, and a shorter fault phase. Finally it picks the latencies that give the shortest trace.
 *
 * <p>Any omission reorders later events, so the failure may disappear by chance. Each candidate is therefore retried
 * with a few other latencies. Not thread-safe.
 */
public final class Shrinker {
    private static final int LATENCIES = 5;
    private static final int ROUNDS = 3;
    private static final int[] LOADS = {0, 1, 2, 3, 5, 8, 13, 21, 34, 55, 89};

    /** Caps the time limit so that it fits in a {@code long} of nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final Worlds worlds;
    private final long nanosMax;
    private long began;
    private int runs;
    private Failure best;

    private Shrinker(Worlds worlds, Failure failure, Duration atMost) {
        this.worlds = worlds;
        this.nanosMax = atMost.compareTo(LONGEST) > 0 ? LONGEST.toNanos() : atMost.toNanos();
        this.best = failure;
    }

    /**
     * Returns the smallest failing run found within {@code atMost}. With a zero limit, returns the original failure.
     */
    public static Shrunk shrink(Worlds worlds, Failure failure, Duration atMost) {
        if (atMost.isZero()) {
            return new Shrunk(failure, failure, 0, 0);
        }
        Shrinker shrinker = new Shrinker(worlds, failure, atMost);
        shrinker.began = System.nanoTime();
        shrinker.shrink();
        double seconds = (System.nanoTime() - shrinker.began) / 1e9;
        return new Shrunk(failure, shrinker.best, shrinker.runs, seconds);
    }

    private void shrink() {
        adopt(best.plan().peers(best.peers()));
        shortenFaults();
        for (int round = 0; round < ROUNDS && !isNearDeadline(); round++) {
            long before = size(best);
            fewerPeers();
            lessLoad();
            wholeKinds();
            singleFaults();
            shortenFaults();
            if (size(best) == before) {
                break;
            }
        }
        otherLatencies();
    }

    private static long size(Failure failure) {
        Reduction left = failure.plan().reduction();
        return failure.events()
                + failure.decisions().size()
                + Math.min(left.requestsMax(), 1000)
                + Math.min(left.readsMax(), 1000);
    }

    /** Whether 90% of the time is used. The rest is reserved for trying other latencies. */
    private boolean isNearDeadline() {
        return System.nanoTime() - began > nanosMax - nanosMax / 10;
    }

    // ---- Trying a candidate

    /** Makes the plan the best so far if it fails in the same way, with its own or a few other latencies. */
    private boolean adopt(Plan plan) {
        long timing = best.plan().reduction().timing();
        if (adoptExactly(plan)) {
            return true;
        }
        for (int i = 1; i <= LATENCIES && !isNearDeadline(); i++) {
            if (adoptExactly(plan.reduced(plan.reduction().timing(timing + i)))) {
                return true;
            }
        }
        return false;
    }

    private boolean adoptExactly(Plan plan) {
        Failure failure = attempt(plan);
        if (failure == null || failure.events() > 2 * best.events() + 500) {
            return false;
        }
        best = failure;
        return true;
    }

    private @Nullable Failure attempt(Plan plan) {
        runs++;
        Failure failure = Failure.of(worlds, bounded(plan));
        return failure == null || !failure.rule().equals(best.rule())
                ? null
                : new Failure(
                        plan,
                        failure.rule(),
                        failure.thrown(),
                        failure.events(),
                        failure.peers(),
                        failure.decisions(),
                        failure.lines());
    }

    /** Skips the liveness phase if the failure occurs during the fault phase. */
    private Plan bounded(Plan plan) {
        boolean underFaults = best.events() < best.plan().steps();
        return underFaults ? plan.length(plan.steps(), Math.min(plan.steps(), 2 * best.events() + 500)) : plan;
    }

    private Reduction bestReduction() {
        return best.plan().reduction();
    }

    // ---- Candidates

    private void fewerPeers() {
        for (int peers = 1; peers < best.peers() && !isNearDeadline(); peers++) {
            Plan fewer = best.plan().peers(peers);
            // Fault targets depend on the cluster size, so also retry with all faults enabled.
            if (adopt(fewer)
                    || bestReduction().only() != null
                            && adopt(fewer.reduced(new Reduction(
                                    null,
                                    bestReduction().without(),
                                    bestReduction().requestsMax(),
                                    bestReduction().readsMax(),
                                    bestReduction().timing())))) {
                return;
            }
        }
    }

    private void lessLoad() {
        for (int reads : LOADS) {
            if (reads < bestReduction().readsMax()
                    && !isNearDeadline()
                    && adopt(best.plan()
                            .reduced(bestReduction().load(bestReduction().requestsMax(), reads)))) {
                break;
            }
        }
        for (int requests : LOADS) {
            if (requests < bestReduction().requestsMax()
                    && !isNearDeadline()
                    && adopt(best.plan()
                            .reduced(bestReduction()
                                    .load(requests, bestReduction().readsMax())))) {
                break;
            }
        }
    }

    private Set<String> injectedFaults() {
        Set<String> ids = new TreeSet<>();
        best.decisions().forEach(decision -> ids.add(decision.id()));
        return ids;
    }

    private boolean adoptOnly(Set<String> ids) {
        return adopt(best.plan().reduced(bestReduction().only(ids)));
    }

    private void wholeKinds() {
        if (adoptOnly(new TreeSet<>())) {
            return;
        }
        TreeMap<String, Set<String>> kinds = new TreeMap<>();
        for (Decision decision : best.decisions()) {
            String kind = decision.id().startsWith("t") ? decision.what() : "targeted";
            kinds.computeIfAbsent(kind, _ -> new TreeSet<>()).add(decision.id());
        }
        for (Set<String> kind : kinds.values()) {
            Set<String> others = injectedFaults();
            if (others.removeAll(kind) && !isNearDeadline()) {
                adoptOnly(others);
            }
        }
    }

    /** Delta debugging: omits halves, quarters and so on while the run still fails. */
    private void singleFaults() {
        int parts = 2;
        List<String> ids = new ArrayList<>(injectedFaults());
        while (!ids.isEmpty() && !isNearDeadline()) {
            boolean smaller = false;
            int length = Math.max(1, ids.size() / parts);
            for (int from = 0; from < ids.size() && !isNearDeadline(); from += length) {
                Set<String> others = new TreeSet<>(ids);
                ids.subList(from, Math.min(ids.size(), from + length)).forEach(others::remove);
                if (adoptOnly(others)) {
                    smaller = true;
                    break;
                }
            }
            if (smaller) {
                ids = new ArrayList<>(injectedFaults());
                parts = Math.max(2, parts - 1);
            } else if (length == 1) {
                return;
            } else {
                parts = Math.min(ids.size(), 2 * parts);
            }
        }
    }

    /** Shortens the fault phase if the failure occurs after healing. */
    private void shortenFaults() {
        if (best.events() < best.plan().steps()) {
            return;
        }
        for (int steps : new int[] {0, 50, 100, 200, 400, 700, 1000, 1500, 2000, 3000}) {
            if (steps < best.plan().steps()
                    && !isNearDeadline()
                    && adopt(best.plan().length(steps, best.plan().until()))) {
                return;
            }
        }
    }

    private void otherLatencies() {
        Plan plan = best.plan();
        for (int i = 1; i <= 400 && System.nanoTime() - began < nanosMax; i++) {
            Failure failure = attempt(plan.reduced(plan.reduction().timing(i)));
            if (failure != null && failure.lines() < best.lines()) {
                best = failure;
            }
        }
    }
}
