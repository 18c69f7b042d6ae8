package io.zab;

/**
 * The proposal was applied exactly once, but its result is unavailable because this node caught up from a snapshot
 * instead of applying the transaction itself. Do not retry; read the state instead.
 */
public final class ResultLostException extends ZabException {
    private static final long serialVersionUID = 1;

    public ResultLostException(String message) {
        super(message);
    }
}
