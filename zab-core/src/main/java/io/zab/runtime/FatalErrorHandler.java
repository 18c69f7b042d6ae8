package io.zab.runtime;

import io.zab.Reason;
import org.jspecify.annotations.Nullable;

/** Told, by any thread of a node, what it cannot go on after. */
@FunctionalInterface
interface FatalErrorHandler {
    /**
     * The node stops: its role ends with {@code reason}, all futures complete, the data stays as it is. Only the first counts.
     *
     * @param what happened, as a sentence for people, with what to do
     * @param cause what was thrown, null if the node stops by a decision of the protocol
     */
    void stop(Reason reason, String what, @Nullable Throwable cause);
}
