package io.zab.server.threads;

import io.zab.ClusterAdmin;
import io.zab.PeerId;
import io.zab.ReplicaComparison;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;

/** Deploys wrong releases, and compares and repairs replicas. At most one node is wrong at a time. */
final class Repairs {
    private static final int NONE = 0;

    private final OperatedRun run;
    private final Set<PeerId> everWrong = new TreeSet<>();
    private int wrong = NONE;

    Repairs(OperatedRun run) {
        this.run = run;
    }

    /** Whether the node has run a wrong release, and has not been repaired since. */
    boolean isWrong(int id) {
        return id == wrong;
    }

    /** The wrong state is gone with the disk, so the next operation waits for the node's readiness again. */
    void onDiskReplaced(int id) {
        wrong = isWrong(id) ? NONE : wrong;
    }

    /** A rollout continues as soon as its first node is ready, so a wrong node must never be. */
    void rollOutWrongRelease(int id, SplittableRandom choices) {
        Release current = run.deployment.release;
        deployWrong(id, choices.nextBoolean() ? current : current.withNextVersion());
        run.supervise("WrongNodeIsSuspended", () -> {
            run.order.check(
                    !run.isReady(id),
                    "WrongReleaseStopsAtFirstNode",
                    "node %d is ready with %s",
                    id,
                    run.deployment.releaseOf(id));
            return isSuspended(id);
        });
        run.deploy(id, current);
        repairWrongNode();
    }

    /** Undoes a wrong release after a comparison has found it. The wrong state stays during the next operations. */
    void outvote(int id, SplittableRandom choices) {
        deployWrong(id, run.deployment.release);
        int other = run.correctVoterOtherThan(id);
        run.retry(
                "WrongNodeIsSuspended",
                deadline -> run.node(other).admin().compareReplicas(deadline),
                _ -> isSuspended(id));
        run.writeSnapshots(other, choices);
        run.deploy(id, run.deployment.release);
    }

    void outvoteAndRepair(int id, SplittableRandom choices) {
        outvote(id, choices);
        repairWrongNode();
    }

    private void deployWrong(int id, Release release) {
        repairWrongNode();
        run.serve();
        wrong = id;
        run.deploy(id, release.withBug());
        everWrong.add(run.node(id).status().id());
    }

    private boolean isSuspended(int id) {
        return run.node(id).admin().suspendedReason() != null;
    }

    void repairWrongNode() {
        if (run.incarnations.containsKey(wrong)) {
            repair(wrong, false);
        }
        wrong = NONE;
    }

    void repair(int id, boolean forced) {
        int source = run.correctVoterOtherThan(id);
        // A forced repair waits for a comparison that no other cuts short, which a slow machine may never give it.
        AtomicBoolean forceOnce = new AtomicBoolean(forced);
        run.retry("RepairCompletes", deadline -> {
            ClusterAdmin admin = run.node(source).admin();
            PeerId target = run.node(id).status().id();
            return forceOnce.getAndSet(false)
                    ? admin.forceRepair(target, PeerId.of(source), deadline)
                    : admin.repair(target, PeerId.of(source), deadline);
        });
        if (isWrong(id)) {
            wrong = NONE;
        }
        run.serve(id);
    }

    void compare(int id) {
        run.retry("AllAreCompared", deadline -> run.node(id).admin().compareReplicas(deadline), result -> {
            run.order.check(wrong != NONE || result.differences().isEmpty(), "CorrectReplicasAgree", "%s", result);
            return result.checked().size() >= run.incarnations.size();
        });
    }

    /** A node's last comparison may be older than a repair, so this ignores the account of any node that was wrong. */
    void checkLastComparisons() {
        for (Incarnation each : run.incarnations.values()) {
            ReplicaComparison last = each.node.admin().lastComparison();
            run.order.check(
                    last == null || last.differences().stream().allMatch(this::isExplained),
                    "CorrectReplicasAgree",
                    "%s",
                    last);
        }
    }

    private boolean isExplained(ReplicaComparison.Difference difference) {
        return difference.mount().equals(Account.NAME)
                && difference.sides().stream()
                                .filter(side -> !everWrong.containsAll(side))
                                .count()
                        <= 1;
    }
}
