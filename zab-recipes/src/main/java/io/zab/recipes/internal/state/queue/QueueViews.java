package io.zab.recipes.internal.state.queue;

import io.zab.recipes.Limits;
import io.zab.recipes.internal.format.Answer;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Query;
import io.zab.recipes.internal.format.View;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.state.ReplicatedState;
import java.util.Objects;

/** Computes the queues' views from a node's state. */
public final class QueueViews {
    private QueueViews() {}

    static View.OfClaim take(QueueState queues, ClaimId claim) {
        long id = queues.messageOf(claim);
        if (id == 0) {
            return new View.Present(claim);
        }
        Message message = Objects.requireNonNull(queues.messages().get(id));
        boolean limited = queues.limits.covers(message);
        // The process compares a limited take's attempt with maxAttempts, so a later attempt shows only those that
        // count.
        return new View.Taken(
                id,
                limited && message.attempts() > 1 ? message : queues.ahead.asDelivered(id, message),
                queues.attempts.crashes(id),
                queues.attempts.isIsolated(id),
                limited,
                true);
    }

    public static Answer deadLetters(QueueState queues, Query.DeadLetters query) {
        MessageTables tables = MessageTables.of(queues);
        return Answer.of(
                queues
                        .deadLetters(query.name(), query.afterId(), Math.min(query.max(), Limits.PAGE_ENTRIES))
                        .entrySet()
                        .stream()
                        .map(dead -> new View.Dead(
                                dead.getKey(),
                                dead.getValue(),
                                queues.attempts.crashes(dead.getKey()),
                                tables.cause(dead.getKey()))));
    }

    public static Answer bounds(QueueState queues, String name) {
        QueueCommand.Bounds bounds = queues.boundsOf(name);
        return bounds == null ? Answer.NONE : Answer.of(new View.CreatedWith(bounds));
    }

    public static Answer load(ReplicatedState state, QueueState queues, String name, int freeBytesMax) {
        // The budget, quota and margin have no closed form together.
        long free = 0;
        for (long step = Integer.highestOneBit(freeBytesMax); step > 0; step /= 2) {
            free += state.checkMemory(name, free + step) == null ? step : 0;
        }
        QueueIndex index = queues.indexOf(name);
        return Answer.of(new View.QueueLoad(
                index.messages(),
                index.bytes(),
                queues.extension().keysOf(name).size(),
                !index.leases.isEmpty() || !index.waiters.isEmpty(),
                free));
    }
}
