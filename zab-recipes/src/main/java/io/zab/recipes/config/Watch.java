package io.zab.recipes.config;

/** A running watch. It survives leader changes, lost sessions and snapshot catch-up, and ends with the node. */
public interface Watch extends AutoCloseable {
    /**
     * Returns the revision up to which the watcher has been informed, including a call in progress. Before the first
     * reset it is 0.
     */
    long revision();

    /** Ends the watch. A call to the watcher that has begun, or is about to begin, may still finish. */
    @Override
    void close();
}
