package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import java.util.List;

/** An operator's commands for messages that have failed. They belong to mount version 5. */
public sealed interface RetryCommand extends Command {
    /** Ends the delay of a message that waits for its retry. */
    @Tag(1)
    record RetryNow(String queue, long id) implements RetryCommand {}

    /**
     * Redrives or discards up to {@link DeleteBatch#TARGETS_MAX} dead letters. Its result is their number.
     *
     * @param seen a message that died after this zxid stays
     */
    @Tag(2)
    record ClearDead(String queue, boolean redrive, long seen, List<Long> ids) implements RetryCommand {}
}
