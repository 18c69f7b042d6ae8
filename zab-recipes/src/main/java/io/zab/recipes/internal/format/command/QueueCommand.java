package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import io.zab.recipes.internal.format.ClaimId;
import io.zab.recipes.queue.QueueOptions;

/** The commands of the queues. */
public sealed interface QueueCommand extends Command {
    /** The replicated form of {@link QueueOptions}. */
    record Bounds(int maxMessages, long maxBytes, int maxAttempts) {
        /** In a client's command: the bounds that the queue was created with, or else {@link #DEFAULTS}. */
        public static final Bounds INHERITED = new Bounds(0, 0, 0);

        /** Mount version 4 depends on these values. */
        public static final Bounds DEFAULTS = new Bounds(100_000, 64L << 20, 10);

        public String describe() {
            return "maxMessages=" + maxMessages + " maxBytes=" + maxBytes + " maxAttempts=" + maxAttempts;
        }
    }

    @Tag(1)
    record Offer(String queue, Bounds bounds, int priority, long delayNanos, byte[] value)
            implements QueueCommand, OfferCommand {
        public Offer with(Bounds other) {
            return new Offer(queue, other, priority, delayNanos, value);
        }
    }

    @Tag(2)
    record Take(ClaimId claim, String queue, Bounds bounds, long leaseNanos, boolean queues)
            implements QueueCommand, TakeCommand {}

    @Tag(3)
    record Ack(long id, long token) implements QueueCommand {}

    @Tag(4)
    record Nack(long id, long token, long delayNanos) implements QueueCommand {}

    @Tag(5)
    record Extend(long id, long token, long leaseNanos) implements QueueCommand {}

    @Tag(6)
    record Redrive(String queue, long id) implements QueueCommand {}

    @Tag(7)
    record Discard(String queue, long id) implements QueueCommand {}
}
