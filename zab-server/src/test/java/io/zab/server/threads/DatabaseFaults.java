package io.zab.server.threads;

import io.zab.ClusterAdmin;
import io.zab.PeerId;
import io.zab.Role;
import io.zab.server.threads.RecordingDatabase.Call;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Checks rule D9: while one method of one voter's database throws or hangs, the others serve, and an empty node catches up. */
final class DatabaseFaults {
    private DatabaseFaults() {}

    /** The operation's variant selects the method. */
    static void inject(OperatedRun run, int voter, Operation operation, SplittableRandom choices) {
        if (!run.deployment.hasDatabases) {
            return;
        }
        run.serve();
        run.writeSnapshots(voter, choices);
        int victim = choices.nextInt(4) == 0
                ? voter
                : run.deployment.voters.stream()
                        .filter(id -> run.node(id).status().role() == Role.LEADING)
                        .findFirst()
                        .orElse(voter);
        int other = run.correctVoterOtherThan(victim);
        Incarnation process = run.incarnations.get(victim);
        Call call = Call.values()[operation.variant() % Call.values().length];
        CountDownLatch over = new CountDownLatch(1);
        process.database.faults.put(
                call, operation.kind() == Operation.Kind.DATABASE_HANGS ? () -> hang(over) : () -> fail(process, call));
        try {
            ClusterAdmin admin = run.node(other).admin();
            Duration deadline = Duration.ofSeconds(5);
            CompletableFuture<?> caller = switch (call) {
                case OPEN, RESTORE, CLOSE -> admin.repair(PeerId.of(victim), PeerId.of(other), deadline);
                case DIGEST -> admin.compareReplicas(deadline);
                default -> admin.takeSnapshot(deadline);
            };
            run.supervise("EveryFutureEnds", caller::isDone);
            run.writeSnapshots(other, choices);
            run.replaceObserver(Deployment.STATELESS, choices);
            run.awaitReady("HealthyNodeCatchesUp", Deployment.STATELESS);
            run.serve(other);
        } finally {
            process.database.faults.clear();
            over.countDown();
        }
    }

    /** The failure of a view is no excuse for a stop. */
    private static void fail(Incarnation process, Call call) {
        if (call == Call.SNAPSHOT || call == Call.WRITE || call == Call.DIGEST) {
            throw new IllegalStateException("thrown by a test");
        }
        process.fail();
    }

    private static void hang(CountDownLatch over) {
        try {
            over.await();
        } catch (InterruptedException _) {
            over.countDown();
            Thread.currentThread().interrupt();
        }
    }
}
