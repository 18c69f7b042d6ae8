package io.zab.recipes.internal.process.queue;

import io.zab.recipes.internal.format.command.TracedOffer;

/** A delivery that can continue its sender's trace. */
public interface Traced {
    /** The longest context that a message can carry. */
    int CHARS_MAX = TracedOffer.TRACE_CHARS_MAX;

    /** Returns the context that the offer carried; empty if it had none, or if the lease has ended. */
    String trace();
}
