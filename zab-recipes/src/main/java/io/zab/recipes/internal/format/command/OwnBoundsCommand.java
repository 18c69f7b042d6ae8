package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import io.zab.recipes.internal.format.Checks;
import io.zab.recipes.internal.format.Refusal;
import org.jspecify.annotations.Nullable;

/** The commands that mount version 2 adds to the queues. An offer or take may name any bounds, which apply to it. */
public sealed interface OwnBoundsCommand extends Command {
    @Tag(1)
    record Offer(QueueCommand.Offer offer) implements OwnBoundsCommand, OfferCommand {}

    @Tag(2)
    record KeyedOffer(QueueCommand.Offer offer, String key, long retentionNanos, int maxKeys)
            implements OwnBoundsCommand, OfferCommand {}

    @Tag(3)
    record Take(QueueCommand.Take take) implements OwnBoundsCommand, TakeCommand {}

    @Tag(4)
    record Cancel(String queue, long id) implements OwnBoundsCommand {}

    static @Nullable Refusal checkKey(String key, long retentionNanos) {
        return Checks.first(Checks.name("key", key), Checks.delay("key retention", retentionNanos));
    }
}
