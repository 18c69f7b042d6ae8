package io.zab.recipes.internal.state.queue;

import io.zab.Codec;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.DeliveryCommand;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.List;

/**
 * The takes whose maxAttempts bounds how often the application sees a message. A part of mount version 4.
 *
 * <p>The process records that it begins such a delivery before it hands the message over. So every delivery that the
 * application saw counts as an attempt, and a lease that ends before that record does not.
 */
public final class DeliveryLimits extends RecipeState<DeliveryCommand> {

    private record Row(boolean begun) {}

    private final QueueState queues;
    private final Table<ClaimId, Row> takes = new Table<>(ClaimId.CODEC, Codec.records(Row.class), (_, _) -> 0);

    DeliveryLimits(ReplicatedState state, QueueState queues) {
        super(state, DeliveryCommand.class);
        this.queues = queues;
    }

    @Override
    protected Result apply(DeliveryCommand command) {
        return switch (command) {
            case DeliveryCommand.Take take -> queues.take(take);
            case DeliveryCommand.Begin(QueueCommand.Extend lease) -> begin(lease);
        };
    }

    private Result begin(QueueCommand.Extend lease) {
        Result result = queues.apply(lease);
        Message message = queues.messages().get(lease.id());
        if (result.equals(Result.TRUE) && message != null) {
            queues.ahead.onBegun(message.taker());
            if (covers(message)) {
                takes.put(message.taker(), new Row(true));
            }
        }
        return result;
    }

    void onTaken(ClaimId take) {
        takes.put(take, new Row(false));
    }

    boolean covers(Message leased) {
        return takes.get(leased.taker()) != null;
    }

    /** Returns whether the application cannot have seen this delivery. */
    boolean isUnseen(Message leased) {
        return covers(leased) && !takes.require(leased.taker()).begun();
    }

    void onTakeEnded(ClaimId take) {
        takes.remove(take);
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(takes);
    }
}
