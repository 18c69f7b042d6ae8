package io.zab.recipes.internal.format.command;

import io.zab.recipes.internal.format.ClaimId;

/**
 * A consumer's take of a message for which it has no free handler yet. It never waits. The delivery counts only from its
 * {@link DeliveryCommand.Begin}, or from its outcome.
 */
public record TakeAhead(ClaimId claim, String queue, QueueCommand.Bounds bounds, long leaseNanos)
        implements Command, TakeCommand {
    /** A larger message is not taken ahead, which bounds a consumer's memory. */
    public static final int VALUE_BYTES_MAX = 32 << 10;

    public QueueCommand.Take asTake(QueueCommand.Bounds resolved) {
        return new QueueCommand.Take(claim, queue, resolved, leaseNanos, false);
    }
}
