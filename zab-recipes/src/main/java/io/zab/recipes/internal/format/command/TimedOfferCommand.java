package io.zab.recipes.internal.format.command;

import io.zab.Tag;

/** The commands of offers with a delivery time. */
public sealed interface TimedOfferCommand extends Command {
    @Tag(1)
    record Offer(QueueCommand.Offer offer, long time) implements TimedOfferCommand, OfferCommand {}

    @Tag(2)
    record KeyedOffer(OwnBoundsCommand.KeyedOffer offer, long time) implements TimedOfferCommand, OfferCommand {}

    /** The voters' clocks have reached this time. */
    @Tag(3)
    record Release(long time) implements TimedOfferCommand {}
}
