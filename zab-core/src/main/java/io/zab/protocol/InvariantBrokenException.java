package io.zab.protocol;

/**
 * Signals a bug in this library. The message contains the offending values. The node stops and leaves its data
 * unchanged.
 */
public final class InvariantBrokenException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InvariantBrokenException(String message) {
        super(message + ". This is a bug in zab, please report it with this node's log");
    }
}
