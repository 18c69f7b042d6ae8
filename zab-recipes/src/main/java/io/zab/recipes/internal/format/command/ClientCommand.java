package io.zab.recipes.internal.format.command;

import io.zab.Tag;
import java.util.List;

/** The commands that a server proposes for its clients. */
public sealed interface ClientCommand extends Command {
    /** The most commands of one client that are not acknowledged. */
    int WINDOW = 256;

    /** What {@link Forward} adds to the size of a record. */
    int FORWARD_BYTES = 35;

    /** The number of an idempotent command that may overtake others. Its result is not stored. */
    long UNORDERED = 0;

    /**
     * Creates a client, or moves it to the proposer. The result is its id.
     *
     * @param key the hash of its secret
     * @param namespaces empty if it may use all
     */
    @Tag(1)
    record Attach(String key, long generation, List<String> namespaces) implements ClientCommand {}

    /** Applies a record with the client as its proposer, and forgets the acknowledged results. */
    @Tag(2)
    record Forward(int client, long generation, long number, long acknowledged, byte[] record)
            implements ClientCommand {}

    /** Ends a generation, and suspects the client's sessions. */
    @Tag(3)
    record Detach(int client, long generation) implements ClientCommand {}

    /** Detaches the clients of a server that stays unreachable. */
    @Tag(4)
    record DetachAll(int server) implements ClientCommand {}
}
