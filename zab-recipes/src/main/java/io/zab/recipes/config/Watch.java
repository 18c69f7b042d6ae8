package io.zab.recipes.config;

/** A running watch. It survives leader changes, lost sessions and snapshot catch-up, and ends with the node. */
public interface Watch extends AutoCloseable {
    /**
     * Returns the revision up to which the watcher has been informed, including a call in progress. It also advances
     * while only other keys change. Before the first call it is the revision that the watch was started after, or 0.
     *
     * <p>Once the watch or its node is closed, the revision is final. A watch that
     * {@linkplain ConfigStore#watch(String, long, Watcher) resumes} after it misses no change and repeats none.
     */
    long revision();

    /**
     * Ends the watch, without waiting for the watcher. A call that {@link #revision()} includes still runs to its end,
     * and no other call follows. The watcher may call this method.
     */
    @Override
    void close();
}
