package io.zab;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by {@code apply} to reject a command. The proposer's future fails with it, and no node stops. The command stays in the log,
 * and zab never retries it.
 *
 * <p>Every node must reject the same commands. zab undoes nothing, so check a command before you change the state. Only
 * {@code zab-sqlite} rolls the command back.
 */
public class CommandRejectedException extends ZabException {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message gives the proposer the reason. */
    public CommandRejectedException(String message) {
        super(message);
    }

    /** Creates an exception with a cause, which may be null. */
    public CommandRejectedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
