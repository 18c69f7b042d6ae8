package io.zab.recipes.internal.node.console;

/** An operator's request that changed nothing, with the HTTP status that reports it. */
public final class RefusedException extends RuntimeException {
    static final int INVALID = 400;
    static final int NOT_FOUND = 404;
    static final int STALE = 412;
    private static final long serialVersionUID = 1;

    private final int status;

    RefusedException(int status, String message) {
        super(message);
        this.status = status;
    }

    public int status() {
        return status;
    }
}
