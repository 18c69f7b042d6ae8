package io.zab.recipes.job;

import io.zab.recipes.Hold;
import java.time.Instant;

/** One run of a job, as its task sees it. No other run of the job starts while it {@linkplain #isValid() is valid}. */
public interface JobRun {
    /** Returns the job's name. */
    String name();

    /** Returns the occurrence that this run is for. For a triggered run, it is the time of the first attempt. */
    Instant scheduledTime();

    /** Returns whether {@link JobControl#trigger()} caused this run. */
    boolean isTriggered();

    /** Returns 1, or more if this run {@linkplain JobOptions#retriesAfterCrash(int) repeats an interrupted one}. */
    int attempt();

    /**
     * Returns the run as a hold, for example to guard a configuration transaction. Releasing it only makes it invalid:
     * the run lasts until the task returns.
     */
    Hold hold();

    /** Returns the fencing token, which is higher than that of every earlier run of the job. */
    default long token() {
        return hold().token();
    }

    /** Returns whether this node still has the sole right to run the job. False is final. */
    default boolean isValid() {
        return hold().isValid();
    }
}
