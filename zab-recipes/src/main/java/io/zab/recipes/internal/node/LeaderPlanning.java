package io.zab.recipes.internal.node;

import io.zab.MountHost;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.WorkCommand;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.StateListener;
import io.zab.recipes.internal.state.Sessions;
import io.zab.recipes.internal.state.work.GroupIndex;
import io.zab.recipes.internal.state.work.Planner;
import io.zab.recipes.internal.state.work.Returns;
import io.zab.recipes.internal.state.work.WorkState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Runs the {@link Planner} on the cluster's leader whenever a group changes, with one plan per group in flight. */
final class LeaderPlanning implements StateListener {
    /** Keeps one record, and the time for which the monitor is held, short. */
    private static final int MOVES_PER_PLAN = 512;

    private static final int PLAN_HEADER_BYTES = 16;
    /** Leaves most of the control lane to releases and session commands. */
    private static final int PLANS_IN_FLIGHT_MAX = 64;

    /** Planning visits every worker. So a group collects its changes for a millisecond per this many workers. */
    private static final int WORKERS_PER_MILLISECOND = 32;

    private final RecipeNode node;
    private final RecipeProcess process;
    private final WorkState work;
    private final Set<String> dirty = new LinkedHashSet<>();
    private final Set<String> inFlight = new HashSet<>();
    private final Set<String> collecting = new HashSet<>();
    /** For each group, when planning began to wait for suspected workers to refute their suspicions. */
    private final Map<String, Long> deferredSince = new HashMap<>();
    /** The workers that are left out of balancing. */
    private final Set<ClaimId> excluded = new HashSet<>();

    private final StartBackoff backoff;
    private boolean scheduled;

    LeaderPlanning(RecipeNode node) {
        this.node = node;
        this.process = node.process();
        this.work = node.parts().work();
        this.backoff = new StartBackoff(process.scheduler());
    }

    @Override
    public void afterRecord() {
        if (node.isLeading() && !work.failedTarget().isNone()) {
            exclude(work.failedTarget());
        }
        if (node.isLeading() && work.failedItem() != 0) {
            String group =
                    Objects.requireNonNull(work.items().get(work.failedItem())).group();
            backoff.onFailure(work.failedItem(), () -> replan(group));
        }
        work.changedGroups().forEach(this::replan);
    }

    /**
     * Leaves a worker out of balancing for the rest time. A worker that cannot start items stays the least loaded one,
     * so it would keep interrupting the items of the others.
     */
    private void exclude(ClaimId worker) {
        String group = work.worker(worker).group();
        if (excluded.add(worker)) {
            process.scheduler().after(work.settingsOf(group).restNanos(), () -> {
                excluded.remove(worker);
                replan(group);
            });
        }
    }

    @Override
    public void onLeading() {
        deferredSince.clear();
        work.indexes().keySet().forEach(this::replan);
    }

    private void replan(String group) {
        GroupIndex index = work.indexes().get(group);
        long millis = index == null || !node.isLeading() ? 0 : index.workers.size() / WORKERS_PER_MILLISECOND;
        if (millis == 0) {
            markDirty(group);
        } else if (collecting.add(group)) {
            process.scheduler().after(TimeUnit.MILLISECONDS.toNanos(millis), () -> {
                collecting.remove(group);
                markDirty(group);
            });
        }
    }

    private void markDirty(String group) {
        // A group with a plan in flight is planned again when that plan completes.
        if (node.isLeading() && !inFlight.contains(group)) {
            dirty.add(group);
        }
        schedulePlan();
    }

    /** Each group is planned in an action of its own, so the scheduler can release the monitor between them. */
    private void schedulePlan() {
        if (!scheduled && !dirty.isEmpty() && inFlight.size() < PLANS_IN_FLIGHT_MAX) {
            scheduled = true;
            process.scheduler().after(0, this::planNext);
        }
    }

    private void planNext() {
        scheduled = false;
        String group = dirty.iterator().next();
        dirty.remove(group);
        plan(group);
        schedulePlan();
    }

