package io.zab.recipes.internal.format.command;

import org.jspecify.annotations.Nullable;

/** The records that offer a message. The mount versions have added them, and the state reads each as its {@link Terms}. */
public sealed interface OfferCommand
        permits QueueCommand.Offer,
                OwnBoundsCommand.Offer,
                OwnBoundsCommand.KeyedOffer,
                TimedOfferCommand.Offer,
                TimedOfferCommand.KeyedOffer,
                TracedOffer {
    /**
     * @param sameBounds whether the offer must name the bounds that the queue was created with
     * @param time the delivery time in Unix milliseconds
     */
    record Terms(
            QueueCommand.Offer offer,
            boolean sameBounds,
            OwnBoundsCommand.@Nullable KeyedOffer keyed,
            @Nullable Long time,
            @Nullable String trace) {}

    default Terms terms() {
        return switch (this) {
            case QueueCommand.Offer offer -> new Terms(offer, true, null, null, null);
            case OwnBoundsCommand.Offer(var offer) -> new Terms(offer, false, null, null, null);
            case OwnBoundsCommand.KeyedOffer keyed -> new Terms(keyed.offer(), false, keyed, null, null);
            case TimedOfferCommand.Offer(var offer, long time) -> new Terms(offer, false, null, time, null);
            case TimedOfferCommand.KeyedOffer(var keyed, long time) ->
                new Terms(keyed.offer(), false, keyed, time, null);
            case TracedOffer(var keyed, long time, String trace) ->
                new Terms(
                        keyed.offer(),
                        false,
                        keyed.key().isEmpty() ? null : keyed,
                        time == TracedOffer.NO_TIME ? null : time,
                        trace);
        };
    }
}
