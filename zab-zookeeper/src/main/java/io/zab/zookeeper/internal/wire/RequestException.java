package io.zab.zookeeper.internal.wire;

/** A request fails with an error code. It has no stack trace, because such failures are routine. */
public final class RequestException extends Exception {
    private static final long serialVersionUID = 1L;

    private final ErrorCode error;

    public RequestException(ErrorCode error) {
        super(error.name(), null, false, false);
        this.error = error;
    }

    public ErrorCode error() {
        return error;
    }
}
