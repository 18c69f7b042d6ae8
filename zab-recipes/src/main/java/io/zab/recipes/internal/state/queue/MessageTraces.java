package io.zab.recipes.internal.state.queue;

import io.zab.Codec;
import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.command.OwnBoundsCommand;
import io.zab.recipes.internal.format.command.TracedOffer;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * The trace contexts of messages. A part of mount version 5. A context lasts exactly as long as its message. It never
 * changes the result of its offer: one that is too long, or that the memory has no capacity for, is left out.
 */
public final class MessageTraces extends RecipeState<TracedOffer> {
    private record Row(String queue, String trace) {
        long charge() {
            return Charges.ROW_BYTES / 2 + 2L * (queue.length() + trace.length());
        }
    }

    private final QueueState queues;
    /** By message id. */
    private final Table<Long, Row> traces =
            new Table<>(Codec.longs(), Codec.records(Row.class), (id, row) -> row.charge(), (id, row) -> row.queue());

    MessageTraces(ReplicatedState state, QueueState queues) {
        super(state, TracedOffer.class);
        this.queues = queues;
    }

    @Override
    protected Object apply(TracedOffer traced) {
        OwnBoundsCommand.KeyedOffer keyed = traced.keyed();
        Object result = keyed.key().isEmpty()
                ? queues.offer(keyed.offer(), false, 0)
                : queues.extension().apply(keyed);
        long id = state.zxid();
        if (!result.equals(id)) {
            return result; // A refused offer and a repeated key have added no message.
        }
        if (traced.time() != TracedOffer.NO_TIME) {
            queues.timedOffers.hold(id, traced.time());
        }
        Row row = new Row(keyed.offer().queue(), traced.trace());
        if (row.trace().length() <= TracedOffer.TRACE_CHARS_MAX
                && state.checkMemory(row.queue(), row.charge()) == null) {
            traces.put(id, row);
        }
        return result;
    }

    /** Returns a message's context; empty if it has none. It never changes, so the caller needs no monitor. */
    public String of(long id) {
        Row row = traces.get(id);
        return row == null ? "" : row.trace();
    }

    /** Returns the current charges by message id. Later changes do not affect them. */
    LongUnaryOperator charges() {
        var rows = traces.rows();
        return id -> {
            Row row = rows.get(id);
            return row == null ? 0 : row.charge();
        };
    }

    void forget(long id) {
        traces.remove(id);
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of(traces);
    }
}
