package io.zab.recipes.internal.format.command;

/**
 * The records that take a message. The mount versions have added them, and the state reads each as its {@link Terms}. An
 * {@link AheadBatch.Takes} is a series of them.
 */
public sealed interface TakeCommand
        permits QueueCommand.Take, OwnBoundsCommand.Take, AttemptCommand.ConsumerTake, DeliveryCommand.Take, TakeAhead {
    /** When a delivery uses up an attempt. Only a take that is not plain may inherit its bounds. */
    enum Mode {
        /** When it fails. */
        PLAIN,
        /** As soon as it has begun, so a crash counts too. */
        LIMITED,
        /** When it fails, and the message is reported as ready until it has begun. */
        AHEAD
    }

    /** @param sameBounds whether the take must name the bounds that the queue was created with */
    record Terms(QueueCommand.Take take, boolean sameBounds, boolean byConsumer, Mode mode) {}

    default Terms terms() {
        return switch (this) {
            case QueueCommand.Take take -> new Terms(take, true, false, Mode.PLAIN);
            case OwnBoundsCommand.Take(var take) -> new Terms(take, false, false, Mode.PLAIN);
            case AttemptCommand.ConsumerTake(var take) -> new Terms(take, false, true, Mode.PLAIN);
            case DeliveryCommand.Take(var take, boolean byConsumer) -> new Terms(take, false, byConsumer, Mode.LIMITED);
            case TakeAhead ahead -> new Terms(ahead.asTake(ahead.bounds()), false, true, Mode.AHEAD);
        };
    }
}
