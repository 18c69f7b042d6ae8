package io.zab.sqlite;

import org.jspecify.annotations.Nullable;

/** Remembers an error of this node, after which nothing may be stored, even if the application has caught it. Apply thread. */
final class WriterHealth {
    @Nullable
    Throwable failure;

    void require() {
        if (failure != null) {
            throw fail(failure);
        }
    }

    IllegalStateException fail(Throwable cause) {
        failure = cause;
        String advice = cause instanceof LinkageError ? "" : ". Check its disk and memory";
        return new IllegalStateException("SQLite has failed on this node: " + cause + advice, cause);
    }
}
