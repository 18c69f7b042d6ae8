package io.zab.recipes;

import io.zab.NotAppliedException;

/** The operation would exceed one of the {@link Limits} or a queue's bounds. Nothing was changed. */
public final class LimitExceededException extends NotAppliedException {
    private static final long serialVersionUID = 1;

    public LimitExceededException(String message) {
        super(message);
    }
}
