package io.zab.recipes.internal.state.queue;

import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.DeleteBatch;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.RetryCommand;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.List;

/** Applies an operator's commands to failed messages, and stores their {@link MessageNotes}. A part of mount version 5. */
final class Retries extends RecipeState<RetryCommand> {
    private final QueueState queues;

    Retries(ReplicatedState state, QueueState queues) {
        super(state, RetryCommand.class);
        this.queues = queues;
    }

    @Override
    protected Result apply(RetryCommand command) {
        return switch (command) {
            case RetryCommand.RetryNow retry -> Result.of(retryNow(retry));
            case RetryCommand.ClearDead batch -> clear(batch);
        };
    }

    private boolean retryNow(RetryCommand.RetryNow retry) {
        Message message = queues.messages().get(retry.id());
        boolean waits = message != null && message.queue().equals(retry.queue()) && message.awaitsRetry();
        if (waits) {
            queues.setStatus(retry.id(), Message.Status.READY);
        }
        return waits;
    }

    private Result clear(RetryCommand.ClearDead batch) {
        Refusal refusal = Checks.range("the number of ids", batch.ids().size(), 0, DeleteBatch.TARGETS_MAX);
        if (refusal != null) {
            return refusal;
        }
        MessageTables before = MessageTables.of(queues);
        long count = 0;
        for (long id : batch.ids()) {
            QueueCommand one = batch.redrive()
                    ? new QueueCommand.Redrive(batch.queue(), id)
                    : new QueueCommand.Discard(batch.queue(), id);
            count += before.wasDeadAt(id, batch.seen()) && queues.apply(one).equals(Result.TRUE) ? 1 : 0;
        }
        return Result.of(count);
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return queues.notes.tables();
    }

    @Override
    protected void reindex() {
        queues.notes.reindex();
    }
}
