package io.zab.recipes;

import io.zab.ZabException;

/**
 * The node's session ended, because the node could not reach a quorum for a whole lease or was paused for that long.
 * All its holds are lost and its waits are withdrawn. The node opens a new session by itself, so the caller may try
 * again.
 */
public final class SessionLostException extends ZabException {
    private static final long serialVersionUID = 1;

    public SessionLostException(String message) {
        super(message);
    }
}
