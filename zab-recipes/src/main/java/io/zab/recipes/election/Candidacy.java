package io.zab.recipes.election;

/** A node's participation in an {@link Election}. */
public interface Candidacy extends AutoCloseable {
    /** Returns whether this candidate holds a valid leadership now. */
    boolean isLeader();

    /**
     * Leaves the election, without waiting. A running task is interrupted, and the leadership is released when the task
     * returns. Further calls change nothing.
     */
    @Override
    void close();
}
