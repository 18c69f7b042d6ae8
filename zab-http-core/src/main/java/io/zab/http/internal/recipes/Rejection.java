package io.zab.http.internal.recipes;

/** A request that changed nothing. It becomes an error response with this status and message. */
final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;

    Rejection(int status, String message) {
        super(message);
        this.status = status;
    }

    int status() {
        return status;
    }
}
