package io.zab.recipes.internal.node;

import static io.zab.recipes.internal.process.RecipeLog.LOG;

import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Message;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.QueueCommand.Bounds;
import io.zab.recipes.internal.state.queue.QueueState;
import io.zab.recipes.queue.QueueStats;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Logs dead letters and full queues, on the leader and on the node of the consumer or the sender. It also remembers which
 * queues are full, because the bounds belong to each offer and the state does not keep them. The caller holds the monitor.
 */
public final class QueueWarnings implements QueueState.Listener {
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final int QUEUES_MAX = 1_024;

    /** A queue's last refusal, with its length at that time. */
    private record Refused(long atNanos, long messages, long warnedAtNanos) {}

    private final RecipeNode node;
    private final Map<String, Refused> refused = new HashMap<>();

    QueueWarnings(RecipeNode node) {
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

    @Override
    public void onFull(String queue, Refusal refusal) {
        long now = node.process().scheduler().now();
        Refused last = refused.get(queue);
        boolean warns = last == null || now - last.warnedAtNanos >= REPEAT_NANOS;
        if (warns) {
            refused.values().removeIf(each -> now - each.atNanos >= REPEAT_NANOS);
            // A node that replays its log sees old refusals.
            if ((last == null && refused.size() >= QUEUES_MAX)
                    || node.process().host().notReadyReason() != null) {
                return;
            }
            if (node.isLeading()
                    || node.state().proposer()
                            == node.process().settings().self().value()) {
                LOG.warn("An offer was refused, because {}", refusal.message());
            }
        }
        refused.put(queue, new Refused(now, length(queue), last == null || warns ? now : last.warnedAtNanos));
    }

    /**
     * Returns whether a queue holds the most messages that it was created for, or has lately refused an offer at about its
     * present length. A queue whose consumers keep it just below a bound thus stays full.
     */
    public boolean isFull(String queue) {
        long messages = length(queue);
        Bounds created = node.parts().queues().boundsOf(queue);
        Refused last = refused.get(queue);
        return (created != null && messages == created.maxMessages())
                || (last != null
                        && node.process().scheduler().now() - last.atNanos < REPEAT_NANOS
                        && Math.abs(messages - last.messages) <= last.messages / 10);
    }

    private long length(String queue) {
        QueueStats stats = node.parts().queues().stats(queue);
        return (long) stats.ready() + stats.delayed() + stats.leased() + stats.dead();
    }
}
