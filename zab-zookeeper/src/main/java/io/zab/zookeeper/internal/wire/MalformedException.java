package io.zab.zookeeper.internal.wire;

import java.io.IOException;

/** Bytes that are not a valid record. It has no stack trace, because any client can cause it. */
public final class MalformedException extends IOException {
    private static final long serialVersionUID = 1L;

    public MalformedException(String message) {
        super(message);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
