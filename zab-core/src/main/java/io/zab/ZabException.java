package io.zab;

import org.jspecify.annotations.Nullable;

/**
 * The base class of the exceptions that this library throws or completes futures with. The message says what happened
 * and what to do.
 */
public class ZabException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public ZabException(String message) {
        super(message);
    }

    /**
     * Creates an exception with a cause.
     *
     * @param message what happened and what to do
     * @param cause the underlying exception, or null
     */
    public ZabException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
