package io.zab.recipes.internal.process.queue;

/** A delivery that can continue its sender's trace. */
public interface Traced {
    /** Returns the context that the offer carried; empty if it had none, or if the lease has ended. */
    String trace();
}
