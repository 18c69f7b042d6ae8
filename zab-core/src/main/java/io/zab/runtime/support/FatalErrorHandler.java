package io.zab.runtime.support;

import io.zab.Reason;
import org.jspecify.annotations.Nullable;

/** Receives fatal errors from any of a node's threads. */
@FunctionalInterface
public interface FatalErrorHandler {
    /**
     * Stops the node: its role ends with {@code reason}, all futures complete, and the data is left unchanged. Only the
     * first call has an effect.
     *
     * @param what a sentence that says what happened and what to do
     * @param cause the exception, or null if the protocol decided to stop
     */
    void stop(Reason reason, String what, @Nullable Throwable cause);
}
