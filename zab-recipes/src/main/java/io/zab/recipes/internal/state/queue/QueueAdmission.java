package io.zab.recipes.internal.state.queue;

import io.zab.recipes.internal.format.Charges;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Feature;
import io.zab.recipes.internal.format.Kind;
import io.zab.recipes.internal.format.Refusal;
import io.zab.recipes.internal.format.command.QueueCommand;
import io.zab.recipes.internal.format.command.QueueCommand.Bounds;
import io.zab.recipes.internal.state.ReplicatedState;
import io.zab.recipes.internal.state.Section;
import org.jspecify.annotations.Nullable;

/** Decides whether an offer or a take is valid, and fits its queue's bounds and the memory. It changes no state. */
record QueueAdmission(ReplicatedState state, QueueState queues, Section takers) {
    @Nullable
    Refusal checkOffer(QueueCommand.Offer offer, boolean sameBounds, long keyBytes) {
        Refusal invalid = Checks.first(
                state.checkName(Kind.QUEUE, offer.queue()),
                checkBounds(offer.queue(), offer.bounds(), sameBounds),
                Checks.value(offer.value()),
                Checks.delay("delay", offer.delayNanos()));
        if (invalid != null) {
            return invalid;
        }
        Refusal full = checkCapacity(offer);
        if (full != null) {
            queues.listener.onFull(offer.queue(), full);
            return full;
        }
        return state.checkMemory(offer.queue(), 2 * Charges.ofRow(offer.queue()) + offer.value().length + keyBytes);
    }

    /** @param available whether the take would get a message at once */
    @Nullable
    Refusal checkTake(QueueCommand.Take take, boolean sameBounds, boolean available) {
        QueueIndex index = queues.indexOf(take.queue());
        // A full cluster must still hand out its messages, also delayed and leased ones, or it could never free their
        // memory.
        boolean needsMemory =
                take.queues() && (index.messages() == 0 || !(available || state.mayExceedBudget(take.claim())));
        needsMemory |= (available || take.queues()) && exceedsReserve(take, index);
        return Checks.first(
                state.checkClaim(take.claim(), Kind.QUEUE, take.queue(), needsMemory),
                checkBounds(take.queue(), take.bounds(), sameBounds),
                Checks.lease(take.leaseNanos()));
    }

    /**
     * Returns whether the takes have used their share of the reserve. A session may still hold one message of each queue, and
     * one take may wait for it, so every queue drains.
     */
    private boolean exceedsReserve(QueueCommand.Take take, QueueIndex index) {
        long session = take.claim().session();
        return state.has(Feature.BOUNDED_DELIVERIES)
                && takers.bytes() > state.budget().reserve() / 2
                && (index.leases.containsKey(session) || (!index.hasReady() && !index.waiters.isEmpty()));
    }

    private @Nullable Refusal checkBounds(String queue, Bounds bounds, boolean sameBounds) {
        Bounds fixed = queues.boundsOf(queue);
        if (sameBounds && fixed != null && !fixed.equals(bounds)) {
            return new Refusal(
                    Refusal.Cause.OTHER_BOUNDS,
                    Kind.QUEUE.named(queue) + " is in use with " + fixed.describe() + ", not " + bounds.describe()
                            + ". Use the same QueueOptions on every node");
        }
        return Checks.first(
                Checks.range("maxMessages", bounds.maxMessages(), 1, Integer.MAX_VALUE),
                Checks.range("maxBytes", bounds.maxBytes(), 1, Long.MAX_VALUE),
                Checks.range("maxAttempts", bounds.maxAttempts(), 1, Integer.MAX_VALUE));
    }

    private @Nullable Refusal checkCapacity(QueueCommand.Offer offer) {
        QueueIndex index = queues.indexOf(offer.queue());
        int count = index.messages();
        long bytes = index.bytes();
        return count < offer.bounds().maxMessages()
                        && bytes + offer.value().length <= offer.bounds().maxBytes()
                ? null
                : Refusal.limit(Kind.QUEUE.named(offer.queue()) + " is full: it holds " + count + " of "
                        + offer.bounds().maxMessages()
                        + " messages and " + bytes + " of " + offer.bounds().maxBytes()
                        + " bytes, and this message has "
                        + offer.value().length + " bytes. Wait for the consumers, or discard dead letters");
    }
}
