package io.zab.recipes.internal.node.console;

import io.zab.OutcomeUnknownException;
import io.zab.recipes.internal.format.command.Command;
import io.zab.recipes.internal.format.command.Records;
import io.zab.recipes.internal.process.RecipeProcess;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Changes many entries for an operator. Only one batch is in flight, so other requests never wait behind more. */
final class Batches<T> {
    private final CompletableFuture<Long> result = new CompletableFuture<>();
    private final RecipeProcess process;
    private final Iterator<T> entries;
    private final Function<Iterator<T>, Command> nextBatch;

    /** @param nextBatch consumes at least one entry. The result of its command is a count or a boolean */
    Batches(RecipeProcess process, Iterator<T> entries, Function<Iterator<T>, Command> nextBatch) {
        this.process = process;
        this.entries = entries;
        this.nextBatch = nextBatch;
    }

    /** Completes with the number of changed entries. */
    CompletableFuture<Long> run() {
        proceed(0);
        return result;
    }

    private void proceed(long changed) {
        if (!entries.hasNext()) {
            result.complete(changed);
            return;
        }
        CompletableFuture<Long> total = propose(nextBatch.apply(entries)).thenApply(count -> changed + count);
        var _ = total.thenAcceptAsync(this::proceed, process.host()::dispatch).whenComplete((_, failure) -> {
            if (failure != null) {
                result.completeExceptionally(changed == 0 ? failure : stopped(changed, failure));
            }
        });
    }

    private CompletableFuture<Long> propose(Command command) {
        byte[] record = Records.encode(command);
        return process.operation(
                completion -> process.proposeWithPriority(record, completion),
                applied -> applied instanceof Long count ? count : applied.equals(true) ? 1L : 0L);
    }

    /** The batch's own failure may claim that nothing was changed. */
    private static OutcomeUnknownException stopped(long changed, Throwable failure) {
        return new OutcomeUnknownException("The action stopped after at least " + changed
                + " entries. Run it again. Its last batch failed with: "
                + Objects.requireNonNullElse(failure.getCause(), failure).getMessage());
    }
}
