package io.zab.transport.netty.codec;

/** Thrown when received bytes violate the wire protocol. The connection is then closed. */
public final class MalformedFrameException extends Exception {
    private static final long serialVersionUID = 1;

    public MalformedFrameException(String message) {
        super(message);
    }

    MalformedFrameException(String message, Throwable cause) {
        super(message, cause);
    }
}
