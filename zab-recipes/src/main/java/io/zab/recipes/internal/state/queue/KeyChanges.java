package io.zab.recipes.internal.state.queue;

import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.KeyChange;
import io.zab.recipes.internal.state.RecipeState;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Table;
import java.util.List;
import java.util.concurrent.TimeUnit;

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
    protected Object apply(KeyChange change) {
        long delayNanos = change instanceof KeyChange.Delay delay ? delay.delayNanos() : 0;
        Refusal refusal = Checks.delay("delay", delayNanos);
        if (refusal != null) {
            return refusal;
        }
        Long id = queues.extension().keysOf(change.queue()).get(change.key());
        if (id == null) {
            return false;
        }
        Message message = queues.messages().get(id);
        if (change instanceof KeyChange.Cancel
                || message == null
                || message.status() == Message.Status.LEASED
                || message.status() == Message.Status.DEAD) {
            queues.extension().release(id);
            return queues.cancel(change.queue(), id);
        }
        if (change instanceof KeyChange.DeliverAt timed) {
            queues.notes.whileDelaying(id, timed.time(), () -> queues.timedOffers.hold(id, timed.time()));
        } else if (delayNanos > 0) {
            long due = state.leaderTimeMillis() + TimeUnit.NANOSECONDS.toMillis(delayNanos);
            queues.notes.whileDelaying(id, due, () -> queues.requeue(id, message.attempts(), delayNanos));
        } else {
            queues.setStatus(id, Message.Status.READY);
        }
        return true;
    }

    @Override
    protected List<Table<?, ?>> tables() {
        return List.of();
    }
}
