package io.zab.codec;

import java.io.IOException;

/** A record's constructor threw while its codec decoded a value. */
public final class ConstructorFailure extends IOException {
    private static final long serialVersionUID = 1;

    ConstructorFailure(Class<?> type, Throwable cause) {
        super("the constructor of " + type.getName() + " threw " + cause, cause);
    }
}
