package io.zab.transport.netty.keys;

/**
 * Thrown when keys or certificates are unusable. The message names the source, the cause and the remedy. There is no
 * nested exception, because a parser's message may quote a part of a private key.
 */
public final class KeyException extends Exception {
    private static final long serialVersionUID = 1;

    /** Precedes the current time in a message, so that a log can recognize a repeated error. */
    public static final String LOCAL_TIME = ", and the local time is ";

    public KeyException(String message) {
        super(message);
    }
}