    private void plan(String group) {
        GroupIndex index = work.indexes().get(group);
        if (index == null || !node.isLeading()) {
            deferredSince.remove(group);
            return;
        }
        if (awaitsRefutations(group, index)) {
            return;
        }
        int limit = Math.min(
                MOVES_PER_PLAN,
                (process.settings().payloadBytesMax().getAsInt() - PLAN_HEADER_BYTES) / WorkCommand.Move.ENCODED_BYTES);
        List<WorkCommand.Move> moves = nextMoves(group, index, limit);
        if (moves.isEmpty()) {
            return;
        }
        inFlight.add(group);
        process.host()
                .propose(
                        Records.encode(new WorkCommand.Plan(moves)),
                        MountHost.Lane.CONTROL,
                        process.settings().proposeTimeout(),
                        (_, failure) -> process.scheduler().after(failure == null ? 0 : heartbeatNanos(), () -> {
                            inFlight.remove(group);
                            replan(group);
                            schedulePlan();
                        }));
    }

    /** Items return to named workers first, so that the planner sees the loads that result. */
    private List<WorkCommand.Move> nextMoves(String group, GroupIndex index, int limit) {
        Returns returns = new Returns(work, group, index, excluded, limit);
        if (!returns.moves.isEmpty()) {
            return returns.moves;
        }
        List<Planner.Candidate> candidates = candidates(index, returns.pending);
        List<Planner.Piece> unowned = new ArrayList<>();
        for (Collection<Planner.Piece> pieces : returns.unreserved) {
            pieces.stream()
                    .filter(piece -> backoff.allows(piece, candidates))
                    .limit(limit)
                    .forEach(unowned::add);
        }
        unowned.sort(null);
        return Planner.plan(candidates, unowned, index.movesInFlight, limit);
    }

    private long heartbeatNanos() {
        return process.settings().timeouts().heartbeat().toNanos();
    }

    /**
     * A new leader suspects every session. Without this wait, the first worker to refute would get all unowned items.
     * The wait covers only workers that can be expected to refute, and ends after half a follower timeout.
     */
    private boolean awaitsRefutations(String group, GroupIndex index) {
        if (index.workers.keySet().stream().noneMatch(this::isExpectedToRefute)) {
            deferredSince.remove(group);
            return false;
        }
        long now = process.scheduler().now();
        long limit = process.settings().timeouts().followerTimeout().toNanos() / 2;
        if (deferredSince.putIfAbsent(group, now) == null) {
            process.scheduler().at(now + limit, () -> replan(group));
        }
        return now - deferredSince.getOrDefault(group, now) < limit;
    }

    private boolean isExpectedToRefute(ClaimId claim) {
        Sessions sessions = node.state().sessions();
        if (sessions.isEligible(claim)) {
            return false;
        }
        int peer = peerOf(claim);
        int server = node.state().clients().nodeOf(peer);
        boolean replaced = sessions.of(peer).stream().anyMatch(session -> session.id() > claim.session());
        return !replaced
                && server != 0
                && (server == process.settings().self().value()
                        || process.host().isReachable(server));
    }

    private int peerOf(ClaimId claim) {
        return Objects.requireNonNull(node.state().sessions().get(claim.session()))
                .peer();
    }

    private List<Planner.Candidate> candidates(GroupIndex index, boolean returnsPending) {
        // The items of a suspected or draining worker are about to move, so balancing waits until they have.
        boolean settled = !returnsPending && index.workers.keySet().stream().allMatch(work::acceptsItems);
        // The items that a rejoined worker owns in its earlier sessions are about to return to it.
        Map<Long, Long> weightByKey = new HashMap<>();
        index.workers.forEach(
                (claim, share) -> weightByKey.merge(work.worker(claim).key(), share.weight, Long::sum));

        List<Planner.Candidate> candidates = new ArrayList<>();
        index.workers.forEach((claim, share) -> {
            WorkState.Member worker = work.worker(claim);
            // A second worker with a name stands by. It is usually the restarted process, and will inherit the items.
            boolean standsBy =
                    work.extension().hasOlderNamesake(claim) && weightByKey.getOrDefault(worker.key(), 0L) == 0;
            if (work.acceptsItems(claim) && !standsBy) {
                long load = weightByKey.getOrDefault(worker.key(), 0L) + outsideLoad(claim, worker);
                boolean balanced = settled && !excluded.contains(claim);
                candidates.add(
                        new Planner.Candidate(claim, worker.key(), worker.capacity(), load, balanced, share.movable));
            }
        });
        return candidates;
    }

    private int outsideLoad(ClaimId claim, WorkState.Member worker) {
        boolean onLeader = peerOf(claim) == process.settings().self().value();
        return Math.max(
                worker.load(), onLeader ? work.settingsOf(worker.group()).leaderReserve() : 0);
    }
}
