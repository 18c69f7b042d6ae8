package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import java.util.List;

/** The commands that keep the list of instances current. */
public sealed interface InstanceCommand extends Command {
    int REJECTIONS_MAX = 8;

    /** A revision of a setting that the process could not decode. */
    record Rejection(String key, long revision, String error) {}

    /** Replaces the proposer's description. */
    @Tag(1)
    record Describe(
            long process, String application, String namespace, String host, String version, List<Rejection> rejections)
            implements InstanceCommand {}

    /** Removes the description of a process that has gone. If it has not, it describes itself again. */
    @Tag(2)
    record Forget(int peer) implements InstanceCommand {}
}
