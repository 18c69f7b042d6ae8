package io.zab.server.threads;

import io.zab.Codec;
import io.zab.recipes.LimitExceededException;
import io.zab.recipes.internal.node.console.Operations;
import io.zab.recipes.internal.node.console.OperatorAction;
import io.zab.recipes.queue.QueueOptions;
import io.zab.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** Fills one namespace up to a lowered budget or a quota. The following operations run on a full cluster, until it is drained. */
final class Backlogs {
    private static final byte[] MESSAGE = new byte[50_000];

    private Backlogs() {}

    static void fill(OperatedRun run, int id, SplittableRandom choices) {
        run.serve();
        boolean quota = choices.nextBoolean();
        run.retry("LimitIsSet", _ -> setLimit(run, id, quota, "1MB"));
        for (int size : new int[] {MESSAGE.length, 5000, 500}) {
            run.retry(
                    "FullClusterRefuses",
                    _ -> queue(run, id)
                            .offer(new byte[size])
                            .handle((_, failure) -> failure instanceof LimitExceededException),
                    refused -> refused);
        }
        run.retry("NeighbourWrites", _ -> run.recipes(id).config().put("billing:limit", new byte[2000]));
        run.retry("LocksWorkWhenFull", _ -> run.recipes(id).config().put("mail:shedlock/locks/report", new byte[2000]));
    }

    static CompletableFuture<?> setLimit(OperatedRun run, int id, boolean quota, String size) {
        return new Operations(run.recipes(id), "test")
                .perform(
                        quota ? OperatorAction.QUOTA : OperatorAction.BUDGET,
                        quota ? "mail" : "",
                        Operations.ABSENT,
                        Operations.ABSENT,
                        size);
    }

    static void expectHeldBudget(OperatedRun run, int id) {
        run.retry(
                "HeldCallNamesTheStep",
                _ -> setLimit(run, id, false, "1MB").handle((_, failure) -> String.valueOf(failure)),
                failure -> failure.contains("zab finish-upgrade"));
    }

    static void drain(OperatedRun run, int id) {
        run.serve();
        run.retry(
                "BacklogDrains",
                _ -> {
                    WorkQueue<byte[]> queue = queue(run, id);
                    return queue.take(Workload.DEADLINE, Duration.ZERO)
                            .thenCompose(taken ->
                                    taken.isPresent() ? taken.get().ack() : CompletableFuture.completedFuture(false))
                            .thenCompose(_ -> queue.stats());
                },
                stats -> stats.bytes() == 0);
        run.retry("DrainedClusterAccepts", _ -> queue(run, id).offer(MESSAGE));
    }

    private static WorkQueue<byte[]> queue(OperatedRun run, int id) {
        return run.recipes(id)
                .queue("mail:out", Codec.bytes(), QueueOptions.defaults().maxAttempts(1000));
    }
}
