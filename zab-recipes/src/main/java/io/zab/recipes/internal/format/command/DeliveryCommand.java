package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import java.util.concurrent.TimeUnit;

/** The commands of deliveries whose crashes count as attempts. */
public sealed interface DeliveryCommand extends Command {
    /** The least time that a process has to begin a delivery. With less, it might never get a message. */
    long BEGIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Tag(1)
    record Take(QueueCommand.Take take, boolean byConsumer) implements DeliveryCommand, TakeCommand {}

    /** Makes the delivery count, and starts its lease again. */
    @Tag(2)
    record Begin(QueueCommand.Extend lease) implements DeliveryCommand {}
}
