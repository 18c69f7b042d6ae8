package io.zab.recipes.internal.node;

import io.zab.recipes.Coordination;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.state.queue.QueueState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a new dead letter on the leader and on its last consumer's node. A node that replays its log is neither. */
final class DeadLetterLog implements QueueState.DeathListener {
    private static final Logger LOG = LoggerFactory.getLogger(Coordination.class);

    private final RecipeNode node;

    DeadLetterLog(RecipeNode node) {
        this.node = node;
    }

    @Override
    public void onDied(long id, Message leased, String cause) {
        if (node.isLeading()
                || leased.taker().session() == node.process().session().id()) {
            LOG.warn(
                    "Message {} of {} is a dead letter after attempt {}. Redrive or discard it. Cause: {}",
                    id,
                    Kind.QUEUE.named(leased.queue()),
                    leased.attempts(),
                    cause);
        }
    }
}
