package io.zab.server.threads;

import io.zab.recipes.LimitExceededException;
import io.zab.recipes.internal.node.RecipeNode;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Deploys a release whose heap is too small for the state, or barely holds it, and takes it back. */
final class SmallHeaps {
    private static final byte[] VALUE = new byte[100_000];
    private static final long SMALL_BYTES = 1 << 20;
    private static final Duration REPORTS = Duration.ofSeconds(3);

    private final OperatedRun run;

    SmallHeaps(OperatedRun run) {
        this.run = run;
    }

    void deployAndUndo(int canary, boolean everywhere, SplittableRandom choices) {
        run.serve();
        int other = run.correctVoterOtherThan(canary);
        run.retry("LimitIsSet", _ -> Backlogs.setLimit(run, other, false, "default"));
        for (int left = choices.nextInt(9, 16); left > 0; left--) {
            String key = "bulk:" + left;
            run.retry("NeighbourWrites", _ -> run.recipes(other).config().put(key, VALUE));
        }
        List<Integer> reached = everywhere ? run.deployment.voters : List.of(canary);
        reached.forEach(id -> run.deploy(id, run.deployment.release.withHeap(1)));
        if (everywhere) {
            reached.forEach(id -> run.awaitReady("FullClusterServes", id));
            run.supervise("FullClusterRefuses", () -> clusterLimit(other) <= SMALL_BYTES);
            write("FullClusterRefuses", other, accepted -> !accepted);
        } else {
            checkCanary(canary, other, choices);
        }
        for (int id : reached) {
            run.deploy(id, run.deployment.release);
            run.awaitReady("UndoneRolloutServesAgain", id);
        }
        run.supervise("UndoneRolloutServesAgain", () -> clusterLimit(other) > SMALL_BYTES);
        write("UndoneRolloutServesAgain", other, accepted -> accepted);
        run.retry("BacklogDrains", _ -> deleteAll(other));
    }

    /** Polling with writes instead would fill the change log, and with it every snapshot on the simulated disks. */
    private long clusterLimit(int id) {
        RecipeNode node = RecipeNode.of(run.recipes(id));
        return node.process().callLocked(node.state().budget()::limit);
    }

    private void checkCanary(int canary, int other, SplittableRandom choices) {
        run.supervise("CanaryCatchesUp", () -> run.node(canary).status().ready());
        run.loadUntil(REPORTS, () -> false, choices);
        write("NeighbourWrites", other, accepted -> {
            run.order.check(accepted, "SmallCanaryLowersNoLimit", "node %d is full since %d shrank", other, canary);
            return true;
        });
        run.order.check(!run.isReady(canary), "SmallCanaryIsNotReady", "node %d is ready", canary);
    }

    /** Writes more than the small heap has free, until the limit's answer is the expected one. */
    private void write(String invariant, int id, Predicate<Boolean> expected) {
        run.retry(
                invariant,
                _ -> run.recipes(id)
                        .config()
                        .delete("bulk:0")
                        .thenCompose(_ -> run.recipes(id)
                                .config()
                                .put("bulk:0", new byte[2 * VALUE.length])
                                .thenApply(_ -> true))
                        .exceptionallyCompose(failure -> failure.getCause() instanceof LimitExceededException
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.failedFuture(failure)),
                expected);
    }

    private CompletableFuture<?> deleteAll(int id) {
        var txn = run.recipes(id).config().txn();
        for (int i = 0; i < 16; i++) {
            txn = txn.delete("bulk:" + i);
        }
        return txn.commit();
    }
}
