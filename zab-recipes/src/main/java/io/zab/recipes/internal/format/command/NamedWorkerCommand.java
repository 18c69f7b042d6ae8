package io.zab.recipes.internal.format.command;

import io.zab.Tag;

/** The commands of named workers. */
public sealed interface NamedWorkerCommand extends Command {
    /** Adds a worker with a name. The group keeps its items for {@code graceNanos} after it has left. */
    @Tag(1)
    record JoinAs(WorkCommand.Join join, String worker, long graceNanos) implements NamedWorkerCommand {}

    /** Ends the grace period of an absent worker, and takes it from the present workers with this name. */
    @Tag(2)
    record Retire(String group, String worker) implements NamedWorkerCommand {}
}
