package io.zab.runtime.status;

import io.zab.runtime.support.Input;
import io.zab.runtime.support.Mailbox;
import io.zab.runtime.support.NodeLog;
import io.zab.runtime.support.StopSignal;

/** Builds a {@link NodeScope} from the parts that a test inspects. */
public final class Scopes {
    private Scopes() {}

    public static NodeScope of(Mailbox<Input> mailbox, StatusBoard board, NodeLog log) {
        return new NodeScope(mailbox, board, new StopSignal(mailbox, "test", log), log);
    }
}
