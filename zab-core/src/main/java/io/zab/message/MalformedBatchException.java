package io.zab.message;

/**
 * Thrown when bytes cannot be decoded because they are corrupt or were written by a newer version. The message contains
 * the offending value.
 */
public final class MalformedBatchException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedBatchException(String message) {
        super(message);
    }
}
