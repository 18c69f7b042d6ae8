package io.zab.server.threads;

import io.zab.Mount;
import io.zab.StartException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Rolls correct releases out and back, one node at a time. */
final class Rollouts {
    private static final String UNDONE = "UndoneRolloutServesAgain";

    private final OperatedRun run;

    /** No id is used twice, because a mount becomes active once every voter has run with it. */
    private int lastMount = 1;

    private boolean holdsZab;

    Rollouts(OperatedRun run) {
        this.run = run;
    }

    /** Returns whether the recipes still have their previous version. */
    boolean holdsZab() {
        return holdsZab;
    }

    void upgradeZabAndHold(SplittableRandom choices) {
        Mount<?, ?, ?> previous = run.recipes(1).mount();
        run.supervise("ClusterStarts", () -> previous.activeVersion() == previous.version());
        holdsZab = true;
        run.deployment.holdsUpgrades = true;
        rollOut(run.deployment.release.withPreviousZab(false), choices);
    }

    void upgrade(SplittableRandom choices) {
        Release current = run.deployment.release;
        Release next = switch (choices.nextInt(4)) {
            case 0 -> current.withNextVersion();
            case 1 -> current.withMount(++lastMount);
            case 2 -> current.withHeap(8 << choices.nextInt(4));
            default -> current.withLimits(Math.min(4, current.payloadMib() + 1), choices.nextInt(307, 400));
        };
        run.serve();
        rollOut(next, choices);
        finishUpgrade();
    }

    void finishUpgrade() {
        Release next = run.deployment.release;
        int voter = run.correctVoterOtherThan(0);
        run.order.check(
                !holdsZab || !hasNewestRecipes(voter), "HeldUpgradeWaits", "node %d has the newest recipes", voter);
        if (run.deployment.holdsUpgrades) {
            run.retry(
                    "ReleaseBecomesActive", deadline -> run.node(voter).admin().finishUpgrade(deadline));
        }
        run.supervise(
                "ReleaseBecomesActive",
                () -> run.activeVersion(voter) == next.version()
                        && hasNewestRecipes(voter)
                        && run.node(voter).payloadBytesMax() == next.payloadMib() << 20);
        if (holdsZab) {
            holdsZab = false;
            run.services.deploy(0);
            run.services.deploy(1);
        }
    }

    private boolean hasNewestRecipes(int id) {
        Mount<?, ?, ?> recipes = run.recipes(id).mount();
        return recipes.activeVersion() == recipes.version();
    }

    /** Observers go first, because one that returns with a lower version than the active one stops. */
    private void rollOut(Release release, SplittableRandom choices) {
        for (int id : List.copyOf(run.incarnations.descendingKeySet())) {
            run.burst(choices);
            run.deploy(id, release);
            run.awaitReady("RolloutCompletes", id);
        }
        run.deployment.release = release;
        run.deployment.releases.clear();
    }

    void undoCanary(int id, SplittableRandom choices) {
        run.serve();
        // While the upgrade of zab is held, its previous release must still start.
        run.deploy(id, run.deployment.release.withMount(++lastMount).withPreviousZab(holdsZab));
        run.awaitReady("RolloutCompletes", id);
        run.load(choices);
        undo(List.of(id));
    }

    void undoPayload(SplittableRandom choices) {
        Release current = run.deployment.release;
        rollOutAndUndo(current.withLimits(choices.nextInt(12, 17), current.budgetMib()), choices);
    }

    /** The release brings the setting that makes it reversible, and later releases keep that. */
    void undoMount(SplittableRandom choices) {
        run.deployment.holdsUpgrades = true;
        rollOutAndUndo(run.deployment.release.withMount(++lastMount), choices);
    }

    /** A voter may halt the rollout by refusing to start or to become ready. */
    private void rollOutAndUndo(Release release, SplittableRandom choices) {
        run.serve();
        List<Integer> reached = new ArrayList<>();
        for (int id : run.deployment.voters) {
            reached.add(0, id);
            try {
                run.deploy(id, release);
            } catch (StartException _) {
                break;
            }
            run.loadUntil(Duration.ofSeconds(10), () -> run.isReady(id), choices);
            if (!run.isReady(id)) {
                break;
            }
        }
        run.loadUntil(Duration.ofSeconds(3), () -> false, choices);
        undo(reached);
    }

    private void undo(List<Integer> nodes) {
        for (int id : nodes) {
            run.deploy(id, run.deployment.release);
            run.awaitReady(UNDONE, id);
        }
        List.copyOf(run.incarnations.keySet()).forEach(id -> run.awaitReady(UNDONE, id));
    }
}
