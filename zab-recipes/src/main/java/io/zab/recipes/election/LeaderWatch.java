package io.zab.recipes.election;

/** A running {@link Election#watch}. It survives outages and snapshot catch-up, and ends with the node. */
public interface LeaderWatch extends AutoCloseable {
    /** Ends the watch, without waiting for a call of the listener that is in progress. The listener may call it. */
    @Override
    void close();
}
