package io.zab.recipes.internal.node.console;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.command.Command;
import io.zab.recipes.internal.format.command.RetryCommand;
import io.zab.recipes.internal.node.RecipeNode;
import io.zab.recipes.internal.process.RecipeProcess;
import io.zab.recipes.internal.state.queue.MessageTables;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The dead letters that an operator has seen in a list.
 *
 * @param filter text that a cause must contain, in any case
 * @param seen the list's zxid. A message that died later is left out, so a redriven one is never selected again
 */
public record DeadLetters(String queue, String filter, long seen) {
    /** Keeps a record small enough for the priority lane, so that it gets through beside an import. */
    private static final int IDS_MAX = 400;
    /** Exceeds the encoding of a batch without ids. */
    private static final int OVERHEAD_BYTES = Limits.NAME_BYTES + 64;

    private Stream<Long> ids(MessageTables tables) {
        return Row.stream(tables.messages())
                .filter(row -> row.value().queue().equals(queue))
                .map(row -> row.key())
                .filter(id -> tables.wasDeadAt(id, seen) && Row.matches(tables.cause(id), filter));
    }

    /** Redrives or discards them in batches, and completes with their number. */
    public CompletableFuture<Long> clear(RecipeNode node, boolean redrive) {
        RecipeProcess process = node.process();
        return process.read(() -> MessageTables.of(node.parts().queues()), MessageTables.class::cast)
                .thenCompose(tables ->
                        new Batches<>(process, ids(tables).iterator(), ids -> nextBatch(process, ids, redrive)).run());
    }

    private Command nextBatch(RecipeProcess process, Iterator<Long> ids, boolean redrive) {
        int fit = (process.settings().payloadBytesMax().getAsInt() - OVERHEAD_BYTES) / Long.BYTES;
        return new RetryCommand.ClearDead(queue, redrive, seen, next(ids, Math.min(fit, IDS_MAX)));
    }

    private static List<Long> next(Iterator<Long> ids, int max) {
        List<Long> batch = new ArrayList<>();
        do {
            batch.add(ids.next());
        } while (batch.size() < max && ids.hasNext());
        return batch;
    }
}
