package io.zab.recipes.election;

import io.zab.recipes.Hold;

/** The work of an elected leader. */
@FunctionalInterface
public interface LeaderTask {
    /**
     * Does the work until it is finished or the thread is interrupted.
     *
     * @param hold the leadership; pass its token to whatever the task changes
     */
    void run(Hold hold) throws Exception;
}
