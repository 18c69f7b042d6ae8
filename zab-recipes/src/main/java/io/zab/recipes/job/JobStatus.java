package io.zab.recipes.job;

import io.zab.PeerId;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedSet;

/** The state of a job at one position of the log. Immutable. */
public interface JobStatus {
    /** How a run has ended. */
    enum Outcome {
        /** The task returned. */
        SUCCEEDED,
        /** The task threw an exception. */
        FAILED,
        /**
         * Its node crashed, closed or lost its session, the stop timeout or the maximum run time passed, or it was
         * released by force. The task may have done none, some or all of its work.
         */
        INTERRUPTED
    }

    /** A run that has started. */
    interface Run {
        /** See {@link JobRun#scheduledTime()}. */
        Instant scheduledTime();

        /** Returns when its node claimed it. */
        Instant startTime();

        /** Returns when the task ended; empty if it is still running or its node did not report that. */
        Optional<Instant> endTime();

        /** Returns the node that started it. */
        PeerId node();

        /** Returns its fencing token. */
        long token();

        /** See {@link JobRun#attempt()}. */
        int attempt();

        /** Returns whether {@link JobControl#trigger()} caused it. */
        boolean isTriggered();

        /** Returns how it ended; empty while it is running. */
        Optional<Outcome> outcome();

        /** Returns up to 200 characters that describe the exception and its root cause, if the run has failed. */
        Optional<String> failure();
    }

    /** Returns the job's name. */
    String name();

    /** Returns the {@linkplain Schedule#description() description} of the schedule in force, or of the last one. */
    String schedule();

    /** Returns the nodes that offer to run the job. It is empty if the job is no longer deployed. */
    SortedSet<PeerId> nodes();

    /** Returns whether the job is paused. */
    boolean isPaused();

    /** Returns whether a triggered run is waiting to start. */
    boolean isTriggered();

    /**
     * Returns the next occurrence, which is in the past if the job is behind. It is empty if the job is paused or has
     * no nodes, if the schedule has ended, and for a moment after a new schedule or a resume.
     */
    Optional<Instant> nextTime();

    /** Returns the run in progress. */
    Optional<Run> currentRun();

    /** Returns the last run that has ended. */
    Optional<Run> lastRun();

    /** Returns when the last successful run ended. */
    Optional<Instant> lastSuccessTime();

    /** Returns the number of runs that have ended with this outcome. */
    long runs(Outcome outcome);
}
