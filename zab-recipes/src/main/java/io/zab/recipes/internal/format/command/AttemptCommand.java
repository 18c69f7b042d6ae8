package io.zab.recipes.internal.format.command;

import io.zab.Tag;

/** The commands of mount version 3 that distinguish a failed attempt from a crash. */
public sealed interface AttemptCommand extends Command {
    String CRASHED = "Its consumer crashed or was cut off";

    /** A take by a consumer. A consumer extends its leases, so one that expires counts as a crash. */
    @Tag(1)
    record ConsumerTake(QueueCommand.Take take) implements AttemptCommand, TakeCommand {}

    /** A nack with the cause that the message keeps if it becomes a dead letter. */
    @Tag(2)
    record Fail(QueueCommand.Nack nack, String cause) implements AttemptCommand {}

    /** Returns a message whose consumer was cut off. It counts as a crash. */
    @Tag(3)
    record Lose(long id, long token) implements AttemptCommand {}
}
