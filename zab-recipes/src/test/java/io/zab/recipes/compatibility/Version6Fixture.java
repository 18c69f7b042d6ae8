package io.zab.recipes.compatibility;

import static io.zab.recipes.compatibility.RecipeFixture.LONG;

import io.zab.Codec;
import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.BudgetCommand;
import io.zab.recipes.internal.format.command.Command;
import io.zab.recipes.internal.format.command.DeliveryCommand;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.format.command.TakeAhead;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.node.console.Purge;
import io.zab.recipes.internal.process.Claim;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.process.queue.QueueHandle;
import io.zab.recipes.queue.OfferOptions;
import io.zab.recipes.queue.WorkQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The part of a recipe fixture that needs version 6 of the mount: an evicted trace, and a purged message whose handler runs.
 *
 * <p>This class is also compiled against the baseline release. The names are stored in the fixtures and must not change.
 */
final class Version6Fixture {
    /** The file with the purged message's id and token. The fixtures before 0.7.0 lack it. */
    static final String LEASE = "lease-6.txt";

    private static final String PURGED = "purged";
    private static final String NAMESPACE = "tight";

    private Version6Fixture() {}

    static WorkQueue<String> purged(Coordination zab) {
        return zab.queue(PURGED, Codec.strings());
    }

    static WorkQueue<String> traced(Coordination zab) {
        return zab.inNamespace(NAMESPACE).queue("traced", Codec.strings());
    }

    static void write(Coordination zab, Path out) throws IOException {
        RecipeNode node = RecipeNode.of(zab);
        for (String value : List.of("keeps its trace", "loses its trace")) {
            var offer = ((QueueHandle<String>) traced(zab)).prepareOffer(value, OfferOptions.defaults());
            offer.setTrace(Version5Fixture.TRACE);
            offer.submit().join();
        }
        long used = node.process().callLocked(() -> node.state().usage().of(NAMESPACE));
        submit(zab, new BudgetCommand.SetQuota(NAMESPACE, used - 1));

        purged(zab).offer("running").join();
        View.Taken taken = takeAhead(node.process());
        long token = taken.message().token();
        Purge.of("messages", PURGED, "").run(node, Long.MAX_VALUE).join();
        submit(zab, new DeliveryCommand.Begin(new QueueCommand.Extend(taken.id(), token, LONG.toNanos())));
        Files.write(out.resolve(LEASE), List.of(Long.toString(taken.id()), Long.toString(token)));
    }

    static void raiseQuota(Coordination zab) {
        submit(zab, new BudgetCommand.SetQuota(NAMESPACE, 1 << 20));
    }

    static void failPurgedMessage(Coordination zab, Path root) throws IOException {
        List<String> lease = Files.readAllLines(root.resolve(LEASE));
        submit(zab, new QueueCommand.Nack(Long.parseLong(lease.get(0)), Long.parseLong(lease.get(1)), 0));
    }

    /** A real consumer would take ahead only if its handlers happened to be quick. */
    private static View.Taken takeAhead(RecipeProcess owner) {
        CompletableFuture<View.Taken> taken = new CompletableFuture<>();
        owner.runLocked(() -> owner.claims().add(new Claim(owner) {
            @Override
            protected byte[] command(ClaimId claim) {
                return Records.encode(new TakeAhead(claim, PURGED, QueueCommand.Bounds.DEFAULTS, LONG.toNanos()));
            }

            @Override
            protected void refresh() {
                if (process.views().claim(claimId()) instanceof View.Taken granted) {
                    taken.complete(granted);
                }
            }

            @Override
            protected void fail(Throwable failure) {
                taken.completeExceptionally(failure);
            }
        }));
        return taken.orTimeout(1, TimeUnit.MINUTES).join();
    }

    private static void submit(Coordination zab, Command command) {
        RecipeNode.of(zab)
                .process()
                .submit(null, command, RecipeProcess::noResult)
                .join();
    }
}
