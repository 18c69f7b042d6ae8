package io.zab.zookeeper.internal.state;

import io.zab.zookeeper.internal.tree.Change;
import io.zab.zookeeper.internal.wire.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What applying one record did.
 *
 * @param command null if the record was malformed
 * @param reply the answer to a client's request or handshake
 * @param treeFull whether a write failed because of the tree's limit
 */
public record AppliedCommand(
        State state, @Nullable Command command, Reply reply, List<Change> changes, boolean treeFull) {
    static AppliedCommand of(State state, @Nullable Command command, Reply reply) {
        return new AppliedCommand(state, command, reply, List.of(), false);
    }
}
