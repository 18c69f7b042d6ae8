package io.zab.http.internal.page;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Collects the steps of one node, or of several nodes on one host, and finds the last failover in them. A failover ends
 * when a node is ready in a new epoch. The first election and a follower's return do not count. Thread-safe.
 */
public final class FailoverHistory {
    static final int STEPS_MAX = 1_024;

    /** The kinds of step with which the demo takes a node away. */
    private static final Set<String> FAULTS = Set.of("KILLED", "PAUSED", "SHUT_DOWN");

    /** An older fault is not taken for the cause of an election. */
    private static final long FAULT_AGE_MAX_MICROS = 10_000_000;

    /**
     * A completed failover.
     *
     * @param at when it began, in milliseconds since 1970
     * @param epoch the new epoch
     * @param leader the new leader
     * @param millis the time until the first node was ready again
     * @param steps the steps, oldest first
     */
    public record Failover(long at, long epoch, int leader, double millis, List<Moment> steps) {}

    /** A {@link Step}, timed from the beginning of its failover. */
    public record Moment(double millis, int node, String kind, String text) {}

    private final NavigableSet<Step> steps = new TreeSet<>(Comparator.comparingLong(Step::micros)
            .thenComparingInt(Step::node)
            .thenComparing(Step::kind)
            .thenComparing(Step::text));
    private long firstEpoch = Long.MAX_VALUE;
    private @Nullable Failover last;

    /** Adds steps. They may repeat earlier ones, and may arrive late. */
    public synchronized void add(List<Step> reported) {
        if (!steps.addAll(reported)) {
            return;
        }
        Step ready = null;
        for (Step step : steps) {
            if (isReady(step)) {
                firstEpoch = Math.min(firstEpoch, step.epoch());
                ready = ready == null || step.epoch() > ready.epoch() ? step : ready;
            }
        }
        if (ready != null && ready.epoch() > firstEpoch) {
            Failover found = endingAt(ready);
            // Keep the earlier result once some of its steps have been dropped.
            if (last == null
                    || found.epoch() > last.epoch()
                    || found.at() <= last.at() && found.epoch() == last.epoch()) {
                last = found;
            }
        }
        while (steps.size() > STEPS_MAX) {
            steps.pollFirst();
        }
    }

    /** Returns the last failover, or null if there has been none. */
    public synchronized @Nullable Failover last() {
        return last;
    }

    private Failover endingAt(Step ready) {
        Step origin = origin(ready);
        Set<Integer> involved = steps.subSet(origin, true, ready, true).stream()
                .filter(step -> !FAULTS.contains(step.kind()))
                .map(Step::node)
                .collect(Collectors.toCollection(HashSet::new));
        List<Moment> moments = new ArrayList<>();
        for (Step step : steps.tailSet(origin, true)) {
            // After the first node is ready, follow the others that took part until they are ready or taken away.
            boolean late = step.micros() > ready.micros();
            if (late && (FAULTS.contains(step.kind()) || step.kind().equals("STARTED"))) {
                involved.remove(step.node());
            }
            if ((!late || involved.contains(step.node())) && !step.kind().equals("FIRST_WRITE")) {
                moments.add(new Moment(millis(origin, step), step.node(), step.kind(), step.text()));
            }
            if (isReady(step)) {
                involved.remove(step.node());
            }
        }
        return new Failover(
                origin.micros() / 1_000, ready.epoch(), ready.leader(), millis(origin, ready), List.copyOf(moments));
    }

    /** Returns the fault that caused the election before {@code ready}, or else the election's first step. */
    private Step origin(Step ready) {
        Step first = ready;
        for (Step step : steps.headSet(ready, false).descendingSet()) {
            if (isReady(step) || step.kind().equals("HAND_OVER_GIVEN_UP")) {
                break;
            }
            if (step.kind().equals("LOOKING") || step.kind().equals("HANDING_OVER")) {
                first = step;
            }
        }
        for (Step step : steps.headSet(first, false).descendingSet()) {
            if (isReady(step) || first.micros() - step.micros() > FAULT_AGE_MAX_MICROS) {
                break;
            }
            if (FAULTS.contains(step.kind())) {
                return step;
            }
        }
        return first;
    }

    private static boolean isReady(Step step) {
        return step.kind().equals("READY");
    }

    private static double millis(Step from, Step to) {
        return (to.micros() - from.micros()) / 1e3;
    }
}
