package io.zab.recipes.internal.state.queue;

import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.Result;
import io.zab.recipes.internal.format.command.KeyChange;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Cancels and reschedules messages by their offer keys. A part of mount version 5.
 *
 * <p>Only a delayed or ready message changes. Unless a command has rescheduled its message, it releases the key. So the
 * offer that a caller makes in its place is never taken for a repeat.
 */
final class KeyChanges extends RecipeState<KeyChange> {
    private final QueueState queues;

    KeyChanges(ReplicatedState state, QueueState queues) {
        super(state, KeyChange.class);
        this.queues = queues;
    }

    @Override
    protected Result apply(KeyChange change) {
        return switch (change) {
            case KeyChange.Cancel _ -> change(change, null);
            case KeyChange.DeliverAt timed -> change(change, (id, _) -> hold(id, timed.time()));
            case KeyChange.Delay delay -> {
                long delayNanos = delay.delayNanos();
                Refusal refusal = Checks.delay("delay", delayNanos);
                yield refusal != null ? refusal : change(change, (id, message) -> delay(id, message, delayNanos));
            }
        };
    }

    /** @param reschedule null to cancel the message */
    private Result change(KeyChange change, @Nullable BiConsumer<Long, Message> reschedule) {
        Long id = queues.extension().keysOf(change.queue()).get(change.key());
        if (id == null) {
            return Result.FALSE;
        }
        Message message = queues.messages().get(id);
        if (reschedule == null
                || message == null
                || message.status() == Message.Status.LEASED
                || message.status() == Message.Status.DEAD) {
            queues.extension().release(id);
            return Result.of(queues.cancel(change.queue(), id));
        }
        reschedule.accept(id, message);
        return Result.TRUE;
    }

    private void hold(long id, long time) {
        queues.notes.whileDelaying(id, time, () -> queues.timedOffers.hold(id, time));
    }

    private void delay(long id, Message message, long delayNanos) {
        if (delayNanos > 0) {
            long due = state.leaderTimeMillis() + TimeUnit.NANOSECONDS.toMillis(delayNanos);
            queues.notes.whileDelaying(id, due, () -> queues.requeue(id, message.attempts(), delayNanos));
        } else {
            queues.setStatus(id, Message.Status.READY);
        }
    }
}
