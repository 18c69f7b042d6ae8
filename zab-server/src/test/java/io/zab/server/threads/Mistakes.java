package io.zab.server.threads;

import io.zab.ClusterAdmin;
import io.zab.PeerId;
import io.zab.VoterChange;
import io.zab.ZabNode;
import io.zab.Zxid;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Makes requests that the cluster must refuse. The later operations show that they did no harm. */
final class Mistakes {
    private static final PeerId ABSENT = PeerId.of(9);
    private static final Duration DEADLINE = Duration.ofSeconds(1);

    private Mistakes() {}

    static void make(OperatedRun run, int id, Path missingFolder) {
        ZabNode node = run.node(id);
        ClusterAdmin admin = node.admin();
        Map<String, CompletableFuture<?>> requests = Map.of(
                "adding an absent node", admin.change(VoterChange.create().add(ABSENT.value()), DEADLINE),
                "a repair from an absent node", admin.repair(node.status().id(), ABSENT, DEADLINE),
                "a transfer to an absent node", node.transferLeadership(ABSENT),
                "a backup into a missing folder", admin.backup(missingFolder.resolve("backup"), DEADLINE),
                "a read of a future position", node.readAtLeast(Zxid.of(1 << 28, 1), () -> true, DEADLINE),
                "an oversized write", node.propose(new byte[17 << 20], DEADLINE));
        requests.forEach((name, request) -> {
            run.supervise("EveryFutureEnds", request::isDone);
            run.order.check(request.isCompletedExceptionally(), "MistakesAreRefused", "node %d accepted %s", id, name);
        });
    }
}
